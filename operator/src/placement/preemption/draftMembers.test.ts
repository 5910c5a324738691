import { expect, test } from '@jest/globals';
import {
  budgetOf,
  FIXED,
  guaranteed,
  limited,
  linesOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { FAIR, groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { draftMembers } from './draftMembers.ts';
import type { NoPlan } from './noPlan.ts';

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  /** The tasks fill their agents. */
  readonly tasks: readonly TaskView[];
  /** Agents without CPUs make up this number. Two members on more than 200 are a large gang. */
  readonly among?: number;
  readonly members?: number;
  /** The gang is preemptible, and its role has a guarantee. */
  readonly reclaims?: true;
  readonly drafts: string;
  readonly noPlan?: NoPlan['kind'];
}

const aged = (name: string, cpus: number, agent: string, createdAtMs: number, more: Setting = {}) =>
  task(name, cpus, agent, { createdAtMs, ...more });
const MIXED = [
  aged('a0', 2, 'A', 9),
  aged('a1', 2, 'A', 1),
  aged('b0', 2, 'B', 8),
  aged('b1', 2, 'B', 2),
];
/** A budget allows one eviction, so only the old task on Z makes room for both members. */
const onlyOnZ = (agents: string, each: number) => ({
  tasks: [
    ...agents.split('').flatMap((id) => several(id, each, 2, id, { jobUid: 'k', createdAtMs: 9 })),
    task('z', 4, 'Z'),
  ],
  budgets: [{ ...budgetOf('k', 1), spec: { selector: {} } }],
});
const WITH_REPLICA = [
  aged('a', 2, 'A', 9),
  aged('last', 2, 'A', 9, { isService: true }),
  aged('b', 2, 'B', 1),
];

// biome-ignore format: a table
test.each<Row>([
  { when: 'the gang is small', tasks: MIXED, among: 200, drafts: 'A: a0, B: b0' },
  { when: 'it is large', tasks: MIXED, among: 201, drafts: 'A: a0, A: a1' },
  { when: 'one node has the most places', ...onlyOnZ('ABCD', 1), drafts: 'Z: z, Z:' },
  { when: 'three others seem to have more', ...onlyOnZ('ABC', 3), drafts: 'Z: z, Z:' },
  { when: 'four do', ...onlyOnZ('ABCD', 3), drafts: 'D: D0', noPlan: 'blocked' },
  { when: 'a large gang begins on the wrong node', ...onlyOnZ('A', 1), among: 201, drafts: 'A: A0', noPlan: 'blocked' },
  { when: 'it passes a node that a budget closes', tasks: [aged('a', 2, 'A', 9), task('z', 4, 'Z')], budgets: [budgetOf('a', 0)], among: 201, drafts: 'Z: z, Z:' },
  { when: 'all victims free capacity for one member', tasks: [task('a', 2), task('p', 2, 'B', FIXED)], drafts: '', noPlan: 'noVictims' },
  { when: 'they free capacity for none', tasks: [task('p', 4, 'A', FIXED)], drafts: '', noPlan: 'noVictims' },
  { when: 'a large gang finds enough borrowed tasks', tasks: WITH_REPLICA, reclaims: true, among: 201, drafts: 'A: a, B: b' },
  { when: 'it needs the last resort', tasks: WITH_REPLICA, reclaims: true, among: 201, members: 3, drafts: 'A: a, B: b, A: last' },
])('members of 2 CPUs get "$drafts" if $when', ({ among = 0, members = 2, reclaims, drafts, noPlan, ...cluster }) => {
  const full = Array.from(Map.groupBy(cluster.tasks, ({ agent }) => agent), ([id, tasks]) => agentWith(id, { cpus: tasks.reduce((sum, { resources }) => sum + (resources['cpus'] ?? 0), 0) }));
  const agents = [...full, ...Array.from({ length: among - full.length }, (_, at) => agentWith(`n${at}`, {}))];
  const group = groupOf('web', 2, reclaims ? {} : FIXED);
  const state = reclaims ? sharedState({ agents, roles: [FAIR, guaranteed('web', 6)], ...cluster }, [[group, 3]]) : preemptionState({ agents, ...cluster });
  const drafted = draftMembers(state, group, { tasks: members, whole: { members: [] }, maxVictims: 1, maxVisits: 0 }, agents);
  expect([linesOf(drafted.drafts), drafted.noPlan?.kind]).toEqual([drafts, noPlan]);
  expect(state.forecast.placedOf(group.jobKey)).toHaveLength(drafted.drafts.length);
});

test('a large gang searches no further agent once a limit has stopped it on eight', () => {
  const [fewer = 0, more] = [20, 21].map((length) => {
    const agents = Array.from({ length }, (_, at) => cpuAgent(`n${at}`, 4));
    const state = preemptionState({ agents, tasks: [], roles: [limited('web', 1)] });
    expect(
      draftMembers(state, waitingGroup({ cpus: 1000 }), { tasks: 21 }, agents).drafts,
    ).toHaveLength(1);
    return state.forecast.visits;
  });
  // The further agent is read for the forecast and for the screening.
  expect(more).toBe(fewer + 2);
});
