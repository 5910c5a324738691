import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  guaranteed,
  linesOf,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import {
  FAIR,
  groupOf,
  sharedState,
  waited,
} from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { draftRoom, joinDrafted, NOTHING_DRAFTED, type Wanted } from './draftRoom.ts';

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  readonly agents: readonly AllocatorAgent[];
  readonly tasks: readonly TaskView[];
  /** By default two preemptible tasks of 2 CPUs wait, and the role wants the whole cluster. */
  readonly group?: Partial<TaskGroup>;
  readonly wanted?: Partial<Wanted>;
  readonly demand?: number;
  readonly drafts: string;
  readonly changesAt?: number;
}

/** Each agent is full with one replica. Only one replica is spare, and the others are a last resort. */
function replicas(sizes: Readonly<Record<string, number>>, free: readonly AllocatorAgent[] = []) {
  const all = Object.entries(sizes);
  const tasks = all.map(([agent, cpus]) => {
    const own = task(agent.toLowerCase(), cpus, agent, { job: 's', isService: true });
    return { ...own, pod: { ...own.pod, budget: { name: 'pdb', desiredHealthy: all.length - 2 } } };
  });
  return {
    agents: [...all.map(([id, cpus]) => cpuAgent(id, cpus)), ...free],
    tasks,
    roles: [FAIR, guaranteed('web', 12)],
  };
}
const FULL = { agents: [cpuAgent('A', 12)], tasks: several('a', 6, 2, 'A', { createdAtMs: 1000 }) };
const SCATTERED = {
  agents: [cpuAgent('A', 3), cpuAgent('B', 3), cpuAgent('C', 3)],
  tasks: ['A', 'B', 'C'].map((id) => task(id.toLowerCase(), 2, id)),
  demand: 1,
};
const SERVICE = { jobKey: serviceKey('web') };
const DRAINED = {
  ...FULL,
  tasks: [...FULL.tasks, task('own', 0, 'A', { role: 'web', job: 'web', isService: true })],
  minAvailable: { web: 3 },
  wanted: { ...waited(2, 2), drained: 1 },
};

// biome-ignore format: a table
test.each<Row>([
  { when: 'the spare replica can be a larger one', ...replicas({ A: 2, Z: 4 }), drafts: 'Z: z, Z:' },
  { when: 'a task has free capacity before that', ...replicas({ A: 2, Z: 4 }, [cpuAgent('F', 2)]), wanted: { tasks: 3 }, drafts: 'F:, Z: z, Z:' },
  { when: 'the third retry finds that replica', ...replicas({ A: 2, B: 2, C: 2, Z: 4 }), drafts: 'Z: z, Z:' },
  { when: 'a fourth would', ...replicas({ A: 2, B: 2, C: 2, D: 2, Z: 4 }), drafts: 'A: a, B: b' },
  { when: 'there is no larger one', ...replicas({ A: 2, B: 2 }), drafts: 'A: a, B: b' },
  { when: 'borrowed tasks are enough', agents: [cpuAgent('A', 2), cpuAgent('Z', 4)], tasks: [task('a', 2), task('z', 4, 'Z')], roles: [FAIR, guaranteed('web', 6)], drafts: 'A: a, Z: z' },
  { when: 'the free capacity is too scattered', ...SCATTERED, wanted: { tasks: 1 }, drafts: 'A: a' },
  { when: 'that search has no last resort', ...SCATTERED, wanted: { tasks: 1, isLastResort: false }, drafts: '' },
  { when: 'a borrowed task is too young, and an entitled one is not', agents: [cpuAgent('A', 5), cpuAgent('B', 7)], tasks: [task('a', 5, 'A', { createdAtMs: 1000 }), task('b', 7, 'B', { role: 'big', createdAtMs: 400_000 })], demand: 1, wanted: { tasks: 1, ...waited(0, 500) }, drafts: '', changesAt: 700 },
  { when: 'the victims are too young', ...FULL, wanted: waited(0, 100), drafts: '', changesAt: 301 },
  { when: 'only the first task replaces a drained one', ...DRAINED, group: SERVICE, drafts: 'A: a0', changesAt: 32 },
  { when: 'the tasks are a gang', ...DRAINED, group: { ...SERVICE, gang: { minCount: 2 } }, drafts: 'A: a0, A: a1' },
  { when: 'the rate of reclaim allows a gang one victim', ...FULL, wanted: { fairShareVictims: 1, whole: { members: [] } }, drafts: 'A: a0, A: a1' },
  { when: 'the first victim was taken for a guarantee', ...FULL, roles: [FAIR, guaranteed('web', 2)], wanted: { fairShareVictims: 1 }, drafts: 'A: a0, A: a1' },
  { when: "a gang's last member takes capacity beyond the share", agents: FULL.agents, tasks: [task('a', 12)], wanted: { tasks: 4, whole: { members: [] } }, drafts: 'A: a, A:, A:, A:' },
])('the drafts are "$drafts" if $when', ({ group: more, wanted, demand = 9, drafts, changesAt = Infinity, ...cluster }) => {
  const group = groupOf('web', 2, more);
  const state = sharedState(cluster, [[group, demand]]);
  const drafted = draftRoom(state, group, { tasks: 2, ...wanted }, cluster.agents);
  expect([linesOf(drafted.drafts), drafted.changesAtMs]).toEqual([drafts, changesAt * 1000]);
  const victims = new Set(drafted.drafts.flatMap((draft) => draft.victims));
  expect([new Set(state.forecast.leaving()), new Set(drafted.rules.keys())]).toEqual([victims, victims]);
  expect(new Set(state.forecast.placedOf(group.jobKey))).toEqual(new Set(drafted.drafts.map(({ placed }) => placed)));
});

// biome-ignore format: a table
test.each([[2, 0], [4, 5000]])('beside a task of %d CPUs, a placed task returns an effort of %d', (cpus, effort) => {
  const agents = [cpuAgent('A', 4)];
  const state = preemptionState({ agents, tasks: [task('a', cpus)] });
  state.forecast.effort.left = 0;
  draftRoom(state, waitingGroup({ cpus: 2000 }), { tasks: 1 }, agents);
  expect(state.forecast.effort.left).toBe(effort);
});

test('joined searches change when the first of them does', () => {
  expect(
    joinDrafted([9, 5].map((changesAtMs) => ({ ...NOTHING_DRAFTED, changesAtMs }))).changesAtMs,
  ).toBe(5);
});
