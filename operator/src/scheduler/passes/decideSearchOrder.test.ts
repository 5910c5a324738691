import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { rankOfWaiting } from '../../sharing/rank.ts';
import { queuesOf } from '../queuesOf.ts';
import {
  type Contender,
  decideSearchOrder,
  gangSignatureOf,
  headsFirst,
  sortPeers,
  withEssentials,
} from './decideSearchOrder.ts';

function contender(job: string, more: Partial<TaskGroup> = {}): Contender {
  const group: TaskGroup = {
    jobKey: job,
    jobUid: job,
    role: rolePath('web'),
    tier: 'production',
    priority: 0,
    resources: { cpus: 1_000 },
    revocable: {},
    constraints: [],
    ...more,
  };
  const task = { group, instance: 0, generation: 0, podName: job, sinceMs: 0 };
  return { tasks: [task], queues: queuesOf(group) };
}

/** Returns the jobs that each pass evaluates. */
function passes(contenders: readonly Contender[], count: number, budget: number): string[][] {
  const lastSearches = new Map<string, number>();
  return Array.from({ length: count }, (_item, pass) => {
    const judged = decideSearchOrder(contenders, lastSearches).slice(0, budget);
    for (const { queues } of judged) for (const queue of queues) lastSearches.set(queue, pass + 1);
    return judged.map(({ tasks }) => tasks[0].group.jobKey);
  });
}

const backlog = (make: (job: string, at: number) => Contender): Contender[] =>
  Array.from({ length: 500 }, (_item, at) => make(`stuck-${at}`, at));
const vip = contender('vip', { tier: 'preemptible' });

test.each<[string, Contender[]]>([
  ['of a higher tier', backlog((job) => contender(job, { role: rolePath(job) }))],
  [
    'of another role',
    backlog((job, at) =>
      contender(job, { tier: 'preemptible', role: rolePath('a'), priority: at }),
    ),
  ],
  [
    'of its role with equal requirements',
    backlog((job) => contender(job, { tier: 'preemptible', priority: 9 })),
  ],
])(
  'a job is evaluated in every pass, even when there are 500 more urgent jobs %s',
  (_which, stuck) => {
    for (const judged of passes([...stuck, vip], 4, 2)) expect(judged).toContain('vip');
  },
);

test('every job is evaluated once before any job is evaluated a second time', () => {
  const stuck = backlog((job, at) => contender(job, { resources: { cpus: at } }));
  expect(new Set(passes(stuck, 10, 50).flat()).size).toBe(500);
});

test('jobs that were last evaluated in the same pass are evaluated in order of urgency', () => {
  const jobs = [contender('low'), contender('high', { role: rolePath('db'), priority: 1 })];
  expect(passes(jobs, 2, 5)).toEqual([
    ['high', 'low'],
    ['high', 'low'],
  ]);
});

const namesOf = (order: readonly Contender[]) =>
  order.map(({ tasks }) => tasks[0].group.jobKey).join(' ');
const successor = (job: string, more: Partial<TaskGroup> = {}) => ({
  ...contender(job, more),
  isSuccessor: true,
});

function withTasks(count: number, { tasks: [first], ...rest }: Contender): Contender {
  return { ...rest, tasks: [first, ...Array.from({ length: count - 1 }, () => first)] };
}

test('successors go before more urgent groups, and keep their order', () => {
  const all = [contender('a', { priority: 9 }), successor('b'), successor('c', { priority: 1 })];
  expect(namesOf(decideSearchOrder(all, new Map()))).toBe('c b a');
  expect(decideSearchOrder([], new Map())).toEqual([]);
});

test('peers change places only with each other: successors first, then essential tasks', () => {
  const essential = (each: Contender) => ({ ...each, rank: rankOfWaiting(each.tasks[0].group, 1) });
  const order = [
    contender('a'),
    contender('other', { priority: 1 }),
    essential(contender('b')),
    successor('c'),
    essential(successor('d')),
    contender('e'),
  ];
  expect(namesOf(sortPeers(order, undefined))).toBe('c other d b a e');
});

// biome-ignore format: a table
test.each<{ when: string; service?: Contender; rival?: Partial<TaskGroup>; lacked?: number; asks: number; isEssential: boolean }>([
  { when: 'a peer competes', asks: 2, isEssential: true },
  { when: 'it lacks no essential task', lacked: 0, asks: 4, isEssential: false },
  { when: 'the other has another priority', rival: { priority: 1 }, asks: 4, isEssential: false },
  { when: 'it is a gang', service: contender('s', { gang: { minCount: 4 } }), asks: 4, isEssential: true },
  { when: 'it has a successor', service: successor('s'), asks: 4, isEssential: true },
])('a service with 4 waiting tasks asks for $asks if $when', ({ service = contender('s'), rival, lacked = 2, asks, isEssential }) => {
  const [found] = withEssentials([withTasks(4, service), contender('r', rival)], () => lacked);
  expect([found?.tasks.length, found?.rank !== undefined]).toEqual([asks, isEssential]);
});

test('the members of a backlog take its places in the order of their urgency', () => {
  const queue = {};
  const order = ['q3', 'b', 'q1', 'a', 'q2'].map((job) => contender(job));
  expect(namesOf(headsFirst(order, (key) => (key.startsWith('q') ? queue : undefined)))).toBe(
    'q1 b q2 a q3',
  );
});

test('the summary of a gang changes with the number and the needs of its members', () => {
  const gang = (count: number, cpus: number) =>
    withTasks(count, contender('g', { gang: { minCount: 2 }, resources: { cpus } }));
  expect(new Set([gang(2, 1), gang(2, 1), gang(3, 1), gang(2, 2)].map(gangSignatureOf)).size).toBe(
    3,
  );
  expect(gangSignatureOf(contender('a'))).toBeUndefined();
});
