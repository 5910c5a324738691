import { expect, test } from '@jest/globals';
import { ABOVE_LIMIT, GUEST_SETTING } from '../../../../common/model/guest.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { QUEUE_LABEL } from '../../../../common/model/queues.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import {
  avoidsGate,
  boundMsOf,
  hasGrown,
  isBoundWhileWaiting,
  isHeldToLimits,
  isRelabelled,
} from './unchecked.ts';

const admitted = (shape: GuestShape = {}) => guestPod('a', 'ready', shape);
const unadmitted = (shape: GuestShape = {}) =>
  admitted({ ...shape, guest: { admittedAtMs: undefined, ...shape.guest } });
const task = (annotations = {}): Pod => ({
  metadata: { name: 'a', annotations },
  spec: { containers: [] },
});

// biome-ignore format: a table
test.each([
  { pod: "Mezzo's own task", object: task(), admits: false, isHeld: true },
  { pod: 'an executor', object: task({ [ANNOTATION.executorInfo]: '{}' }), admits: true, isHeld: false },
  { pod: 'an admitted Pod', object: admitted(), admits: false, isHeld: true },
  { pod: 'a Pod of an admitted namespace', object: unadmitted(), admits: true, isHeld: true },
  { pod: 'a counted Pod', object: unadmitted(), admits: false, isHeld: false },
  { pod: 'a Pod with an exemption', object: admitted({ annotations: { [ABOVE_LIMIT]: 'true' } }), admits: true, isHeld: false },
  { pod: 'a network plugin', object: admitted({ owner: 'DaemonSet/cni', spec: { hostNetwork: true } }), admits: true, isHeld: false },
])('$pod is held to limits: $isHeld', ({ object, admits, isHeld }) => {
  expect(isHeldToLimits(object, admits)).toBe(isHeld);
});

test('only an unadmitted Pod that was created with its node avoids the gate', () => {
  const guest = { hasOwnNode: true };
  const pods = [
    unadmitted({ guest }),
    unadmitted(),
    admitted({ guest }),
    guestPod('a', 'gated', { guest }),
    task(),
  ];
  expect(pods.map(avoidsGate)).toEqual([true, false, false, false, false]);
});

test('a Pod was bound when it was scheduled, or else when it was created', () => {
  const conditions = ['Ready', 'PodScheduled'].map((type, at) => ({
    type,
    status: 'True' as const,
    lastTransitionTime: isoTime(9000 - at * 1000),
  }));
  expect(
    [admitted({ status: { conditions } }), admitted({ createdMs: 2000 })].map(boundMsOf),
  ).toEqual([8000, 2000]);
});

const WAITING = guestPod('a', 'unschedulable', { guest: { isWaiting: true } });
const FIXED = { isEvictable: false };

// biome-ignore format: a table
test.each([
  { when: 'it waited without a gate', before: WAITING, after: admitted(), is: true },
  { when: 'it was released without a node', before: guestPod('a', 'admitted', { admittedAs: { unplaced: true } }), after: admitted(), is: true },
  { when: 'it was bound before', before: admitted({ admittedAs: { unplaced: true } }), after: admitted(), is: false },
  { when: 'it was released with a node', before: guestPod('a', 'admitted', { admittedAs: {} }), after: admitted(), is: false },
  { when: 'it had a gate', before: guestPod('a', 'gated'), after: admitted(), is: false },
  { when: 'another client removed its gate', before: WAITING, after: admitted({ guest: { isUngated: true } }), is: false },
  { when: 'nothing would replace it', before: WAITING, after: admitted({ guest: FIXED }), is: false },
  { when: 'it is a protected database', before: WAITING, after: admitted({ guest: { ...FIXED, isProtected: true } }), is: true },
  { when: 'it is critical', before: WAITING, after: admitted({ guest: FIXED, spec: { priorityClassName: 'system-x' } }), is: true },
])('a Pod was bound while it waited if $when: $is', ({ before, after, is }) => {
  expect(isBoundWhileWaiting(before, after)).toBe(is);
});

test('a Pod has grown only if it requests more', () => {
  expect([1, 2, 3].map((cpus) => hasGrown(admitted({ cpus: 2 }), admitted({ cpus })))).toEqual([
    false,
    false,
    true,
  ]);
});

const MOVED = { guest: { role: rolePath('other') } };
const NAMED = { labels: { [GUEST_SETTING.role]: 'other' } };

// biome-ignore format: a table
test.each([
  { when: 'it names another role', after: unadmitted({ ...MOVED, ...NAMED }), is: true },
  { when: 'it names another tier', after: unadmitted({ guest: { tier: 'production' }, labels: { [GUEST_SETTING.tier]: 'production' } }), is: true },
  { when: 'it names another queue', after: unadmitted({ ...MOVED, labels: { [QUEUE_LABEL]: 'q' } }), is: true },
  { when: 'it has another owner', after: unadmitted({ ...MOVED, owner: '' }), is: true },
  { when: 'its namespace has another role', after: unadmitted(MOVED), is: false },
  { when: 'its role stays', after: unadmitted(NAMED), is: false },
  { when: 'it is admitted', after: admitted({ ...MOVED, ...NAMED }), is: false },
])('a Pod is relabelled if $when: $is', ({ after, is }) => {
  expect(isRelabelled(unadmitted(), after)).toBe(is);
});
