import { oneOf } from '../../common/system/flagTypes.ts';
import { COUNT, runBenchmark } from '../harness.ts';
import { stopwatch } from './cluster.ts';
import { runDecline, runRelease } from './decline.ts';
import { runMulti } from './multi.ts';
import { runQuota } from './quota.ts';
import type { BenchResult } from './result.ts';

interface Size {
  readonly agents: number;
  readonly frameworks: number;
  readonly roles: number;
  readonly explain?: number | undefined;
}

const RECIPES = {
  decline: ({ agents, frameworks, explain }) =>
    runDecline('decline', { agents, frameworks, suppressed: 0 }, explain),
  suppress: ({ agents, frameworks, explain }) =>
    runDecline(
      'suppress',
      { agents, frameworks, suppressed: Math.floor(frameworks * 0.99) },
      explain,
    ),
  quota: ({ agents, roles }) => runQuota({ agents, roles }),
  multi: () => runMulti(),
  release: ({ agents, frameworks }) => runRelease({ agents, frameworks }),
} satisfies Record<string, (size: Size) => BenchResult>;

const WARM_UP: Size = { agents: 300, frameworks: 150, roles: 150 };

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
      type: oneOf('NAME', Object.keys(RECIPES) as (keyof typeof RECIPES)[]),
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
  },
  measure({ recipe, clock, agents, frameworks, roles = frameworks, explain }) {
    stopwatch.kind = clock;
    // Warm up with a small run first. The operator runs for weeks, so the benchmark should measure
    // JIT-compiled code.
    RECIPES[recipe](WARM_UP);
    return RECIPES[recipe]({ agents, frameworks, roles, explain });
  },
});
