import { describe, expect, test } from '@jest/globals';
import { type DrainInput, type DrainTask, decideDrain } from './decideDrain.ts';

const task = (key: string, more: Partial<DrainTask> = {}): DrainTask => ({
  key,
  jobKey: 'ServiceJob/apps/shop',
  ready: true,
  deleting: false,
  ...more,
});

const decide = (given: Partial<DrainInput> & { readonly stoppable?: number }) =>
  decideDrain({
    agents: [],
    concurrency: 1,
    honoursJobs: true,
    disruptionsAllowed:
      given.stoppable === undefined
        ? new Map()
        : new Map([['ServiceJob/apps/shop', given.stoppable]]),
    ...given,
  });
const moved = (given: Parameters<typeof decide>[0]): readonly string[] =>
  decide(given).flatMap((step) => step.move);

describe('agents', () => {
  test('are drained a few at a time, in order, and empty agents do not count towards the limit', () => {
    const agents = [
      { name: 'a', tasks: [] },
      { name: 'b', tasks: [task('b1')] },
      { name: 'c', tasks: [task('c1')] },
    ];
    expect(decide({ agents }).map(({ name, state }) => `${name} ${state}`)).toEqual([
      'a Drained',
      'b Draining',
      'c Frozen',
    ]);
    expect(moved({ agents, concurrency: 2 })).toEqual(['b1', 'c1']);
  });
});

describe('tasks', () => {
  const three = [{ name: 'a', tasks: [task('a1'), task('a2'), task('a3')] }];
  test('evicts all tasks of a job without minAvailable', () => {
    expect(moved({ agents: three })).toEqual(['a1', 'a2', 'a3']);
  });
  test("evicts only as many tasks as a job's minAvailable allows", () => {
    expect(moved({ agents: three, stoppable: 2 })).toEqual(['a1', 'a2']);
    expect(decide({ agents: three, stoppable: 0 })).toMatchObject([
      { state: 'Draining', move: [], waitsFor: ['ServiceJob/apps/shop'], tasksLeft: 3 },
    ]);
  });
  test("shares a job's allowed disruptions across all agents", () => {
    const agents = ['a', 'b'].map((name) => ({ name, tasks: [task(`${name}1`)] }));
    expect(moved({ agents, concurrency: 2, stoppable: 1 })).toEqual(['a1']);
  });
  test('evicts no task of a job that is below minAvailable', () => {
    expect(moved({ agents: three, stoppable: -1 })).toEqual([]);
  });
  test('evicts all tasks once the deadline has passed', () => {
    expect(moved({ agents: three, stoppable: 0, honoursJobs: false })).toHaveLength(3);
  });
  test('evicts unready tasks without using up allowed disruptions, and skips Pods already being deleted', () => {
    const tasks = [
      task('new', { ready: false }),
      task('unready', { ready: false }),
      task('going', { ready: false, deleting: true }),
      task('serving'),
    ];
    expect(moved({ agents: [{ name: 'a', tasks }], stoppable: 0 })).toEqual(['new', 'unready']);
  });
  test('always evicts tasks of external frameworks', () => {
    const tasks = [task('f1', { jobKey: undefined })];
    expect(moved({ agents: [{ name: 'a', tasks }], stoppable: 0 })).toEqual(['f1']);
  });
});
