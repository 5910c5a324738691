import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { PATH, SWITCH } from '../../common/system/flagTypes.ts';
import { PROGRAMS } from '../../images/bundle.ts';
import { writeBundles } from '../../images/bundler.mjs';
import { COUNT, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { measureBare, measureReads, measureSize } from './measureSize.ts';

const AGENTS: typeof COUNT = {
  ...COUNT,
  expected: 'a multiple of 500',
  parse: (given) => (Number(given) % 500 === 0 ? COUNT.parse(given) : undefined),
};

const FLAGS = {
  agents: { type: AGENTS, default: 5000, help: 'Agents. Tasks, roles and backlog follow from it.' },
  changes: { type: COUNT, default: 200, help: 'Tasks that end or start per second.' },
  rounds: { type: COUNT, default: 2, help: 'Measured rounds of 15 s.' },
  'heap-mb': {
    type: COUNT,
    default: 1280,
    help: "The operator's heap limit: half of a container's memory.",
  },
  'skip-tenth': { type: SWITCH, help: 'Run only the full size.' },
  'skip-restart': { type: SWITCH, help: 'Do not measure a restart.' },
  bare: { type: SWITCH, help: 'Measure a program that decides nothing, instead of the operator.' },
  'mesos-reads': {
    type: SWITCH,
    help: "Measure the requests of Mesos's tools, instead of rounds.",
  },
  profile: { type: PATH, help: 'Write the CPU profile to this file.' },
} as const;

async function measure(flags: FlagValues<typeof FLAGS>): Promise<object[]> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-full-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const operator = flags.bare ? 'bench/full/bareOperator.ts' : PROGRAMS.operator;
  await writeBundles(folder, { operator, journal: PROGRAMS.journal });
  const size = { ...flags, folder };
  if (flags.bare) return [await measureBare(size)];
  if (flags.mesosReads) return await measureReads(size);
  if (flags.skipTenth) return [await measureSize(size)];
  const tenth = await measureSize({
    ...size,
    agents: size.agents / 10,
    changes: size.changes / 10,
  });
  const full = await measureSize(size);
  const before = new Map(Object.entries(tenth.costMs));
  const growth = Object.entries(full.costMs).map(([name, ms]) => [
    name,
    round(ms / (before.get(name) ?? 0), 1),
  ]);
  return [tenth, full, { growth: { cluster: 10, ...Object.fromEntries(growth) } }];
}

await runBenchmark({
  name: 'full',
  description:
    'Runs the whole operator with everything on, at a tenth of the size and at full size.',
  flags: FLAGS,
  measure,
  hasFailed: (records) =>
    records.some(({ faults = [] }: { faults?: string[] }) => faults.length > 0),
});
