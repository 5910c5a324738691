import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { TEST_FILES } from '../gates/testFiles.ts';
import { drawMutants, type Mutant } from './drawMutants.ts';
import { findKilled } from './findKilled.ts';
import { runJob, stopWorker } from './runJob.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '200' },
    files: { type: 'string', default: '' },
    tests: { type: 'string', default: '' },
  },
});
if (!/^[1-9]\d*$/.test(values.count)) throw new Error('--count must be a positive whole number');

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const progress = (line: string): void => void process.stderr.write(`${line}\n`);

/** The files of `npm test` that import a mutated file and start no program, unit tests first. */
function quickTestsOf(sources: readonly string[]): readonly string[] {
  const jest = ['node_modules/jest/bin/jest.js', '--listTests', '--findRelatedTests', ...sources];
  const related = execFileSync(process.execPath, jest, { encoding: 'utf8' }).split('\n');
  return ['quick', 'simulation']
    .flatMap((wanted) => TEST_FILES.filter(({ group }) => group === wanted))
    .filter(({ path, suite }) => suite === 'short' && related.includes(resolve(path)))
    .map(({ path }) => path)
    .filter((path) => new RegExp(values.tests).test(path));
}

const sample = await drawMutants(values.seed, Number(values.count), new RegExp(values.files));
if (sample.mutants.length === 0) throw new Error('--files matches no pure decision');
const live = new Set(sample.mutants.map(({ id }) => id));
const covered = new Set<string>();

/** Tries the live mutants test by test. Returns those that need a newly loaded file. */
async function searchFile(file: string): Promise<ReadonlySet<string>> {
  const deferred = new Set<string>();
  const hanging = new Set<string>();
  for (;;) {
    const mutants = [...live].filter((id) => !hanging.has(id));
    const result = await runJob({ kind: 'search', file, mutants });
    for (const id of result.killed) live.delete(id);
    for (const id of [...result.deferred, ...(result.stuckWith ?? [])]) deferred.add(id);
    for (const id of [...result.covered, ...deferred]) covered.add(id);
    if (!result.stuckWith?.length) {
      if (result.hasFailed) progress(`${file} does not run to its end without any mutant`);
      return deferred;
    }
    for (const id of result.stuckWith) hanging.add(id);
  }
}

/** Tries the mutants with a newly loaded file for each run. */
async function reloadFile(file: string, mutants: readonly string[]): Promise<void> {
  const search = findKilled(mutants);
  let step = search.next();
  while (!step.done) {
    const { hasFailed, deferred, stuckWith } = await runJob({
      kind: 'once',
      file,
      mutants: step.value,
    });
    step = search.next({ hasFailed, reached: new Set(stuckWith ?? deferred) });
  }
  if (step.value.length === 0) return;
  if ((await runJob({ kind: 'once', file, mutants: [] })).hasFailed)
    return progress(`${file} fails without any mutant, and is ignored`);
  for (const id of step.value) live.delete(id);
}

function describeSurvivor({ id, fileName, location, mutatorName, replacement }: Mutant): string {
  const { start, end } = location;
  const place = `${fileName}:${start.line + 1}:${start.column + 1}-${end.line + 1}:${end.column + 1}`;
  const text = replacement.replaceAll(/\s+/g, ' ').slice(0, 100);
  return `${place} ${mutatorName} → ${text}${covered.has(id) ? '' : ' (no test runs it)'}`;
}

const folder = mkdtempSync(join(tmpdir(), 'mezzo-mutate-'));
try {
  process.env['MEZZO_MUTATED_SOURCES'] = join(folder, 'sources.json');
  writeFileSync(join(folder, 'sources.json'), JSON.stringify(sample.sources));
  const searched = [];
  for (const file of quickTestsOf(Object.keys(sample.sources))) {
    const startMs = performance.now();
    searched.push({ file, deferred: await searchFile(file), tookMs: performance.now() - startMs });
    progress(`${live.size} alive after ${file}`);
  }
  for (const { file, deferred } of searched.toSorted((a, b) => a.tookMs - b.tookMs)) {
    const mutants = [...deferred].filter((id) => live.has(id));
    if (mutants.length === 0) continue;
    await reloadFile(file, mutants);
    progress(`${live.size} alive after reloading ${file}`);
  }
} finally {
  stopWorker();
  rmSync(folder, { recursive: true });
}

for (const mutant of sample.mutants) if (live.has(mutant.id)) print(describeSurvivor(mutant));
const { length } = sample.mutants;
const percent = ((100 * (length - live.size)) / length).toFixed(1);
print(`${length - live.size} of ${length} mutants killed: at least ${percent} %`);
print(`seed ${values.seed}, drawn from ${sample.population}, ${Math.round(process.uptime())} s`);
