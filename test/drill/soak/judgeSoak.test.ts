import { expect, test } from '@jest/globals';
import { outageOf } from './faultPlan.ts';
import { judgeMemory } from './judgeMemory.ts';
import { judgeSoak, violationsOf } from './judgeSoak.ts';
import { type Fact, type Fault, historyOf, type Order, type PodFacts } from './observation.ts';

/** Facts are a second apart. A number lets that many more seconds pass. */
type Story = readonly (Fact | number)[];

function play(story: Story) {
  let atMs = 0;
  return historyOf(
    story.flatMap((step) => {
      atMs += (typeof step === 'number' ? step : 1) * 1000;
      return typeof step === 'number' ? [] : [{ ...step, atMs }];
    }),
  );
}

const pod = (job: string, id: number, facts: Partial<PodFacts> = {}) =>
  ({
    kind: 'pod',
    pod: {
      uid: `${job}.${id}`,
      name: `${job}.${id}`,
      job,
      instance: String(id),
      role: 'shop',
      node: 'spared',
      version: 0,
      heldMillis: 0,
      phase: 'Running',
      isDeleted: false,
      isEvicted: false,
      restarts: 0,
      hasStartError: false,
      ...facts,
    },
  }) as const;
const gone = (job: string, id: number): Fact => ({ ...pod(job, id), kind: 'gone' });
const order = (job: string, rest: Partial<Order> = {}): Fact => ({
  kind: 'order',
  order: { job, role: 'shop', count: 1, cpuMillis: 100, ...rest },
});

const DONE = { phase: 'Succeeded' };
const LATER: Story = [400, { kind: 'end' }];
const WEB = [order('web', { version: 0 }), pod('web', 0)];
const filler = (id: number, isEvicted = false) =>
  pod('filler', id, { role: 'lab', heldMillis: 200, isEvicted });
const LAB = [
  order('filler', { count: 3, cpuMillis: 200, version: 0 }),
  filler(0),
  filler(1),
  filler(2),
];
const NEEDED = [...LAB, order('urgent-0', { cpuMillis: 200 }), filler(0, true)];
const gangBeside = (heldMillis: number): Story => [
  order('gang-b', { role: 'research', count: 3 }),
  pod('gang-a', 0, { role: 'research', heldMillis }),
  pod('gang-b', 0, { role: 'research', heldMillis: 100 }),
];
const run = (job: string, id = 0) => pod(job, id, { ...DONE, role: 'cron' });
const killed = (fault: Fault): Fact => ({ kind: 'killed', fault, node: 'hit' });
const outage = (fault: Fault, seconds: number): Story => [
  killed(fault),
  seconds,
  { kind: 'restarted', fault },
];
const exit = (outcome: string, program = 'operator'): Fact => ({ kind: 'exit', program, outcome });
const LOST_LEASE = exit('code 3');
const HIT = { node: 'hit' };
const threeWebs = (facts: Partial<PodFacts> = {}): Story => [
  order('web', { count: 3, version: 0 }),
  ...[0, 1, 2].map((id) => pod('web', id, facts)),
];
const successor = (id: number) => pod('web', id + 3, { instance: String(id) });
const GANG = order('gang-a', { role: 'research', count: 3 });
const member = (id: number, facts: Partial<PodFacts> = {}) =>
  pod('gang-a', id, { role: 'research', ...facts });
const PENDING = { phase: 'Pending' };
/** All members are created together. The last one starts after the pause. */
const gangWithPause = (pause: Story, node: string): Story => [
  GANG,
  member(0, PENDING),
  member(1, PENDING),
  member(2, { ...PENDING, node }),
  member(0),
  member(1),
  ...pause,
  member(2, { node }),
];
const urgentAfter = (...pause: Story): Story => [
  order('urgent-0', { role: 'lab' }),
  ...pause,
  pod('urgent-0', 0, { role: 'lab' }),
  pod('urgent-0', 0, { role: 'lab', ...DONE }),
];
/** An update whose first new Pod fails to start. The next update comes 90 s later. */
const rolledBackAfter = (fault: Fault): Story => [
  ...WEB,
  order('web', { version: 1 }),
  gone('web', 0),
  pod('web', 1, { ...HIT, ...PENDING, version: 1 }),
  ...outage(fault, 0),
  pod('web', 1, { ...HIT, phase: 'Failed', hasStartError: true, version: 1 }),
  pod('web', 2),
  90,
  order('web', { version: 3 }),
  pod('web', 2, { version: 3 }),
];
const failedStart = (fault: Fault, hasStartError: boolean): Story => [
  order('a'),
  pod('a', 0, { ...HIT, phase: 'Pending' }),
  killed(fault),
  pod('a', 0, { phase: 'Failed', hasStartError }),
  pod('a', 1),
];
/** A filler is evicted after the urgent job's first Pod has failed to start. */
const victimAfterFailedStart = (fault: Fault, ...retry: Story): Story => [
  ...NEEDED.slice(0, -1),
  pod('urgent-0', 0, { ...HIT, ...PENDING }),
  killed(fault),
  pod('urgent-0', 0, { ...HIT, phase: 'Failed', hasStartError: true }),
  ...retry,
  10,
  filler(0, true),
];

