import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { FIXED, idsOf } from '../../../../test/support/placement/evictions.ts';
import { groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { searchSteps } from './searchSteps.ts';
import type { Terms } from './terms.ts';

const [A, B, C] = [poolAgent('A', 2, 'a', 1), poolAgent('B', 2, 'b', 2), poolAgent('C', 2, 'c', 2)];

// biome-ignore format: a table
test.each<{ when: string; all?: AllocatorAgent[]; agents?: AllocatorAgent[]; group?: Partial<TaskGroup>; terms?: Terms; steps: string }>([
  { when: 'there is one pool', all: [A], steps: 'A, A last' },
  { when: 'the caller decides about the last resort', all: [A], terms: { isLastResort: false }, steps: 'A' },
  { when: 'no node is possible', agents: [], steps: ', last' },
  { when: 'one of the pools is', agents: [B], steps: 'B b, B b last' },
  { when: 'the task is production', group: FIXED, steps: 'A a free, BC free, A a, BC, A a last, BC last' },
  { when: 'it reclaims', steps: 'A a free, BC free, A a, B b, C c, A a last, B b last, C c last' },
  { when: 'it may stop nothing', terms: { stopsNothing: true }, steps: 'A a, BC' },
])('the steps of a search are "$steps" if $when', ({ all = [A, B, C], agents = all, group, terms = {}, steps }) => {
  const found = searchSteps(sharedState({ agents: all, tasks: [] }, []), groupOf('web', 1, group), terms, agents);
  const lines = found.map(({ agents: some, terms: { pool, stopsNothing, isLastResort } }) => [idsOf(some), pool, stopsNothing && 'free', isLastResort && 'last'].filter(Boolean).join(' '));
  expect(lines.join(', ')).toBe(steps);
});
