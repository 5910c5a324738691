import { expect, test } from '@jest/globals';
import { agentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { limited, linesOf, task } from '../../../../test/support/placement/evictions.ts';
import { FAIR, groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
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
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { EVICTION_RULES } from '../../sharing/rank.ts';
import { spareVictims } from './spareVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';

/** A waiting task's agent and victims, and what sets the task apart from its group. */
type Given = readonly [agent: string, victims: string, part?: Partial<TaskGroup>];

function spare(
  state: PreemptionState,
  group: TaskGroup,
  given: readonly Given[],
  rule: keyof typeof EVICTION_RULES = 'higherTier',
) {
  const { forecast } = state;
  const tasks = forecast.index.kinds().flatMap((kind) => [...kind.tasks]);
  const drafts = given.map(([agent, names, part]) => {
    const victims = tasks.filter(({ key }) => names.split(' ').includes(key));
    for (const victim of victims) expectEnd(state, victim);
    return {
      victims,
      placed: forecast.place(
        part ? { ...group, ...part } : group,
        forecast.agents.get(agentId(agent)) as AllocatorAgent,
      ),
    };
  });
  const rules = spareVictims(
    state,
    group,
    { drafts, rules: new Map(tasks.map((each) => [each, EVICTION_RULES[rule]])) },
    {},
  );
  expect(new Set(forecast.leaving())).toEqual(new Set(drafts.flatMap(({ victims }) => victims)));
  expect(new Set(forecast.placedOf(group.jobKey))).toEqual(
    new Set(drafts.map(({ placed }) => placed)),
  );
  return { lines: linesOf(drafts), rules };
}

const inZone = (id: string, cpus: number, zone: string) => cpuAgent(id, cpus, { zone });
const AVOIDS = awayFrom('foe', 'zone');
const BEHIND_FOE = {
  agents: [inZone('A', 1, 'x'), inZone('B', 2, 'x'), inZone('C', 1, 'y')],
  tasks: [task('a', 1), task('foe', 0, 'B'), task('c', 1, 'C')],
  given: [
    ['A', 'a foe'],
    ['C', 'c'],
  ],
} as const;
const OWN = [task('x', 1, 'B', { role: 'web' }), task('y', 1, 'B', { role: 'web' })];
const IN_RESERVATION = {
  agents: [cpuAgent('A', 1), cpuAgent('B', 0), reservedAgent('R', 1, 1)],
  tasks: OWN,
  given: [
    ['R', 'x'],
    ['A', 'y'],
  ],
} as const;

// biome-ignore format: a table
test.each<ClusterSetting & { when: string; group?: Partial<TaskGroup>; given: readonly Given[]; drafts: string }>([
  { when: 'the second victim frees capacity for both', agents: [cpuAgent('A', 3)], tasks: [task('x', 1), task('y', 2)], given: [['A', 'x'], ['A', 'y']], drafts: 'A: y, A:' },
  { when: 'one of two victims of a task is needless', agents: [cpuAgent('A', 2), cpuAgent('B', 1)], tasks: [task('x', 1), task('y', 1, 'A', { createdAtMs: 9 })], given: [['A', 'x y'], ['B', '']], drafts: 'A: y, B:' },
  { when: 'a node outside the plans has capacity', agents: ['A', 'B', 'C'].map((id) => cpuAgent(id, 1)), tasks: [task('a', 1), task('b', 1, 'B')], given: [['A', 'a'], ['B', 'b']], drafts: 'A: a, B: b' },
  { when: 'a victim opens a whole zone', ...BEHIND_FOE, group: AVOIDS, drafts: 'B: foe, B:' },
  { when: 'a gang must stay in its domain', ...BEHIND_FOE, group: { ...AVOIDS, gang: { minCount: 2, topologyKey: 'block' } }, drafts: 'A: a foe, C: c' },
  { when: "one task's victim is in the zone of the other", ...BEHIND_FOE, agents: BEHIND_FOE.agents.with(1, inZone('B', 0, 'x')), group: AVOIDS, given: [['C', 'c foe'], ['A', 'a']], drafts: 'C: c foe, A: a' },
  { when: "one task's victim is on the node of the other", agents: [cpuAgent('A', 1), cpuAgent('B', 1)], tasks: [task('x', 0.5), task('y', 0.5)], given: [['B', 'x'], ['A', 'y']], input: { cluster: undefined }, drafts: 'B: x, A: y' },
  { when: 'a task in reserved capacity has freed quota for the other', ...IN_RESERVATION, roles: [limited('web', 2)], drafts: 'R: x, A: y' },
  { when: 'the other has quota without that', ...IN_RESERVATION, roles: [limited('web', 3)], drafts: 'R:, A: y' },
  { when: 'a part without CPUs has freed that quota', agents: [cpuAgent('A', 1), cpuAgent('B', 0)], tasks: OWN, roles: [limited('web', 1)], given: [['B', 'x', { resources: {} }], ['A', 'y']], drafts: 'B: x, A: y' },
  { when: 'only a smaller part fits beside a victim', agents: [cpuAgent('A', 0.5), cpuAgent('B', 1.5)], tasks: [task('a', 0.5), task('b', 1.5, 'B')], given: [['A', 'a', { resources: { cpus: 500 } }], ['B', 'b']], drafts: 'B: b, B:' },
  { when: '32 full nodes come before the one that a victim opens', ...BEHIND_FOE, agents: [...Array.from({ length: 32 }, (_, at) => inZone(`full${at}`, 0, 'z')), ...BEHIND_FOE.agents], group: AVOIDS, drafts: 'B: foe, B:' },
])('tasks of 1 CPU keep "$drafts" if $when', ({ group, given, drafts, ...cluster }) => {
  expect(spare(preemptionState(cluster), waitingGroup({ cpus: 1000 }, group), given).lines).toBe(drafts);
});

// `org` and `batch` have 6 CPUs each. Two tasks of 2 CPUs wait in `org/a`, and both would fit in the
// room of `large`. But if `x` stays, `org` may need more than its share.
// biome-ignore format: a table
test.each<{ when: string; spared?: string; rest: string; was?: keyof typeof EVICTION_RULES; inOtherPool?: true; drafts: string; rule: string }>([
  { when: 'the branch stays within its share', rest: 'batch', drafts: 'B: large, B:', rule: 'FairShare' },
  { when: 'it would not', rest: 'org/b', drafts: 'A: x, B: large', rule: 'Guarantee' },
  { when: 'the other victim is not reclaimed', rest: 'org/b', was: 'higherPriority', drafts: 'B: large, B:', rule: 'HigherPriority' },
  { when: 'the spared task is in another branch', spared: 'third', rest: 'org/b', drafts: 'B: large, B:', rule: 'Guarantee' },
  { when: 'a third task is in another pool', rest: 'batch', inOtherPool: true, drafts: 'P:, A: x, B: large', rule: 'Guarantee' },
])('tasks that reclaim keep "$drafts" if $when', ({ spared = 'org/b', rest, was = 'guarantee', inOtherPool, drafts, rule }) => {
  const [group, large] = [groupOf('org/a', 2), task('large', 4, 'B')];
  const tasks = [task('x', 2, 'A', { role: spared }), large, task('c', 4, 'C'), task('d', 2, 'C', { role: rest })];
  const agents = [cpuAgent('A', 2), cpuAgent('B', 4), cpuAgent('C', 6), ...(inOtherPool ? [poolAgent('P', 2, 'p')] : [])];
  const state = sharedState({ agents, tasks, roles: [FAIR, reclaiming('FairShare', 'org')] }, [[group, 2]]);
  const { lines, rules } = spare(state, group, [...(inOtherPool ? [['P', ''] as const] : []), ['A', 'x'], ['B', 'large']], was);
  expect([lines, rules.get(large)?.name]).toEqual([drafts, rule]);
});
