import { expect, test } from '@jest/globals';
import {
  ADMITTED_LABEL,
  GUEST_SETTING,
  NAMESPACE_PROTECT_STATEFUL,
  type OwnerReading,
} from '../../../../common/model/guest.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { asAdmittedGuest, givesWay, needsOf } from './needs.ts';

const gated = (shape: GuestShape = {}) => guestPod('a', 'gated', shape);
const running = (image: string, priority: number) => ({
  spec: { priority, containers: [{ name: 'a', image }] },
});
const PRODUCTION = { tier: 'production' } as const;
const NAMED = {
  labels: { [GUEST_SETTING.tier]: 'production' },
  guest: { ...PRODUCTION, isTierNamed: true },
} as const;
const database = (shape: GuestShape = {}) => ({
  ...gated(shape),
  protectedBy: NAMESPACE_PROTECT_STATEFUL,
});

// biome-ignore format: a table
test.each([
  { pod: 'a replica', object: gated(), has: { jobKey: 'PodSet/apps/set', spread: true, controller: 'uid-web-new', service: expect.any(String), placement: expect.objectContaining({ countsLostPods: true }), isRankedByDefault: undefined, onlyReclaims: undefined, neverPreempts: undefined, parent: undefined } },
  { pod: "a Job's Pod", object: gated({ owner: 'Job/a' }), has: { spread: false, service: undefined } },
  { pod: "a Pod's child", object: gated({ owner: 'Pod/driver' }), has: { parent: 'apps/driver' } },
  { pod: 'a bare Pod', object: gated({ owner: '', guest: PRODUCTION }), has: { isRankedByDefault: true, onlyReclaims: true } },
  { pod: 'a bare Pod that names its tier', object: gated({ owner: '', ...NAMED }), has: { isRankedByDefault: undefined, onlyReclaims: undefined } },
  { pod: 'a production database', object: database({ guest: PRODUCTION }), has: { isRankedByDefault: true, onlyReclaims: undefined, protectedBy: NAMESPACE_PROTECT_STATEFUL } },
  { pod: 'a preemptible database', object: database(), has: { isRankedByDefault: true } },
  { pod: 'a database that names its priority', object: database({ guest: { classPriority: 5 } }), has: { isRankedByDefault: undefined } },
  { pod: 'a Pod that never preempts', object: gated({ spec: { preemptionPolicy: 'Never' } }), has: { neverPreempts: expect.stringContaining('preemptionPolicy Never') } },
  { pod: 'a pause Pod', object: gated(running('pause', -1)), has: { neverPreempts: expect.stringContaining('pause Pod') } },
  { pod: 'a bare preemptible Pod', object: gated({ owner: '' }), has: { isRankedByDefault: undefined, onlyReclaims: undefined, controller: undefined } },
  { pod: 'a replica of production', object: gated({ guest: PRODUCTION }), has: { isRankedByDefault: true, onlyReclaims: undefined } },
  { pod: 'a database that was released with a priority', object: { ...guestPod('a', 'admitted', { admittedAs: { priority: 5 } }), protectedBy: NAMESPACE_PROTECT_STATEFUL }, has: { isRankedByDefault: undefined } },
  { pod: 'a replica with a budget and a named tier', object: { ...gated(NAMED), budget: { name: 'pdb', desiredHealthy: 1 } }, has: { isTierNamed: true, budget: { name: 'pdb', desiredHealthy: 1 } } },
  { pod: "a Job's Pod with a budget", object: { ...gated({ owner: 'Job/a' }), budget: { name: 'pdb', desiredHealthy: 1 } }, has: { budget: undefined } },
])('the task group of $pod', ({ object, has }) => {
  // The copy avoids the cache of `needsOf`.
  const { group } = needsOf({ ...object });
  expect(Object.fromEntries(Object.keys(has).map((key) => [key, Reflect.get(group, key)]))).toEqual(has);
});

// biome-ignore format: a table
test.each<[string, boolean, GuestShape, GuestShape]>([
  ['labels', true, {}, { labels: { index: '1' } }],
  ['labels, without a controller', false, { owner: '' }, { owner: '', labels: { index: '1' } }],
  ['size', false, {}, { cpus: 2 }],
  ['pools', false, {}, { guest: { pools: ['spot'] } }],
  ['node selector', false, {}, { spec: { nodeSelector: { a: 'b' } } }],
  ['claims', false, { spec: { volumes: [{ name: 'v' }] } }, { spec: { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] } }],
])('two Pods that differ in their %s have one shape: %s', (_what, isSame, left, right) => {
  expect(needsOf(gated(left)).shape === needsOf(gated(right)).shape).toBe(isSame);
});

// biome-ignore format: a table
test.each([
  ['registry.k8s.io/pause:3.10', -1, false, true],
  ['pause-amd64@sha256:1', -1, false, true],
  ['pause', 0, false, false],
  ['no-pause', -1, false, false],
  ['pause-team/app', -1, false, false],
  ['app', -1, true, true],
  ['app', 0, true, false],
])('a Pod with the image %s and the priority %d, only counted: %s, gives way: %s', (image, priority, isCounted, does) => {
  expect(givesWay(gated({ ...running(image, priority), guest: isCounted ? { isOnlyCounted: true } : {} }))).toBe(does);
});

test('a release records the terms, and drops what the author said about agents', () => {
  const reading = { of: { kind: 'Job', name: 'a' }, gangSize: 2, source: {} } as OwnerReading;
  const annotations = {
    [ANNOTATION.agent]: 'mine',
    [ANNOTATION.reserved]: '{}',
    [GUEST_SETTING.priority]: '7',
  };
  const pod = guestPod('a', 'unschedulable', {
    annotations,
    guest: { reading, gang: { size: 2 }, isWaiting: true },
  });
  const admitted = asAdmittedGuest(
    pod,
    { instance: 3, group: { ...needsOf(pod).group, devices: { gpus: 1000 } } },
    5000,
  );
  expect(admittedAsOf(admitted)).toEqual({
    uid: 'a',
    role: 'web',
    tier: 'preemptible',
    priority: 7,
    set: 'set',
    instance: 3,
    at: expect.stringContaining('00:00:05'),
    timesOut: true,
    gangSize: 2,
    maxRunSeconds: 0,
  });
  expect(admitted).toMatchObject({
    guest: { instance: 3, isWaiting: false, admittedAtMs: 5000 },
    metadata: {
      labels: { [ADMITTED_LABEL]: 'true' },
      annotations: { [ANNOTATION.resources]: '{"gpus":"1"}' },
    },
  });
  expect(admitted.status).toEqual({ phase: 'Pending' });
  expect(Object.keys(admitted.metadata.annotations ?? {})).toHaveLength(3);
});
