import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { spreadOver } from '../../../../test/support/placement/smallCluster.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import { inRounds } from './inRounds.ts';

// biome-ignore format: a table
test.each<[string, Partial<TaskGroup>, string]>([
  ['without rules', {}, 'a0 b0 c0'],
  ['that must spread', spreadOver('zone'), 'a0 b0 c0 b1 c1 c2'],
  ['in a gang with parts', { gang: { minCount: 3, parts: [] } }, 'a0 b0 c0 b1 c1 c2'],
])('the rounds for tasks %s, of which one fits late and one never', (_which, group, tries) => {
  const tried: string[] = [];
  inRounds(waitingGroup({}, group), ['a', 'b', 'c'], (item, round) => {
    tried.push(`${item}${round}`);
    return item === 'a' || (item === 'b' && round === 1);
  });
  expect(tried.join(' ')).toBe(tries);
});
