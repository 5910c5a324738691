import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  guaranteed,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { cpuAgent, nearTo, spreadOver } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { obstacleAfterGangs, withBrokenGangs } from './brokenGangs.ts';
import { expectEnd } from './state.ts';

const [A, B] = [cpuAgent('A', 2, { zone: 'x' }), cpuAgent('B', 2, { zone: 'x' })];
const gang = (minCount: number, more: Setting = {}) =>
  ['A', 'B'].map((agent) => task(`g${agent}`, 2, agent, { job: 'g', gang: { minCount }, ...more }));
const DB = { role: 'db' };
const CORDONED = { ...B, schedulable: false, unschedulableReason: 'AgentFrozen' };
const NEAR = nearTo('g', 'zone');

function withoutFirst(cluster: ClusterSetting) {
  const [state, victim] = [preemptionState(cluster), cluster.tasks[0] as TaskView];
  expectEnd(state, victim);
  return { state, victim };
}

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; group?: Partial<TaskGroup>; planned?: boolean; code?: string }>([
  { when: 'nobody needs the other member', tasks: gang(2), group: spreadOver('zone') },
  { when: 'the task needs it', tasks: gang(2), group: NEAR, code: 'PodAffinity' },
  { when: 'the gang has a spare member', tasks: gang(1), group: NEAR },
  { when: 'the task is the successor of the victim', tasks: gang(2), group: { ...NEAR, jobUid: 'g' } },
  { when: 'a planned task needs it', tasks: gang(2), planned: true, code: 'BreaksNeededGang' },
  { when: 'it meets a guarantee on a cordoned node', agents: [A, CORDONED], tasks: gang(2, DB), roles: [guaranteed('db', 2)], input: { cluster: undefined }, code: 'HeldForGuarantee' },
  { when: 'its capacity stays open for that guarantee', tasks: gang(2, DB), roles: [guaranteed('db', 2)], input: { cluster: undefined } },
  { when: 'there are no quotas', tasks: gang(2), input: { cluster: undefined, quota: undefined } },
])("the obstacle in the room of a gang's member is $code if $when", ({ agents = [A, B], group, planned, code, ...cluster }) => {
  const { state, victim } = withoutFirst({ agents, ...cluster });
  if (planned) state.forecast.place(waitingGroup({}, { jobKey: 'Job/apps/other', ...NEAR }), A);
  const obstacle = obstacleAfterGangs(state, waitingGroup({ cpus: 2000 }, group), A);
  expect([obstacle?.veto.code, state.forecast.leaving()]).toEqual([code, [victim]]);
  if (planned) expect([obstacle?.id, obstacle?.reach, obstacle?.isEasedBy(victim)]).toEqual([code, 'agent', false]);
});

// biome-ignore format: a table
test.each<[string, TaskView[], number]>([
  ['the victim is in no gang', several('j', 2, 1), 1],
  ['its gang breaks', gang(2), 2],
  ['that gang is very large', several('g', 130, 0, 'A', { gang: { minCount: 130 } }), 128],
])('if %s, so many tasks stop', (_when, tasks, count) => {
  const { state, victim } = withoutFirst({ agents: [A, B], tasks });
  expect([withBrokenGangs(state, [victim]).length, state.forecast.leaving().length]).toEqual([count, count]);
});
