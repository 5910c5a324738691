import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type FlagType, oneOf } from '../../common/system/flagTypes.ts';
import { COUNT, NODE_FLAGS, report, runBenchmark } from '../harness.ts';
import { bundle, hasAllocator } from './bundle.ts';
import { compare, type Turn } from './compare.ts';
import type { Settings } from './measure.ts';
import type { BenchResult } from './result.ts';

const COMMIT: FlagType<string> = {
  placeholder: 'COMMIT',
  expected: 'a commit of this clone that has the incremental allocator',
  parse: (given) => (hasAllocator(given) ? given : undefined),
};

/** Runs a bundle in a new process, so that no run inherits the heap or compiled code of another. */
function run(file: string, settings: Settings): BenchResult {
  const { status, signal, output } = spawnSync(
    process.execPath,
    [...NODE_FLAGS, file, JSON.stringify(settings)],
    {
      encoding: 'utf8',
      stdio: ['ignore', 'inherit', 'inherit', 'pipe'],
    },
  );
  if (status !== 0) throw new Error(`the measuring process ended with ${signal ?? status}`);
  return JSON.parse(output[3] as string) as BenchResult;
}

await runBenchmark({
  name: 'allocator',
  description: `Measures the allocator alone, with one of these recipes:

  decline   every offer is declined for ever
  suppress  as decline, with 99 % of the frameworks suppressed
  quota     LargeAndSmallQuota: one framework per role
  multi     MultiFrameworkAllocations: sizes are the recipe's own
  release   one agent's resources are freed at a time
`,
  flags: {
    recipe: {
      type: oneOf('NAME', ['decline', 'suppress', 'quota', 'multi', 'release']),
      required: true,
      help: 'Recipe to run.',
    },
    agents: { type: COUNT, default: 1000, help: 'Agents.' },
    frameworks: { type: COUNT, default: 100, help: 'Frameworks.' },
    roles: {
      type: COUNT,
      fallback: 'as many as frameworks',
      help: 'Number of roles in the "quota" recipe.',
    },
    clock: { type: oneOf('CLOCK', ['wall', 'cpu']), default: 'wall', help: 'Time to measure.' },
    explain: {
      type: COUNT,
      help: 'With decline and suppress: explain every N-th framework before every second round.',
    },
    beside: { type: COMMIT, help: "Also measure this commit's allocator, and print the ratios." },
    turns: { type: COUNT, default: 5, help: 'With --beside: runs of each allocator.' },
  },
  async measure({ beside: commit, turns, ...flags }) {
    const settings = { ...flags, roles: flags.roles ?? flags.frameworks };
    const folder = await mkdtemp(join(tmpdir(), 'bench-allocator-'));
    const [now, beside] = [join(folder, 'now.mjs'), join(folder, 'beside.mjs')];
    try {
      await bundle(now);
      if (commit === undefined) return run(now, settings);
      await bundle(beside, commit);
      const results = Array.from({ length: turns }, (_, at): Turn => {
        report(`turn ${at + 1} of ${turns}`);
        // The allocators take turns at going first.
        return at % 2 === 0
          ? { beside: run(beside, settings), now: run(now, settings) }
          : { now: run(now, settings), beside: run(beside, settings) };
      });
      const { recipe, agents, frameworks, roles } = (results[0] as Turn).now;
      return { recipe, agents, frameworks, roles, beside: commit, turns, ...compare(results) };
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  },
});
