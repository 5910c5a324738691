import { describe, expect, test } from '@jest/globals';
import { scalar } from '../resources.ts';
import type { Offer, TaskStatus } from '../wire.ts';
import { Matcher } from './matcher.ts';
import { TaskBook, type Want } from './taskBook.ts';
import { checkSpec, shapeOf, type TaskSpec } from './taskSpec.ts';

const SPEC = { resources: { cpus: 1 } };
const LENT = { ...scalar('cpus', 1), revocable: {} };
const status = (
  value: string,
  state: TaskStatus['state'],
  more: Partial<TaskStatus> = {},
): TaskStatus => ({ task_id: { value }, state, ...more });

describe('the task book', () => {
  function launched() {
    const book = new TaskBook();
    book.want('a', SPEC);
    const launch = () => book.launch([...book.waiting()][0] as Want);
    return { book, launch, task: launch() };
  }
  const reconciled = (message: string) => ({ reason: 'REASON_RECONCILIATION', message });

  test.each([
    ['TASK_UNREACHABLE', {}, 'alive'],
    ['TASK_GONE', reconciled('Reconciliation: Latest task state'), 'alive'],
    ['TASK_GONE', reconciled('Reconciliation: Task is unknown'), 'notStarted'],
    ['TASK_DROPPED', {}, 'notStarted'],
    ['TASK_GONE', {}, 'ended'],
  ] as const)('%s with %j counts as %s', (state, more, kind) => {
    const { book, task } = launched();
    expect(book.record(status(task.taskId, state, more)).kind).toBe(kind);
    expect([...book.waiting()]).toHaveLength(kind === 'notStarted' ? 1 : 0);
  });

  test('a task that ran and is then unknown has ended, and its repeated updates are ignored', () => {
    const { book, task } = launched();
    book.record(status(task.taskId, 'TASK_RUNNING'));
    expect(book.record(status(task.taskId, 'TASK_UNKNOWN')).kind).toBe('ended');
    book.close(task, 'ended');
    expect(book.record(status(task.taskId, 'TASK_RUNNING')).kind).toBe('ignored');
    book.want('a', { ...SPEC, attempt: 1 });
    expect(book.size).toBe(0);
  });

  test('the end of an earlier attempt leaves the later one wanted', () => {
    const book = new TaskBook();
    book.want('a', { ...SPEC, attempt: 2 });
    expect(book.record(status('a.1', 'TASK_FAILED'))).toMatchObject({
      task: { id: 'a', attempt: 1 },
    });
    expect(book.size).toBe(1);
  });

  test('a task that is discovered after cancel is killed', () => {
    const book = new TaskBook();
    book.cancel('a');
    expect(book.record(status('a.1', 'TASK_RUNNING'))).toMatchObject({
      task: { isCancelled: true },
    });
  });

  test('a dropped task that appears beside its replacement is killed, and ends nothing', () => {
    const { book, task, launch } = launched();
    book.record(status(task.taskId, 'TASK_DROPPED'));
    launch();
    book.record(status(task.taskId, 'TASK_STARTING'));
    expect(book.tasks().map((one) => one.isCancelled)).toEqual([undefined, true]);
    expect([book.record(status(task.taskId, 'TASK_KILLED')).kind, book.size]).toEqual([
      'ignored',
      1,
    ]);
  });
});

describe('the matcher', () => {
  function matching(spec: TaskSpec, count = 1) {
    const time = { nowMs: 0 };
    const faults: unknown[] = [];
    const matcher = new Matcher({
      nowMs: () => time.nowMs,
      onFault: (error) => faults.push(error),
    });
    const wants = Array.from({ length: count }, (_, id) => ({
      id: `${id}`,
      attempt: 1,
      spec,
      shape: shapeOf(spec),
    }));
    const offer = (value: string): Offer => ({
      id: { value },
      framework_id: { value },
      agent_id: { value },
      hostname: value,
      resources: [scalar('cpus', 2), LENT],
    });
    return {
      time,
      faults,
      matcher,
      match: (agent: string) => matcher.match(offer(agent), wants),
      demand: () => matcher.demand(wants),
      requests: () => matcher.requests(wants),
    };
  }

  test('takes and requests revocable resources, names the template, and lists at most 1,000 tasks', () => {
    const { match, requests } = matching(
      { resources: {}, revocable: { cpus: 1 }, template: 'w' },
      1_001,
    );
    expect(match('n1').map((one) => one.resources)).toEqual([[LENT]]);
    expect(requests()).toHaveLength(1_000);
    expect(requests()[0]).toEqual({
      resources: [LENT, { name: 'mezzo.dev/template', type: 'SET', set: { item: ['w'] } }],
    });
  });

  test('requests room only on agents that `where` accepts', () => {
    const { matcher, match, requests } = matching({ ...SPEC, where: ({ id }) => id !== 'n1' }, 3);
    expect([match('n1'), requests()]).toEqual([[], []]);
    expect([match('n2').length, match('n3').length]).toEqual([2, 2]);
    expect(requests().map((one) => one.agent_id?.value)).toEqual(['n2', 'n3', 'n2']);
    matcher.onAgentLost('n2');
    expect(requests().map((one) => one.agent_id?.value)).toEqual(['n3', 'n3', 'n3']);
  });

  test('searches with one entry, and pauses to see the known agents again', () => {
    const { time, match, demand } = matching({ ...SPEC, where: () => false }, 3);
    const at = (nowMs: number) => {
      time.nowMs = nowMs;
      const { requests, excluded } = demand();
      return [requests.length, ...excluded];
    };
    match('n');
    expect([0, 10_000, 600_000, 610_000].map(at)).toEqual([[0], [1, 'n'], [0], [1, 'n']]);
    for (let index = 0; index < 500; index += 1) match(`n${index}`);
    expect(at(620_000)).toEqual([1]);
  });

  test('tries an agent that drops every task 12 times in an hour, and requests no room on it meanwhile', () => {
    const { time, faults, matcher, match, requests } = matching(SPEC, 2);
    for (; time.nowMs < 3_600_000; time.nowMs += 1_000)
      for (const { want } of match('n1'))
        matcher.onStatus(
          want.shape,
          status(want.id, 'TASK_DROPPED', { agent_id: { value: 'n1' } }),
        );
    expect([faults.length, requests(), match('n2').length]).toEqual([12, [], 2]);
  });
});

test.each([
  ['a/b', SPEC, 'without slashes'],
  ['a', { resources: { cpus: 0 } }, 'positive amounts'],
  ['a', { resources: { mem: '64Mi' as never } }, /'mem'.* MB/],
  ['a', { ...SPEC, env: {} }, /no field 'env'.* environment/],
  ['a', { ...SPEC, command: ['make'] as never }, "'command' of type string, not array"],
  ['a', { resources: { cpu: 1 } }, "'cpus' and 'mem'"],
])('refuses the task %s with %j', (id, spec, message) => {
  expect(() => checkSpec(id, spec)).toThrow(message);
});
