import { expect, test } from '@jest/globals';
import {
  asGuest,
  FIXED,
  idsOf,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, reservedAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Rights } from './rights.ts';
import { screenAgents } from './screenAgents.ts';

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  readonly tasks: readonly TaskView[];
  readonly limitOf?: string;
  /** Each list is empty by default. */
  readonly is: { first?: string; rest?: string; lacking?: number; short?: string };
}

const [A, B] = [cpuAgent('A', 4), cpuAgent('B', 4)];
const LOWER = { ...FIXED, role: 'web' };
const FULL = task('full', 4, 'B');

// biome-ignore format: a table
test.each<Row>([
  { when: 'one has just enough capacity', tasks: [task('a', 2, 'A', FIXED), FULL], is: { first: 'A', rest: 'B' } },
  { when: 'one needs more victims', tasks: [...several('a', 4, 1), FULL], is: { rest: 'BA' } },
  { when: 'both need one', tasks: [task('a', 2), task('p', 2, 'A', FIXED), FULL], is: { rest: 'AB' } },
  { when: 'one runs the larger role', tasks: [task('a', 3, 'A', { role: 'small' }), FULL], is: { rest: 'BA' } },
  { when: 'one runs only a service with a minimum', tasks: [task('a', 4), ...several('b', 4, 1, 'B')], minAvailable: { a: 1 }, is: { rest: 'BA' } },
  { when: 'one runs only an essential guest', tasks: [asGuest(task('a', 4), { ownsPods: true }), ...several('b', 4, 1, 'B')], is: { rest: 'BA' } },
  { when: 'one needs a victim of the same tier', tasks: [task('a', 2, 'A', LOWER), task('p', 2, 'A', FIXED), ...several('b', 4, 1, 'B')], minAvailable: { b: 1 }, is: { rest: 'BA' } },
  { when: 'that victim frees too little', tasks: [task('a', 1, 'A', LOWER), task('p', 3, 'A', FIXED), task('q', 4, 'B', FIXED)], is: { lacking: 2, short: 'A' } },
  { when: 'a lower tier of its role frees too little', tasks: [task('a', 1, 'A', { role: 'web' }), task('p', 3, 'A', FIXED), FULL], is: { lacking: 1, rest: 'B' } },
  { when: 'a task is stopping', tasks: [task('a', 4, 'A', { deleting: true }), FULL], is: { first: 'A', rest: 'B' } },
  { when: 'one has a reservation', agents: [reservedAgent('A', 4, 1), B], tasks: [task('p', 4, 'A', FIXED), FULL], is: { first: 'A', rest: 'B' } },
  { when: 'only one frees quota', tasks: [task('a', 4), task('b', 3, 'B', { role: 'web' })], limitOf: 'web', is: { rest: 'BA' } },
])('the agents for a production task of 2 CPUs if $when', ({ agents = [A, B], limitOf, is, ...cluster }) => {
  const state = preemptionState({ agents, ...cluster });
  const group = waitingGroup({ cpus: 2000 }, { priority: 1 });
  const { first, rest, lacking, short } = screenAgents(state, group, agents, { rights: new Rights(state, group), takesLower: true, limitOf });
  expect({ first: idsOf(first), rest: idsOf(rest()), lacking: lacking.get('cpus'), short: idsOf(short) }).toEqual({ first: '', rest: '', short: '', ...is });
});

test('for a task that reclaims, agents with revocable victims come before those with its own tier', () => {
  const group = groupOf('web', 2);
  const tasks = [task('a', 4), task('r', 4, 'B', { tier: 'revocable' })];
  const state = sharedState({ agents: [A, B], tasks }, [
    [group, 4],
    [groupOf('batch', 2), 4],
    [groupOf('third', 2), 4],
  ]);
  const options = { rights: new Rights(state, group), takesLower: false, limitOf: undefined };
  expect(idsOf(screenAgents(state, group, [A, B], options).rest())).toBe('BA');
});