test.each<{ name: string; judge: string; right: Story; wrong: Story }>([
  {
    name: 'a successor beside a terminating Pod',
    judge: 'two Pods',
    right: [pod('web', 0, DONE), pod('web', 1, { instance: '0' })],
    wrong: [pod('web', 0, { isDeleted: true }), pod('web', 1, { instance: '0' })],
  },
  {
    name: 'a finished task that runs again',
    judge: 'repeated task',
    right: [order('a'), pod('a', 0), pod('a', 0, DONE)],
    wrong: [order('a'), pod('a', 0, DONE), pod('a', 1)],
  },
  {
    name: 'a second Pod, unless the first did not start',
    judge: 'repeated task',
    right: failedStart('kubelet', true),
    wrong: failedStart('kubelet', false),
  },
  {
    name: 'a failed start, unless a kubelet was killed',
    judge: 'repeated task',
    right: failedStart('kubelet', true),
    wrong: failedStart('operator', true),
  },
  {
    name: 'a Pod that vanished during an outage',
    judge: 'without a cause',
    right: [pod('owner', 0), { kind: 'list', pods: [pod('owner', 0).pod] }],
    wrong: [pod('owner', 0), { kind: 'list', pods: [] }],
  },
  {
    name: 'a restarted container',
    judge: 'without a cause',
    right: [pod('resident', 0)],
    wrong: [pod('resident', 0, { restarts: 1 })],
  },
  {
    name: 'a limit that is exceeded for a moment',
    judge: 'limits',
    right: [...LAB, gone('filler', 0), filler(3)],
    wrong: [...LAB, filler(3), gone('filler', 0)],
  },
  { name: 'a part of a gang', judge: 'gangs', right: gangBeside(100), wrong: gangBeside(200) },
  {
    name: 'a victim for a job that fits',
    judge: 'victims',
    right: NEEDED,
    wrong: [...LAB, order('urgent-0'), filler(0, true)],
  },
  {
    name: 'a second victim, unless the first is stuck',
    judge: 'victims',
    right: [...NEEDED, 17, filler(1, true)],
    wrong: [...NEEDED, filler(1, true)],
  },
  {
    name: 'a victim for a job that has run',
    judge: 'victims',
    right: NEEDED,
    wrong: [...NEEDED.slice(0, -1), pod('urgent-0', 0, DONE), filler(0, true)],
  },
  {
    name: 'a victim for a job whose start failed, unless a kubelet was killed',
    judge: 'victims',
    right: victimAfterFailedStart('kubelet'),
    wrong: victimAfterFailedStart('operator'),
  },
  {
    name: 'a victim for a job that has run after an interrupted start',
    judge: 'victims',
    right: victimAfterFailedStart('kubelet'),
    wrong: victimAfterFailedStart('kubelet', pod('urgent-0', 1, DONE)),
  },
  {
    name: 'a victim long after room came free',
    judge: 'victims',
    right: [...NEEDED.slice(0, -1), gone('filler', 2), filler(0, true)],
    wrong: [...NEEDED.slice(0, -1), gone('filler', 2), 5, filler(0, true)],
  },
  {
    name: 'a repeated cron run',
    judge: 'cron',
    right: [run('tick-0')],
    wrong: [run('tick-0'), run('tick-0', 1)],
  },
  {
    name: 'a run before its time',
    judge: 'cron',
    right: [60, run('tick-1')],
    wrong: [run('tick-1')],
  },
  {
    name: 'a run before its parent',
    judge: 'cron',
    right: [run('tick-0'), run('tock-0')],
    wrong: [run('tock-0'), run('tick-0')],
  },
  {
    name: 'a missed cron run',
    judge: 'late',
    right: [{ kind: 'begin' }, 60, run('tick-1'), run('tock-1'), { kind: 'end' }, ...LATER],
    wrong: [{ kind: 'begin' }, 60, run('tick-1'), { kind: 'end' }, ...LATER],
  },
  {
    name: 'a job that lost a task',
    judge: 'late',
    right: [order('a', { count: 2 }), pod('a', 0, DONE), pod('a', 1, DONE), ...LATER],
    wrong: [order('a', { count: 2 }), pod('a', 0, DONE), pod('a', 0, DONE), ...LATER],
  },
  {
    name: 'a stuck update',
    judge: 'late',
    right: [
      ...WEB,
      order('web', { version: 1 }),
      gone('web', 0),
      pod('web', 1, { version: 2 }),
      ...LATER,
    ],
    wrong: [...WEB, order('web', { version: 1 }), pod('web', 0), ...LATER],
  },
  {
    name: 'a slow replacement',
    judge: 'late',
    right: [...WEB, gone('web', 0), 40, pod('web', 1)],
    wrong: [...WEB, gone('web', 0), 200, pod('web', 1)],
  },
  {
    name: 'a service without any Pod for 280 s',
    judge: 'instances down|late',
    right: [...threeWebs(), ...[0, 1, 2].flatMap((id) => [gone('web', id), successor(id)])],
    wrong: [
      ...threeWebs(),
      ...[0, 1, 2].map((id) => gone('web', id)),
      280,
      ...[0, 1, 2].map(successor),
    ],
  },
  {
    name: 'two stopped instances, unless their kubelet is down',
    judge: 'instances down',
    right: [...threeWebs(HIT), killed('kubelet'), gone('web', 0), gone('web', 1)],
    wrong: [...threeWebs(), killed('kubelet'), gone('web', 0), gone('web', 1)],
  },
  {
    name: 'two instances that stop while the operator is down',
    judge: 'instances down',
    right: [...threeWebs(HIT), killed('operator'), gone('web', 0)],
    wrong: [...threeWebs(HIT), killed('operator'), gone('web', 0), gone('web', 1)],
  },
  {
    name: 'a gang that runs one member at a time, 90 s apart',
    judge: 'late',
    right: [GANG, member(0), member(1), member(2)],
    wrong: [GANG, ...[0, 1, 2].flatMap((id) => [member(id), member(id, DONE), id < 2 ? 90 : 0])],
  },
  {
    name: 'a gang whose Pods are created apart, unless the operator is down',
    judge: 'late',
    right: [GANG, member(0), ...outage('operator', 0), 15, member(1), member(2)],
    wrong: [GANG, member(0), 15, member(1), member(2)],
  },
  {
    name: 'a late member of a gang, unless its own kubelet is down',
    judge: 'late',
    right: gangWithPause(outage('kubelet', 60), 'hit'),
    wrong: gangWithPause(outage('kubelet', 60), 'spared'),
  },
  {
    name: 'an urgent task that starts after 285 s without an outage',
    judge: 'late',
    right: urgentAfter(20),
    wrong: urgentAfter(285),
  },
  {
    name: 'a wait that outlasts the outage and its recovery',
    judge: 'late',
    right: urgentAfter(...outage('operator', 10), 40),
    wrong: urgentAfter(...outage('operator', 10), 60),
  },
  {
    name: 'a wait long after an outage',
    judge: 'late',
    right: [...outage('apiServer', 20), ...urgentAfter(50)],
    wrong: [...outage('apiServer', 20), 60, ...urgentAfter(50)],
  },
  {
    name: 'a start that is later than the back-off of its kubelet allows',
    judge: 'late',
    right: [...outage('apiServer', 20), 30, ...gangWithPause([25], 'spared')],
    wrong: [...outage('apiServer', 20), 60, ...gangWithPause([25], 'spared')],
  },
  {
    name: 'a late start of a Pod that its kubelet had seen',
    judge: 'late',
    right: [...outage('apiServer', 20), 30, ...gangWithPause([25, member(2, PENDING)], 'spared')],
    wrong: [...outage('apiServer', 20), 30, ...gangWithPause([member(2, PENDING), 25], 'spared')],
  },
  {
    name: 'a wait that two simultaneous outages excuse only once',
    judge: 'late',
    right: urgentAfter(
      killed('operator'),
      ...outage('apiServer', 40),
      { kind: 'restarted', fault: 'operator' },
      50,
    ),
    wrong: urgentAfter(
      killed('operator'),
      ...outage('apiServer', 40),
      { kind: 'restarted', fault: 'operator' },
      70,
    ),
  },
  {
    name: 'a wait for a silent node while the other node has room',
    judge: 'late',
    right: [pod('owner', 0, { heldMillis: 2000 }), ...urgentAfter(...outage('agent', 40))],
    wrong: [pod('owner', 0, { heldMillis: 1400 }), ...urgentAfter(...outage('agent', 40))],
  },
  {
    name: 'an update that is rolled back, unless a killed kubelet failed it',
    judge: 'late',
    right: rolledBackAfter('kubelet'),
    wrong: rolledBackAfter('agent'),
  },
  {
    name: 'a crash while the API server is away',
    judge: 'crashed',
    right: [killed('apiServer'), 10, LOST_LEASE],
    wrong: [killed('apiServer'), 10, exit('code 1')],
  },
  {
    name: 'a lease that is lost long after an outage',
    judge: 'crashed',
    right: [...outage('apiServer', 0), 10, LOST_LEASE],
    wrong: [...outage('apiServer', 0), 60, LOST_LEASE],
  },
  {
    name: 'a lease that is given up before its deadline',
    judge: 'crashed',
    right: [killed('apiServer'), 8, LOST_LEASE],
    wrong: [killed('apiServer'), LOST_LEASE],
  },
  {
    name: 'a second lost lease in one outage',
    judge: 'crashed',
    right: [killed('apiServer'), 10, LOST_LEASE],
    wrong: [killed('apiServer'), 10, LOST_LEASE, 5, LOST_LEASE],
  },
  {
    name: 'an agent that dies with the API server',
    judge: 'crashed',
    right: [],
    wrong: [killed('apiServer'), 10, exit('code 3', 'agent-1')],
  },
])('the soak finds $name', ({ judge, right, wrong }) => {
  const objections = (story: Story) =>
    violationsOf(play(story)).flatMap(({ what, found }) => (found.length > 0 ? [what] : []));
  expect(objections(right)).toEqual([]);
  expect(objections(wrong)).toEqual(judge.split('|').map((part) => expect.stringContaining(part)));
});

