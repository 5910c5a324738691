import { expect, test } from '@jest/globals';
import { decideRetryMs } from './decideRetryMs.ts';

test.each([
  { agents: 199, lastMs: 600_000, delayMs: 0 },
  { agents: 5_000, lastMs: 0, delayMs: 0 },
  { agents: 5_000, lastMs: 8_000, delayMs: 4_000 },
  { agents: 5_000, lastMs: 600_000, delayMs: 20_000 },
])(
  'after $lastMs ms in vain on $agents agents, a search waits $delayMs ms',
  ({ agents, lastMs, delayMs }) => {
    expect(decideRetryMs({ firstMs: 0, lastMs }, agents)).toBe(lastMs + delayMs);
  },
);
