import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { PATH, SWITCH, text } from '../../common/system/flagTypes.ts';
import { COUNT, report, runBenchmark } from '../harness.ts';
import { bundleCommit, bundleOperator } from './bundles.ts';
import { combined, ratio } from './figures.ts';
import { measureOverload } from './measureOverload.ts';
import { measureBare, measureFeed, measureReads, measureSize } from './measureSize.ts';
import { measureUsage } from './measureUsage.ts';

const AGENTS: typeof COUNT = {
  ...COUNT,
  expected: 'a multiple of 100',
  parse: (given) => (Number(given) % 100 === 0 ? COUNT.parse(given) : undefined),
};

const FLAGS = {
  agents: { type: AGENTS, default: 5000, help: 'Agents. Tasks, roles and backlog follow from it.' },
  changes: { type: COUNT, default: 200, help: 'Tasks that end or start per second.' },
  pools: { type: COUNT, default: 1, help: 'Pools of equal size. With 1 there is no Pool object.' },
  rounds: { type: COUNT, default: 2, help: 'Measured rounds of 15 s.' },
  'heap-mb': {
    type: COUNT,
    default: 1280,
    help: "The operator's heap limit: half of a container's memory.",
  },
  'journal-apart': {
    type: SWITCH,
    help: "Keep the journal outside the operator's process, as the chart does.",
  },
  beside: { type: text('COMMIT'), help: 'Run the operator of this commit too, in turns.' },
  turns: { type: COUNT, default: 1, help: 'Runs of each operator and size.' },
  'skip-tenth': { type: SWITCH, help: 'Run only the full size.' },
  'skip-restart': { type: SWITCH, help: 'Do not measure a restart.' },
  bare: { type: SWITCH, help: 'Measure a program that decides nothing, instead of the operator.' },
  'mesos-reads': {
    type: SWITCH,
    help: "Measure the requests of Mesos's tools, instead of rounds.",
  },
  feed: { type: SWITCH, help: "Measure what the console's feed costs the operator." },
  usage: { type: SWITCH, help: 'Measure `mezzo usage`, over the running hour and over a year.' },
  overload: { type: SWITCH, help: 'Double the ends for two minutes, and measure the recovery.' },
  profile: { type: PATH, help: 'Profile further rounds, and write the CPU profile to this file.' },
} as const;

async function measure(flags: FlagValues<typeof FLAGS>): Promise<object[]> {
  if (
    flags.agents % 500 !== 0 &&
    !(
      flags.skipTenth ||
      flags.bare ||
      flags.mesosReads ||
      flags.feed ||
      flags.usage ||
      flags.overload
    )
  )
    throw new Error('the run on a tenth needs a multiple of 500 for --agents; or add --skip-tenth');
  const folder = mkdtempSync(join(tmpdir(), 'bench-full-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  await bundleOperator(folder, flags.bare ? 'bench/full/bareOperator.ts' : undefined);
  const size = { ...flags, folder };
  if (flags.bare) return [await measureBare(size)];
  if (flags.mesosReads) return await measureReads(size);
  if (flags.feed) return [await measureFeed(size)];
  if (flags.usage) return await measureUsage(size);
  if (flags.overload) return [await measureOverload(size)];
  const brief = { ...size, skipRestart: true, profile: undefined };
  const sizes = new Map([['full', size]]);
  if (flags.beside !== undefined) {
    await bundleCommit(join(folder, 'beside'), flags.beside);
    sizes.set('beside', { ...brief, folder: join(folder, 'beside') });
  }
  if (!flags.skipTenth) sizes.set('tenth', { ...brief, agents: size.agents / 10 });
  const results: Result[] = [];
  for (let turn = 0; turn < flags.turns; turn += 1)
    for (const [run, sizeOfRun] of sizes) {
      const result = await measureSize(sizeOfRun);
      report(`${run}: ${JSON.stringify({ ...result.figures, faults: result.faults })}`);
      results.push({ run, ...result });
    }
  return [...results, summaryOf(results)];
}

type Result = { readonly run: string } & Awaited<ReturnType<typeof measureSize>>;

/** The faults of the older operator do not make the command fail. */
function summaryOf(results: readonly Result[]): object {
  const { full = [], beside = [], tenth = [] } = Object.groupBy(results, ({ run }) => run);
  const threadMs = (runs: readonly Result[]) => combined(runs)['threadMs'];
  const faults = [...full, ...tenth].flatMap((result) =>
    result.faults.map((fault) => `${result.agents} agents: ${fault}`),
  );
  return {
    ratioCpu: ratio(threadMs(full), threadMs(beside)),
    growth: ratio(threadMs(full), threadMs(tenth)),
    ...combined(full),
    ...(beside.length > 0 && { beside: combined(beside) }),
    faults: [...new Set(faults)],
  };
}

await runBenchmark({
  name: 'full',
  description:
    'Runs the whole operator with everything on, and counts what one replaced task costs.',
  flags: FLAGS,
  measure,
  hasFailed: (records) =>
    records.slice(-1).some(({ faults = [] }: { faults?: string[] }) => faults.length > 0),
});
