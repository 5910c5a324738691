import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  asGuest,
  budgetOf,
  limited,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import {
  awayFrom,
  cpuAgent,
  poolAgent,
  reservedAgent,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { withSummary } from '../../../../test/support/waits.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { AgentObstacle } from './agentObstacle.ts';
import { Candidates } from './candidates.ts';
import { explainFailures, type FailedSearch, type NoPlan } from './noPlan.ts';
import { Rights } from './rights.ts';
import { SharedObstacles, searchAgents } from './searchAgents.ts';

const numbered = (count: number, labels = {}) =>
  Array.from({ length: count }, (_, at) => cpuAgent(`n${10 + at}`, 2, labels));

function candidatesIn(cluster: ClusterSetting, more: Partial<TaskGroup> = {}) {
  const [state, group] = [preemptionState(cluster), waitingGroup({ cpus: 2000 }, more)];
  return new Candidates(state, group, { agents: cluster.agents, rights: new Rights(state, group) });
}

const [X, X2, Y] = [
  cpuAgent('X', 4, { zone: 'x' }),
  cpuAgent('X2', 4, { zone: 'x' }),
  cpuAgent('Y', 4, { zone: 'y' }),
];
const IN_ZONE = { label: 'zone' };

// biome-ignore format: a table
test.each<{ when: string; reach: AgentObstacle['reach']; failures?: number; failed?: AllocatorAgent; next: AllocatorAgent; skips: boolean }>([
  { when: 'a limit has stopped 8 nodes', reach: 'cluster', next: Y, skips: true },
  { when: 'it has stopped 7', reach: 'cluster', failures: 7, next: Y, skips: false },
  { when: 'the next is in another pool', reach: 'cluster', next: poolAgent('P', 4, 'gpu'), skips: false },
  { when: 'the next has a taint', reach: 'cluster', next: { ...Y, taints: [{ key: 'gpu', effect: 'NoSchedule' }] }, skips: false },
  { when: 'each has its own reservation', reach: 'cluster', failed: reservedAgent('R', 4, 1), next: reservedAgent('S', 4, 1), skips: false },
  { when: 'a Pod in the zone has stopped 8', reach: IN_ZONE, next: X2, skips: true },
  { when: 'the next is in another zone', reach: IN_ZONE, next: Y, skips: false },
  { when: 'each had its own obstacle', reach: 'agent', next: X2, skips: false },
])('the search skips an agent if $when: $skips', ({ reach, failures = 8, failed = X, next, skips }) => {
  const shared = new SharedObstacles(candidatesIn({ agents: [X, X2, Y], tasks: [] }));
  const obstacle = { id: 'wall', reach } as AgentObstacle;
  for (let count = 0; count < failures; count++) shared.note(obstacle, failed);
  expect(shared.skipReasonFor(next)).toBe(skips ? obstacle : undefined);
});

test('agents behind a wall cost no search, but count in the report', () => {
  const [few, many] = [8, 12].map((count) => {
    const candidates = candidatesIn({
      agents: numbered(count),
      tasks: [],
      roles: [limited('web', 1)],
    });
    const failures = searchAgents(candidates) as FailedSearch['failures'];
    return {
      agents: [...failures.values()].map(({ agents }) => agents),
      visits: candidates.forecast.visits,
    };
  });
  expect([few?.agents, many?.agents]).toEqual([[8], [12]]);
  // An agent is read for the forecast, the screening and the free room. A search would cost 50.
  expect((many?.visits ?? 0) - (few?.visits ?? 0)).toBe(4 * 3);
});

// biome-ignore format: a table
test.each([[17, 'n26'], [18, 'n10']])('of %d agents that look alike, the search chooses %s', (count, chosen) => {
  // Each agent has a Pod to avoid, and only the search finds that the last one is younger.
  const agents = numbered(count);
  const tasks = agents.map(({ id }, at) => task(id, 0, id, { job: 'foe', createdAtMs: Number(at === count - 1) }));
  expect(searchAgents(candidatesIn({ agents, tasks }, awayFrom('foe', 'hostname')))).toMatchObject({ agent: { id: chosen } });
});

const lacking = (counts: Readonly<Record<string, number>>): FailedSearch => ({
  candidates: candidatesIn({ agents: [X], tasks: [] }),
  failures: new Map(
    Object.entries(counts).map(([detail, agents]) => [
      detail,
      {
        agents,
        failure: { veto: { code: 'Insufficient', detail } },
      },
    ]),
  ),
});

// biome-ignore format: a table
test.each<[string, Record<string, number>[], NoPlan['kind'], RegExp]>([
  ['no node was searched', [{}], 'noAgent', /help: no node could run the task/],
  ['there are four obstacles', [{ mem: 1, gpus: 2, disk: 1, cpus: 3 }], 'noVictims', /preempt, 3 nodes have too little cpus free and 2 nodes have too little gpus free and 1 node has too little disk free$/],
  ['two pools have the same obstacle', [{ mem: 2, cpus: 3 }, { mem: 2 }], 'noVictims', /preempt, 4 nodes have too little mem free and 3 nodes have too little cpus free$/],
])('preemption would not help if %s', (_when, searches, kind, why) => {
  const noPlan = explainFailures(searches.map(lacking));
  expect(withSummary(noPlan)).toEqual({ kind, summary: expect.stringMatching(why) });
});

const GANG = { job: 'g', gang: { minCount: 2 } };
const member = (name: string, agent: string, ownsPods: boolean) =>
  asGuest(task(name, 4, agent, GANG), { gang: { size: 2 }, ...(ownsPods && { ownsPods }) });
const replica = (name: string) => asGuest(task(name, 2, 'X', { job: 's' }), {}, 'Deployment');
const RULE = ' \\(eviction rule "higher tier"\\)$';

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; why: string }>([
  { when: 'three budgets block', tasks: [task('a', 2, 'X'), task('b', 1, 'X'), task('c', 1, 'X')], budgets: ['a', 'b', 'c'].map((app) => budgetOf(app, 0)), why: `^preemption is blocked by PodDisruptionBudget apps/a,[^;]*;[^;]*; it is also blocked by PodDisruptionBudget apps/b,[^;]*;[^;]*${RULE}` },
  { when: 'the second victim would be the last replica', tasks: [replica('a'), replica('b')], why: `^preemption is blocked by Pods that are essential, such as b, .*${RULE}` },
  { when: 'a budget blocks that replica too', tasks: [replica('a'), replica('b')], budgets: [budgetOf('s', 1)], why: `^preemption is blocked by PodDisruptionBudget apps/s,[^;]*;[^;]*${RULE}` },
  { when: "another member of the victim's gang is exempt", tasks: [member('g0', 'X', false), member('g1', 'Y', true)], why: `^preemption is blocked by Pods that are essential, such as g1, which owns other Pods; .*${RULE}` },
  { when: 'a budget protects that member', tasks: [task('g0', 4, 'X', GANG), task('g1', 4, 'Y', GANG)], budgets: [budgetOf('g', 1)], why: `^preemption has found no victims within the disruption budgets: it is limited by PodDisruptionBudget apps/g.*${RULE}` },
])('preemption is blocked if $when', ({ why, ...cluster }) => {
  const candidates = candidatesIn({ agents: [X], ...cluster }, { resources: { cpus: 4000 }, isRankedByDefault: true });
  const failures = searchAgents(candidates) as FailedSearch['failures'];
  expect(withSummary(explainFailures([{ candidates, failures }]))).toEqual({ kind: 'blocked', summary: expect.stringMatching(why) });
  expect(candidates.forecast.leaving()).toEqual([]);
});

test('without effort, the search still heeds the budgets and finds victims', () => {
  const tasks = [task('a', 1, 'X'), ...several('k', 3, 1, 'X', { createdAtMs: 9 })];
  const candidates = candidatesIn({ agents: [X], tasks, budgets: [budgetOf('k', 1)] });
  candidates.forecast.effort.left = 0;
  expect(searchAgents(candidates)).toMatchObject({ victims: [{ key: 'k0' }, { key: 'a' }] });
});
