import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { type File, Instrumenter } from '@stryker-mutator/instrumenter';

/** The pure decisions of the scheduling core, of borrowing and of the journal. */
const DECISIONS = [
  'operator/src/{sharing,placement}/**/*.ts',
  'operator/src/{scheduler,offers,capacity,guests,journal}/**/{decide*.ts,rules/**/*.ts}',
  'agent-daemonset/src/**/decide*.ts',
];
const NOT_DECISIONS = ['**/*.test.ts', 'operator/src/placement/gather/**'];

export type Mutant = Awaited<ReturnType<Instrumenter['instrument']>>['mutants'][number];

export interface Sample {
  /** How many mutants the sample was drawn from. */
  readonly population: number;
  readonly mutants: readonly Mutant[];
  /** For each file with a mutant, its source with a switch around each mutant. */
  readonly sources: Readonly<Record<string, string>>;
}

type Logger = ConstructorParameters<typeof Instrumenter>[0];
const SILENT = new Proxy({} as Logger, { get: () => () => false });

/** Without a header, the switches call the global functions that environment.ts defines. */
const instrument = (files: readonly File[]) =>
  new Instrumenter(SILENT).instrument(files, {
    plugins: null,
    legacyDecorators: false,
    excludedMutations: [],
    ignorers: [],
    noHeader: true,
  });

const keyOf = ({ fileName, location, replacement }: Mutant): string =>
  JSON.stringify([fileName, location.start, location.end, replacement]);

/** Draws `count` of the mutants in the files that match `pattern`, each with the same chance. */
export async function drawMutants(seed: string, count: number, pattern: RegExp): Promise<Sample> {
  const files = globSync(DECISIONS, { exclude: NOT_DECISIONS })
    .filter((name) => pattern.test(name))
    .toSorted()
    .map((name) => ({ name, content: readFileSync(name, 'utf8'), mutate: true }));
  const all = (await instrument(files)).mutants;
  const drawn = all
    .map((mutant) => ({ mutant, lot: hash('sha256', seed + keyOf(mutant)) }))
    .toSorted((left, right) => (left.lot < right.lot ? -1 : 1))
    .slice(0, count)
    .map(({ mutant }) => mutant);
  // Each switch slows the tests, so only the drawn places get one.
  const byFile = Map.groupBy(drawn, ({ fileName }) => fileName);
  const switched = await instrument(
    files.flatMap((file) => {
      const mutate = byFile.get(file.name)?.map(({ location }) => location);
      return mutate === undefined ? [] : [{ ...file, mutate }];
    }),
  );
  const keys = new Set(drawn.map(keyOf));
  return {
    population: all.length,
    mutants: switched.mutants.filter((mutant) => keys.delete(keyOf(mutant))),
    sources: Object.fromEntries(switched.files.map(({ name, content }) => [name, content])),
  };
}
