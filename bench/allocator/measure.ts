/**
 * The measuring process. Its argument is `Settings` as JSON. It writes the result to descriptor 3,
 * because Node flags such as `--trace-gc` write to stdout.
 */
import { writeSync } from 'node:fs';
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

export interface Settings extends Size {
  readonly recipe: keyof typeof RECIPES;
  readonly clock: typeof stopwatch.kind;
}

const { recipe, clock, ...size } = JSON.parse(process.argv[2] as string) as Settings;
stopwatch.kind = clock;
// Warm up with a small run first. The operator runs for weeks, so the benchmark should measure
// JIT-compiled code.
RECIPES[recipe](WARM_UP);
writeSync(3, JSON.stringify(RECIPES[recipe](size)));