test('a soak in which nothing ran fails', () => {
  const findings = judgeSoak(play([{ kind: 'begin' }, order('a'), 3_600, { kind: 'end' }]));
  expect(findings.filter(({ isRight }) => !isRight).map(({ what }) => what)).toEqual(
    expect.arrayContaining([
      'victims of preemption',
      'work that was lost',
      'longest time from due to done',
      'memory of operator',
    ]),
  );
});

test.each<[string, boolean, number, (minute: number) => number]>([
  ['a warm-up', true, 60, (minute) => Math.min(100, 50 + minute * 10)],
  ['one peak', true, 60, (minute) => (minute === 59 ? 200 : 100)],
  ['a leak', false, 60, (minute) => 100 + minute / 2],
  ['a leak and a restart', false, 40, (minute) => 100 + (minute % 40)],
  ['a slow leak of 1.4 GB a day', false, 42, (minute) => 250 + (minute * 1400) / 1440],
  ['the same leak under a sawtooth', false, 42, (minute) => 250 + minute + (minute % 4) * 3],
  ['a sawtooth and a drift of 3 MB', true, 42, (minute) => 250 + minute / 14 + (minute % 4) * 3],
  ['a level above the limit', false, 60, () => 1100],
  ['only short lives', false, 10, () => 100],
])('memory with %s counts as flat: %s', (_, isFlat, lifeMinutes, megabytes) => {
  const log = Array.from({ length: 60 }, (__, minute) => ({
    kind: 'memory' as const,
    program: 'operator',
    atMs: minute * 60_000,
    pid: Math.floor(minute / lifeMinutes),
    rssBytes: megabytes(minute) * 1e6,
  }));
  expect(judgeMemory(log, 'operator').isRight).toBe(isFlat);
});

