/** The command line and the output that all benchmarks share. */
import {
  type FlagTable,
  type FlagValues,
  parserOf,
  runCommand,
} from '../common/system/commandLine.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import { type FlagType, SWITCH } from '../common/system/flagTypes.ts';

interface Benchmark<Table extends FlagTable, Figures> {
  /** Name of the npm script, without the `bench:` prefix. */
  readonly name: string;
  readonly description: string;
  readonly flags: Table;
  /** The one operand that the benchmark needs. `check` returns why a value is refused. */
  readonly operand?: {
    readonly name: string;
    readonly check: (given: string) => string | undefined;
  };
  /** Returns one record of results, or a list of records that are printed one after another. */
  readonly measure: (flags: FlagValues<Table>, operand: string) => Figures | Promise<Figures>;
  /** Whether the results show a failure. If so, the exit code is 1. */
  readonly hasFailed?: (figures: Figures) => boolean;
}

const JSON_FLAG = { json: { type: SWITCH, help: 'Print the figures as JSON.' } } as const;

type Settings = FlagValues<typeof JSON_FLAG> & { readonly given: string };

/** Parses the command line, runs the measurement, prints the results and exits the process. */
export async function runBenchmark<const Table extends FlagTable, Figures extends object>(
  benchmark: Benchmark<Table, Figures>,
): Promise<never> {
  endWithReader();
  const { operand } = benchmark;
  const command = {
    name: `npm run bench:${benchmark.name}`,
    synopsis: [operand ? `-- ${operand.name} [flags]` : '-- [flags]'],
    ...(operand && ({ takesOperands: true } as const)),
    description: `${benchmark.description}\nbench/README.md has the figures, and links to the method.`,
    flags: { ...benchmark.flags, ...JSON_FLAG },
  };
  const code = await runCommand(command, process.argv.slice(2), {
    parse: parserOf<typeof JSON_FLAG, Settings>(command, (flags, _environment, operands) => {
      const [given = ''] = operands;
      const refusal =
        operand &&
        (operands.length === 1 ? operand.check(given) : `give exactly one ${operand.name}`);
      return refusal ? { ok: false, refusal } : { ok: true, value: { ...flags, given } };
    }),
    async run({ json, given, ...flags }) {
      const figures = await benchmark.measure(flags as FlagValues<Table>, given);
      const records: object[] = Array.isArray(figures) ? figures : [figures];
      const texts = records.map((record) => (json ? JSON.stringify(record) : tableOf(record)));
      process.stdout.write(`${texts.join(json ? '\n' : '\n\n')}\n`);
      return benchmark.hasFailed?.(figures) ? 1 : 0;
    },
  });
  // Otherwise the timers of an in-memory operator would keep the process running.
  process.exit(code);
}

/**
 * Formats the results, one value per line. Nested values have dotted names; absent values are
 * omitted.
 */
function tableOf(figures: object): string {
  const rows = rowsOf(figures, '');
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, value]) => `${name.padEnd(width)}  ${value}`).join('\n');
}

const rowsOf = (figures: object, prefix: string): (readonly [string, string])[] =>
  Object.entries(figures).flatMap(([name, value]) => {
    if (value === null || value === undefined) return [];
    if (typeof value === 'object' && !Array.isArray(value))
      return rowsOf(value, `${prefix}${name}.`);
    return [[`${prefix}${name}`, JSON.stringify(value)]];
  });

/** Prints progress to stderr, because stdout is reserved for the results. */
export function report(line: string | undefined): void {
  if (line !== undefined) process.stderr.write(`${line}\n`);
}

const numberType = (expected: string, isValid: (value: number) => boolean): FlagType<number> => ({
  placeholder: 'N',
  expected,
  parse: (given) => (isValid(Number(given)) ? Number(given) : undefined),
});

const wholeNumber = (min: number): FlagType<number> =>
  numberType(
    `a whole number of at least ${min}`,
    (value) => Number.isSafeInteger(value) && value >= min,
  );

export const decimal = (min: number): FlagType<number> =>
  numberType(`a number of at least ${min}`, (value) => Number.isFinite(value) && value >= min);

export const COUNT = wholeNumber(1);
export const COUNT_OR_ZERO = wholeNumber(0);

/** A number of kwok nodes. */
export const FAKE_NODES: FlagType<number> = {
  placeholder: 'fake:N',
  expected: 'fake:N with N of at least 1',
  parse: (given) => (given.startsWith('fake:') ? COUNT.parse(given.slice(5)) : undefined),
};

/** The heap limit that Node chooses in the chart's container of 1 GiB. */
export const CONTAINER_HEAP = '--max-old-space-size=512';

/** The user's Node flags for the measured process, such as `--cpu-prof`. */
export const NODE_FLAGS = process.env['BENCH_NODE_FLAGS']?.split(' ').filter(Boolean) ?? [];
