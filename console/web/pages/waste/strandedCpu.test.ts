import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { strandedCpu } from './strandedCpu.ts';

test('counts free CPU as stranded when its agent lacks the memory for a median task', () => {
  const agent = (mem: number, closed?: string) =>
    ({
      capacity: { cpus: 10, mem: 100 },
      allocated: { cpus: 4, mem },
      tasks: 2,
      closed,
    }) as unknown as FeedRows['agents'];
  expect(strandedCpu([agent(80), agent(60), agent(95), agent(99, 'Frozen')])).toEqual({
    agents: 2,
    cpus: 12,
    median: 40,
  });
});
