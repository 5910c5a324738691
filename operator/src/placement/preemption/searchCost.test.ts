import { describe, expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import {
  agentWith,
  preemptionState,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { decidePreemption } from './decidePreemption.ts';
import type { Wanted } from './draftRoom.ts';
import { PossibleAgents } from './possibleAgents.ts';
import { TaskIndex } from './taskIndex.ts';

const [SMALL, LARGE] = [agentWith('B', { cpus: 1 }), agentWith('A', { cpus: 12 })];
const TASKS = Array.from({ length: 12 }, (_, at) =>
  runningTask(`task-${at}`, { cpus: 1 }, { role: `team-${at}` }),
);

test('only a changed agent is examined again for a known shape of task', () => {
  const { forecast } = preemptionState({ agents: [LARGE, SMALL], tasks: [] });
  const contextOf = (jobUid: string) => forecast.contextOf(waitingGroup({ cpus: 4 }, { jobUid }));
  const possible = new PossibleAgents();
  expect(possible.of([LARGE, SMALL], contextOf('one'))).toEqual({ agents: [LARGE], visits: 2 });
  const agents = [LARGE, { ...SMALL, total: LARGE.total }];
  expect(possible.of(agents, contextOf('other'))).toEqual({ agents, visits: 1 });
});

test('the index reads only the new tasks of a changed agent', () => {
  const index = new TaskIndex();
  let reads = 0;
  const standingOf = (task: TaskView) => ({ ...task, minAvailable: ++reads });
  index.update([[LARGE.id, TASKS.slice(0, 11)]], standingOf, 0);
  index.update([[LARGE.id, TASKS.slice(2)]], standingOf, 0);
  expect([reads, index.kinds().length, index.stockOn(LARGE.id).used]).toEqual([
    12,
    10,
    { cpus: 10 },
  ]);
});

test('the search skips the sets of victims that cannot be better', () => {
  const state = preemptionState({ agents: [LARGE], tasks: TASKS });
  const { plans } = decidePreemption(state, waitingGroup({ cpus: 4 }), { tasks: 1 });
  expect(plans[0]?.victims).toHaveLength(4);
  expect(state.forecast.visits).toBeLessThan(1_000);
});

test('the search tries no sets of victims if all of them free too little of a limit', () => {
  const tasks = Array.from({ length: 12 }, (_, at) =>
    runningTask(
      `task-${at}`,
      { cpus: 1, mem: 1 + at },
      { role: 'team', tier: at < 8 ? 'preemptible' : 'production' },
    ),
  );
  const agents = [agentWith('A', { cpus: 40, mem: 100 })];
  const state = preemptionState({
    agents,
    tasks,
    roles: [roleWith('team', { limits: { cpus: 12 } })],
  });
  const group = waitingGroup({ cpus: 9 }, { role: rolePath('team') });
  expect(decidePreemption(state, group, { tasks: 1 }).plans).toEqual([]);
  expect(state.forecast.visits).toBeLessThan(500);
});

test('tasks that have free room share one screening, and no running task is read for them', () => {
  const agents = Array.from({ length: 100 }, (_, at) => agentWith(`free-${at}`, { cpus: 1 }));
  const state = preemptionState({ agents: [LARGE, ...agents], tasks: TASKS });
  expect(decidePreemption(state, waitingGroup({ cpus: 1 }), { tasks: 10 }).plans).toHaveLength(10);
  expect(state.forecast.visits).toBeLessThan(400);
});

describe('among many small tasks that a guarantee needs', () => {
  /** Each agent has 10 CPUs, and 5 tasks of 1 CPU. All of them beyond `spare` are guaranteed. */
  function decide(count: number, spare: number, wanted: Wanted) {
    const agents = Array.from({ length: count }, (_, at) => agentWith(`A${at}`, { cpus: 10 }));
    const tasks = Array.from({ length: 5 * count }, (_, at) =>
      runningTask(`task-${at}`, { cpus: 1 }, { agent: `A${at % count}` }),
    );
    const roles = [roleWith('idle', { guarantees: { cpus: 10 * count - spare } })];
    const state = preemptionState({ agents, tasks, roles });
    const damageOf = state.order.damageOf.bind(state.order);
    let judged = 0;
    state.order.damageOf = (victims, ...rest) => {
      if ((judged += victims.length) > 1_000_000) throw new Error('judged too many victims');
      return damageOf(victims, ...rest);
    };
    return decidePreemption(state, waitingGroup({ cpus: 1 }), wanted);
  }

  test.each([
    ['a task', 300, { tasks: 1 }],
    ['a gang', 300, { tasks: 2, whole: { members: [] } }],
  ])('a futile search for %s on %i agents judges few victims', (_name, count, wanted) => {
    expect(decide(count, 0, wanted).plans).toEqual([]);
  });

  test('a task that needs very many victims still gets them', () => {
    expect(decide(40, 81, { tasks: 1 }).plans[0]?.victims).toHaveLength(120);
  });
});
