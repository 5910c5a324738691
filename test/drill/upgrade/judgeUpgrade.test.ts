import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { LeaseSpec } from '../../../operator/src/runtime/lease.ts';
import { termsOf } from './judgeLeaders.ts';
import { cpuHours, during, whyItWaits } from './judgePods.ts';
import { judgeSteps, judgeUsage, type PlayedStep } from './judgeUpgrade.ts';

const IMAGE = 'mezzo:missing';
const containers = [{ name: 'main', image: IMAGE, resources: { requests: { cpu: '500m' } } }];
const pod = (namespace: string, name: string, spec: object = { nodeName: 'one' }): Pod => ({
  metadata: { namespace, name, uid: name },
  spec: { containers, ...spec },
});
const TASK = pod('default', 'task');
const AT_LIMIT = [pod('limited', 'first'), pod('limited', 'second')];
const GATED = pod('limited', 'arrival-0', { schedulingGates: [{ name: 'gate' }] });

const iso = (seconds: number): string => new Date(seconds * 1000).toISOString();
const renewals = (holderIdentity: string, ...seconds: readonly number[]): readonly LeaseSpec[] =>
  seconds.map((at) => ({ holderIdentity, acquireTime: iso(seconds[0] ?? 0), renewTime: iso(at) }));

/** Two steps of 20 seconds, and the replacement. The first step goes through `states`. */
function wrongIn(
  states: readonly (readonly Pod[])[],
  {
    leases = renewals('a', 0, 10, 20, 30, 40),
    failures = [],
    hadFormerLeader = false,
  }: Partial<PlayedStep> = {},
): readonly string[] {
  const step = (index: number, pods: typeof states = [[...AT_LIMIT, GATED]]): PlayedStep => ({
    name: `step ${index}`,
    period: { fromMs: index * 20_000, toMs: (index + 1) * 20_000 },
    history: pods.map((state, atMs) => ({ atMs, pods: state })),
    failures: index === 0 ? failures : [],
    leases,
    hadFormerLeader,
  });
  return judgeSteps([step(0, states), step(1)], step(2))
    .filter(({ isRight }) => !isRight)
    .map(({ what, seen }) => `${what}: ${seen}`);
}

const OTHERS = [...AT_LIMIT, GATED];

test('operators, due work and waiting Pods may come and go', () => {
  const passing = [
    pod('mezzo-system', 'operator'),
    pod('shop', 'due-1-pod'),
    pod('shop', 'new', {}),
  ];
  expect(
    wrongIn([
      [TASK, ...OTHERS, ...passing],
      [TASK, ...AT_LIMIT],
    ]),
  ).toEqual([]);
});

test.each<[string, readonly Pod[]]>([
  ['disappeared', []],
  ['disappeared', [{ ...TASK, metadata: { ...TASK.metadata, uid: 'another' } }]],
  ['was deleted', [{ ...TASK, metadata: { ...TASK.metadata, deletionTimestamp: 'now' } }]],
  [
    'was evicted',
    [{ ...TASK, status: { conditions: [{ type: 'DisruptionTarget', status: 'True' }] } }],
  ],
  ['ended', [{ ...TASK, status: { phase: 'Failed' } }]],
  ['restarted', [{ ...TASK, status: { containerStatuses: [{ name: 'main', restartCount: 1 }] } }]],
])('a task that %s is reported once', (what, after) => {
  expect(wrongIn([[TASK], after, after].map((pods) => [...pods, ...OTHERS]))).toEqual([
    `tasks that stopped or restarted: 1: task ${what} (step 0)`,
  ]);
});

test.each([
  { phase: 'Pending', hadFormerLeader: true, wrong: [] },
  { phase: 'Pending', hadFormerLeader: false, wrong: ['was refused by its kubelet'] },
  { phase: 'Running', hadFormerLeader: true, wrong: ['ended'] },
] as const)(
  'a refusal of a $phase task is wrong unless it never ran and the last release led ($hadFormerLeader)',
  ({ phase, hadFormerLeader, wrong }) => {
    const states = [{ phase }, { phase: 'Failed', reason: 'OutOfcpu' } as const].map((status) => [
      { ...TASK, status },
      ...OTHERS,
    ]);
    expect(wrongIn(states, { hadFormerLeader })).toEqual(
      wrong.map((what) => `tasks that stopped or restarted: 1: task ${what} (step 0)`),
    );
  },
);

test('a Pod without a gate passes the limit, even for a moment and without a node', () => {
  expect(wrongIn([OTHERS, [...OTHERS, pod('limited', 'arrival-1', {})], OTHERS])).toEqual([
    'most Pods admitted in the limited role: 3',
  ]);
});

test('a step in which no Pod arrives has not tested the gate', () => {
  expect(wrongIn([AT_LIMIT])).toEqual(['steps in which no Pod arrived there: 1: step 0']);
});

test('a failed command is reported with its step', () => {
  expect(wrongIn([OTHERS], { failures: ['helm failed'] })).toEqual([
    'failed commands, and work that did not start: 1: helm failed (step 0)',
  ]);
});

test.each<[string, readonly LeaseSpec[], number]>([
  ['across two steps', [...renewals('a', 0, 12), ...renewals('b', 28, 40)], 16],
  ['that does not end', renewals('a', 0, 10, 20), 20],
  ['because the Lease was never seen', [], 40],
])('a time without a leader %s is too long', (_name, leases, seconds) => {
  expect(wrongIn([OTHERS], { leases })).toEqual([`longest time without a leader: ${seconds} s`]);
});

test('a term ends with its release, or else with its last renewal', () => {
  const released = { acquireTime: iso(0), renewTime: iso(3) };
  const leases = [...renewals('a', 0, 2), released, ...renewals('b', 5, 7), ...renewals('c', 30)];
  expect(termsOf(leases)).toEqual([
    { holder: 'a', fromMs: 0, toMs: 3_000 },
    { holder: 'b', fromMs: 5_000, toMs: 7_000 },
    { holder: 'c', fromMs: 30_000, toMs: 30_000 },
  ]);
});

test('only Pods with a node count as usage, and only within the period', () => {
  const hour = 3_600_000;
  const history = [
    { atMs: 0, pods: [TASK, pod('default', 'pending', {})] },
    { atMs: 2 * hour, pods: [TASK, pod('default', 'pending')] },
    { atMs: 9 * hour, pods: [] },
  ];
  expect(cpuHours(during(history, { fromMs: hour, toMs: 3 * hour }), () => true)).toBe(1.5);
});

test.each<[string, readonly number[], boolean]>([
  ['within 1 %', [0.995, 1.005], true],
  ['that is lost', [1, 0.97], false],
  ['that is counted twice', [1, 2], false],
  ['that is lost in one term and doubled in another', [0, 2], false],
  ['of no term', [], false],
])('usage %s', (_name, charges, isRight) => {
  const terms = charges.map((charged) => ({ charged, held: 1 }));
  expect(judgeUsage('usage', terms).isRight).toBe(isRight);
});

test('a rollout says why it waits only if its own Pod names the image', () => {
  const why = (uid: string, note: string) =>
    whyItWaits([pod('mezzo-system', 'new', {})], [{ regarding: { uid }, note }], IMAGE);
  expect(why('new', `cannot pull ${IMAGE}`)).toBe(`cannot pull ${IMAGE}`);
  expect(why('new', 'Insufficient cpu')).toBeUndefined();
  expect(why('earlier', `cannot pull ${IMAGE}`)).toBeUndefined();
});