test.each([
  { name: 'compiled code of 0.6 MB a minute', code: 0.6, data: 0, isFlat: true },
  { name: 'data at the same rate', code: 0, data: 0.6, isFlat: false },
  { name: 'both', code: 0.6, data: 0.6, isFlat: false },
  { name: 'compiled code that adds over a tenth', code: 4, data: 0, isFlat: false },
])('growth by $name counts as flat: $isFlat', ({ code, data, isFlat }) => {
  const log = Array.from({ length: 80 }, (_, index) => index / 4).map((minute) => ({
    kind: 'memory' as const,
    program: 'operator',
    atMs: minute * 60_000,
    pid: 1,
    rssBytes: (280 + minute * (code + data)) * 1e6,
    codeBytes: (20 + minute * code) * 1e6,
  }));
  expect(judgeMemory(log, 'operator').isRight).toBe(isFlat);
});

test.each([
  ['operator', true],
  ['actuator-1', false],
])('a growth of 4 MB an hour from 56 MB is within the limit of %s: %s', (program, isFlat) => {
  const log = Array.from({ length: 60 }, (_, minute) => ({
    kind: 'memory' as const,
    program,
    atMs: minute * 60_000,
    pid: 1,
    rssBytes: (56 + minute / 15) * 1e6,
  }));
  expect(judgeMemory(log, program).isRight).toBe(isFlat);
});

test('the shortest soak has every fault, and an hour spares one leader for 55 steps', () => {
  const faults = (steps: number) =>
    Array.from({ length: steps }, (_, step) => outageOf(step, steps)?.fault);
  expect(new Set(faults(5))).toEqual(new Set(['operator', 'apiServer', 'agent', 'kubelet']));
  expect(new Set(faults(80).slice(20, 75))).toEqual(new Set(['agent', 'kubelet', undefined]));
});
