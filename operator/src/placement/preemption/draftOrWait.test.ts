import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { guaranteed, task } from '../../../../test/support/placement/evictions.ts';
import {
  FAIR,
  groupOf,
  sharedState,
  waited,
} from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import { decidePreemption } from './decidePreemption.ts';
import type { Wanted } from './draftRoom.ts';

interface Row {
  readonly when: string;
  /** When the borrowed task started, in seconds. The guarantee has waited since second 1000. */
  readonly startedAt: number;
  readonly now?: number;
  readonly group?: Partial<TaskGroup>;
  readonly wanted?: Partial<Wanted>;
  readonly plans: string;
  readonly changesAt?: number;
}

const GANG = { group: { gang: { minCount: 1 } }, wanted: { whole: { members: [] } } };

// biome-ignore format: a table
test.each<Row>([
  { when: 'the borrowed task is old enough', startedAt: 700, plans: 'B: young' },
  { when: 'it is 8 s too young', startedAt: 738, plans: '', changesAt: 1038 },
  { when: 'it started just as the guarantee became due', startedAt: 1030, now: 1329, plans: '', changesAt: 1330 },
  { when: 'it started later', startedAt: 1031, now: 1040, plans: 'A: old' },
  { when: 'it runs on an agent that is of no use', startedAt: 738, wanted: { agents: new Set(['A']) }, plans: 'A: old' },
  { when: 'it makes room for a whole gang', startedAt: 738, ...GANG, plans: '', changesAt: 1038 },
])('a guarantee plans "$plans" if $when', ({ startedAt, now = 1030, wanted, plans, changesAt, ...row }) => {
  const group = groupOf('web', 2, row.group);
  const cluster = {
    agents: [cpuAgent('A', 2), cpuAgent('B', 2), cpuAgent('C', 4)],
    tasks: [
      task('old', 2, 'A', { role: 'modest', createdAtMs: 1000 }),
      task('young', 2, 'B', { createdAtMs: startedAt * 1000 }),
      task('fixed', 4, 'C', { tier: 'production' }),
    ],
    roles: [FAIR, guaranteed('web', 2)],
  };
  const state = sharedState(cluster, [[group, 1]]);
  const decision = decidePreemption(state, group, { tasks: 1, ...waited(1000, now), ...wanted });
  expect(decision.plans.map(({ agent, victims }) => `${agent.id}: ${victims.map(({ pod }) => pod.metadata.name).join()}`).join()).toBe(plans);
  expect(state.forecast.leaving()).toEqual(decision.plans.flatMap(({ victims }) => victims));
  if (changesAt) expect(decision.changesAtMs).toBe(changesAt * 1000);
});
