import { expect, test } from '@jest/globals';
import { GUEST_SETTING, type Guest, NO_INSTANCE } from '../../../common/model/guest.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { KUEUE_LABEL, QUEUE_LABEL } from '../../../common/model/queues.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { type GuestShape, guestPod, type Phase } from '../../../test/support/guestPod.ts';
import { GUEST_TENANCY } from '../../../test/support/guestRoles.ts';
import { REVOCABLE_CPU } from '../tasks/taskView.ts';
import { decideGuest, type GuestFacts } from './decideGuest.ts';

interface Case extends GuestShape {
  readonly phase?: Phase;
  /** The Pod's settings, by their short names. */
  readonly says?: Partial<Record<keyof typeof GUEST_SETTING, string>>;
  readonly facts?: Partial<GuestFacts>;
}

/** By default a gated Pod of a Deployment, in an admitted namespace. */
function guestOf({ phase = 'gated', says = {}, facts, ...shape }: Case): Guest | undefined {
  const settings = Object.entries(says).map(([key, value]) => [
    GUEST_SETTING[key as 'role'],
    value,
  ]);
  const { guest: _guest, ...pod } = guestPod('db-2', phase, {
    annotations: Object.fromEntries(settings),
    ...shape,
  });
  return decideGuest(pod, {
    namespaceRole: undefined,
    admits: true,
    tenancy: () => GUEST_TENANCY,
    allowances: { recordOf: () => undefined, coveredIn: () => [], hasPaid: () => false },
    parent: undefined,
    isNodeDown: false,
    hasOwnNode: false,
    ...facts,
  });
}

const fault = (reason: string, text = '') => ({
  fault: expect.objectContaining({ reason, message: expect.stringContaining(text) }),
});
const parentIn = (role: string): Pod =>
  guestPod('driver', 'ready', { guest: { role: role as Guest['role'] } });
const WEB = { kind: 'Deployment', name: 'web' };
const QUEUES = { queues: 'fast=web/api', reading: { of: WEB, isRead: true } };
const CLASSES = {
  priorityClasses: 'none=0,high=70,bad=-1,huge=99999999999',
  reading: { of: WEB, isRead: true },
};
const reads = (base: Partial<GuestFacts>, terms: object) => ({
  ...base,
  reading: { of: WEB, isRead: true, ...terms },
});
const inClass = (name: string) => ({ [KUEUE_LABEL.priorityClass]: name });
const requesting = (requests: Record<string, string>) => ({
  containers: [{ name: 'app', image: 'app', resources: { requests } }],
});
const LENT = requesting({ cpu: '0', [REVOCABLE_CPU]: '500' });
const DATABASE = { owner: 'StatefulSet/db', facts: { protectsStateful: true } };
const COUNTED = { admits: false, namespaceRole: 'web/api' };

/** The Deployment may keep so many Pods of one CPU in the closed role `search`. */
const allowance = (tasks: number, covered: readonly Pod[] = []): Case => {
  const allowances = [{ owner: WEB, tasks, tier: 'preemptible', resources: { cpus: '1' } }];
  const record = { spec: { allowances } } as unknown as PodSetObject;
  return {
    says: { role: 'search' },
    facts: {
      allowances: { recordOf: () => record, coveredIn: () => covered, hasPaid: () => false },
    },
  };
};
const closed = (isCovered: boolean) => ({ closed: { role: 'search', isCovered } });

// biome-ignore format: a table
test.each<Case & { when: string; has: object }>([
  { when: 'it has no settings', has: { role: 'web', tier: 'preemptible', priority: 0, owner: WEB, instance: NO_INSTANCE, isWaiting: true, isEvictable: false, isLost: false, isTierNamed: undefined, isOnlyCounted: undefined, isUngated: undefined, reading: undefined, fault: undefined } },
  { when: 'it names its terms', says: { role: 'web/api', tier: 'production', priority: '7', pools: 'a,b' }, has: { role: 'web/api', tier: 'production', priority: 7, pools: ['a', 'b'], isTierNamed: true, fault: undefined } },
  { when: 'its namespace names the role', facts: { namespaceRole: 'web/api' }, has: { role: 'web/api' } },
  { when: 'its namespace names `*`', facts: { namespaceRole: '*' }, has: { role: '*', fault: undefined } },
  { when: 'it names `*`', says: { role: '*' }, has: { role: 'web', ...fault('NamespaceNotAllowed', 'which has its own roles: web;') } },
  { when: 'its role does not exist', says: { role: 'typo' }, facts: { namespaceRole: 'web/api' }, has: { role: 'web/api', fault: { reason: 'RoleNotFound', unknownRole: 'typo', message: expect.stringContaining('in mezzo.dev/role of the Pod') } } },
  { when: 'its role excludes it', says: { role: 'secret' }, has: { role: 'web', closed: undefined, ...fault('NamespaceNotAllowed') } },
  { when: 'its parent has a role', facts: { parent: parentIn('web/cheap'), namespaceRole: 'web/api' }, has: { role: 'web/cheap' } },
  { when: "its parent's role has closed", facts: { parent: parentIn('search') }, has: { role: 'web', fault: undefined, ...closed(false) } },
  { when: 'it names a queue', labels: { [QUEUE_LABEL]: 'fast' }, facts: QUEUES, has: { role: 'web/api' } },
  { when: 'it names a queue and a role', labels: { [QUEUE_LABEL]: 'fast' }, says: { role: 'web/cheap' }, facts: QUEUES, has: { role: 'web/cheap' } },
  { when: 'its namespace has no queues', labels: { [QUEUE_LABEL]: 'fast' }, has: { role: 'web', fault: undefined } },
  { when: 'its owner names a queue', facts: reads(QUEUES, { queue: 'fast' }), has: { role: 'web/api' } },
  { when: 'its queue is unknown', labels: { [QUEUE_LABEL]: 'slow' }, facts: QUEUES, has: fault('QueueNotFound', 'queue-name of the Pod has no role') },
  { when: "its owner's queue is unknown", facts: reads(QUEUES, { queue: 'slow' }), has: fault('QueueNotFound', 'of Deployment web has no role; correct the label, or add slow=ROLE to the namespace\'s annotation mezzo.dev/queues, which has fast') },
  { when: 'its gang has started in a role', facts: reads(QUEUES, { queue: 'fast', started: { role: 'web/cheap', priority: 0 } }), has: { role: 'web/cheap' } },
  { when: 'that role is gone', facts: reads(QUEUES, { queue: 'fast', started: { role: 'gone', priority: 0 } }), has: { role: 'web/api' } },
  { when: 'its owner is not read yet', facts: { queues: '' }, has: { reading: { of: WEB, isRead: false }, ...fault('Pending', 'has read the labels and spec of Deployment web') } },
  { when: 'its owner cannot be read', facts: reads(QUEUES, { isRead: false, error: 'forbidden' }), has: fault('Pending', 'Deployment web: forbidden') },
  { when: 'its owner may expect children', facts: { hasParents: () => true }, has: { reading: { of: WEB, isRead: false } } },
  { when: 'it has ended before its owner was read', phase: 'succeeded', facts: { queues: '' }, has: { reading: undefined } },
  { when: 'its owner describes gangs', owner: 'Job/a', labels: { 'jobset.sigs.k8s.io/jobset-name': 's' }, facts: { gangsOf: ['JobSet'] }, has: { reading: { of: { kind: 'JobSet', name: 's' }, isRead: false } } },
  { when: 'it has started outside that gang', phase: 'ready', owner: 'Job/a', labels: { 'jobset.sigs.k8s.io/jobset-name': 's' }, facts: { gangsOf: ['JobSet'] }, has: { reading: { of: { kind: 'JobSet', name: 's' } } } },
  { when: 'gangs are off for that kind', owner: 'Job/a', labels: { 'jobset.sigs.k8s.io/jobset-name': 's' }, facts: { gangsOf: ['TFJob'] }, has: { reading: undefined } },
  { when: 'its PodGroup is missing', spec: { schedulingGroup: { podGroupName: 'g' } }, facts: reads({}, { group: { kind: 'missing' } }), has: fault('Pending', 'PodGroup g does not exist') },
  { when: "it has one of Kueue's classes", labels: inClass('high'), facts: CLASSES, has: { priority: 70, classPriority: 70 } },
  { when: 'its owner has one', facts: reads(CLASSES, { priorityClass: 'high' }), has: { priority: 70 } },
  { when: 'it has a class and a priority', labels: inClass('high'), says: { priority: '3' }, facts: CLASSES, has: { priority: 3, classPriority: undefined } },
  { when: 'its class has the value 0', labels: inClass('none'), spec: { priority: 40 }, facts: CLASSES, has: { priority: 40, classPriority: undefined } },
  { when: 'its class is negative', labels: inClass('bad'), facts: CLASSES, has: fault('InvalidSetting', 'is `bad`, which has no value') },
  { when: 'its class is too high', labels: inClass('huge'), facts: CLASSES, has: fault('InvalidSetting', 'is `huge`') },
  { when: 'it runs with such a class', phase: 'ready', labels: inClass('bad'), facts: CLASSES, has: { tier: 'preemptible', fault: undefined } },
  { when: 'its gang has started with a priority', facts: reads(CLASSES, { priorityClass: 'high', started: { role: 'web', priority: 5 } }), has: { priority: 5 } },
  { when: 'it has a PriorityClass', spec: { priority: 40 }, has: { priority: 40 } },
  { when: 'it names the priority 0 as well', spec: { priority: 40 }, says: { priority: '0' }, has: { priority: 0 } },
  { when: 'it has no controller', owner: '', has: { tier: 'production' } },
  { when: 'it is a protected database', ...DATABASE, phase: 'ready', has: { tier: 'production', priority: 0, instance: 2, isEvictable: false, isProtected: true } },
  { when: "the database's role refuses production", ...DATABASE, says: { role: 'web/cheap' }, spec: { priority: 40 }, has: { tier: 'preemptible', priority: 41 } },
  { when: 'its role refuses its tier', says: { role: 'web/cheap', tier: 'production' }, has: fault('TierNotAllowed', 'tier `production` is not allowed in role `web/cheap`; its spec.tiers allows: preemptible; name one of them in the label mezzo.dev/tier') },
  { when: 'its role refuses its default tier', owner: '', says: { role: 'web/cheap' }, has: fault('TierNotAllowed', "the Pod's default tier") },
  { when: 'its role refuses borrowers', spec: LENT, says: { role: 'web/cheap' }, has: fault('TierNotAllowed', 'without a request for idle CPU') },
  { when: 'its namespace names the tier', facts: { namesTier: true, ownsPods: true }, has: { isTierNamed: true, ownsPods: true } },
  { when: 'that tier is not its own', owner: '', facts: { namesTier: true }, has: { isTierNamed: undefined } },
  { when: 'it requests idle CPU', spec: LENT, has: { tier: 'revocable', isTierNamed: true, fault: undefined } },
  { when: 'it is revocable with a CPU request', says: { tier: 'revocable' }, has: fault('RevocableHasRequests', 'agent.enabled') },
  { when: 'it is revocable with a device', says: { tier: 'revocable' }, spec: requesting({ 'nvidia.com/gpu': '1' }), has: fault('RevocableHasDevices') },
  { when: 'it cannot borrow, but runs', phase: 'ready', says: { tier: 'revocable' }, has: { tier: 'preemptible', fault: undefined } },
  { when: 'it is a revocable gang', spec: LENT, says: { gangSize: '2' }, has: fault('InvalidSetting', 'a gang cannot have tier revocable') },
  { when: 'it is a gang without a controller or a name', owner: '', says: { gangSize: '2' }, has: fault('InvalidSetting', 'must name its gang') },
  { when: 'it is a named gang without a controller', owner: '', says: { gangSize: '2', gang: 'g' }, has: { gang: { size: 2 }, set: expect.stringMatching(/^gang-g-\w{8}$/), fault: undefined } },
  { when: 'its gang has another scheduler', says: { gangSize: '2' }, spec: { schedulerName: 'volcano' }, has: { gang: undefined } },
  { when: 'it runs with an invalid setting', phase: 'ready', says: { priority: 'high' }, spec: { priority: 40 }, has: { tier: 'production', priority: 0, isEvictable: false, ...fault('InvalidSetting') } },
  { when: 'it runs without an admission', phase: 'ready', has: { tier: 'preemptible', isEvictable: true, isWaiting: false, isUngated: undefined, isLost: false } },
  { when: 'another client has removed its gate', phase: 'admitted', facts: { hadGate: true }, has: { isUngated: true, isEvictable: false, isWaiting: false } },
  { when: 'it is only counted', phase: 'unschedulable', spec: { priority: 40 }, facts: COUNTED, has: { role: 'web/api', tier: 'production', priority: 0, isOnlyCounted: true, isWaiting: false } },
  { when: 'it is as old as the admission of its namespace', phase: 'ready', createdMs: 5000, facts: { admitsSinceMs: 5000 }, has: { isOnlyCounted: true, isEvictable: false } },
  { when: 'it is a system Pod', phase: 'ready', owner: 'DaemonSet/logs', has: { isOnlyCounted: true } },
  { when: 'kube-scheduler finds no node', phase: 'unschedulable', has: { isWaiting: true } },
  { when: 'kube-scheduler has nominated a node', phase: 'unschedulable', status: { nominatedNodeName: 'n' }, has: { isWaiting: false } },
  { when: 'Mezzo has chosen its node', phase: 'unschedulable', admittedAs: {}, annotations: { [ANNOTATION.agent]: 'n' }, has: { isWaiting: false } },
  { when: 'it was released without a node', phase: 'admitted', admittedAs: { unplaced: true }, has: { isWaiting: true } },
  { when: 'it was bound since', phase: 'ready', admittedAs: { unplaced: true }, has: { isWaiting: false } },
  { when: 'it was relabelled after its admission', phase: 'ready', createdMs: 5000, admittedAs: { role: 'web/api', priority: 3, instance: 4 }, says: { role: 'web', tier: 'production' }, facts: { admits: false, hadGate: true }, has: { role: 'web/api', tier: 'preemptible', priority: 3, set: 'set', instance: 4, admittedAtMs: 5000, isUngated: undefined } },
  { when: 'its record names a role that excludes it', phase: 'ready', admittedAs: { role: 'secret' }, has: { role: 'web', closed: undefined } },
  { when: 'its role has just closed', phase: 'ready', admittedAs: { role: 'search' }, has: { role: 'search', ...closed(true) } },
  { when: 'it was deleted on a dead node', phase: 'leaving', facts: { isNodeDown: true }, has: { isLost: true } },
  { when: 'it runs on a dead node', phase: 'ready', facts: { isNodeDown: true }, has: { isLost: false } },
  { when: 'it names a closed role', says: { role: 'search' }, has: { role: 'web', ...closed(false), ...fault('NamespaceNotAllowed') } },
  { when: 'its allowance has capacity', ...allowance(1), has: { role: 'search', fault: undefined, ...closed(true) } },
  { when: 'it is larger than its allowance', ...allowance(1), cpus: 2, has: { role: 'search', ...closed(false), ...fault('NamespaceNotAllowed', 'allowance of 1 preemptible task of cpus 1') } },
  { when: 'its allowance is used', ...allowance(1, [guestPod('other', 'gated')]), has: closed(false) },
  { when: 'it uses the allowance itself', ...allowance(1, [guestPod('db-2', 'gated')]), has: closed(true) },
  { when: 'it is the extra Pod of a rollout', ...allowance(1, [guestPod('other', 'ready', { revision: 'old' })]), has: closed(true) },
  { when: 'it runs, and a waiting Pod uses the allowance', ...allowance(1, [guestPod('other', 'gated')]), phase: 'ready', has: closed(true) },
  { when: 'it runs beyond its allowance', ...allowance(1, [guestPod('other', 'ready')]), phase: 'ready', has: { role: 'web', ...closed(false) } },
  { when: 'it was released beyond its allowance', ...allowance(0), phase: 'ready', admittedAs: { role: 'search' }, has: { role: 'web', ...closed(false) } },
])('the terms of a Pod if $when', ({ has, ...row }) => {
  const guest = guestOf(row) ?? {};
  expect(Object.fromEntries(Object.keys(has).map((key) => [key, Reflect.get(guest, key)]))).toEqual(has);
});

test('no role pays for a Pod of a namespace that Mezzo neither admits nor counts', () => {
  expect(guestOf({ phase: 'ready', facts: { admits: false } })).toBeUndefined();
});

const SPARK = (run: string) => ({ labels: { 'spark-app-name': 'etl', 'spark-app-selector': run } });
const GANG = { says: { gangSize: '2' } };
const DRIVER = guestPod('driver', 'ready', {
  annotations: { [GUEST_SETTING.children]: '2' },
  guest: { gang: { size: 3, childResources: {} } },
});

// biome-ignore format: a table
test.each<[string, boolean, Case, Case]>([
  ['revision', true, {}, { revision: 'old' }],
  ['PriorityClass', true, {}, { spec: { priority: 5 } }],
  ['PriorityClass, without a controller', false, { owner: '' }, { owner: '', spec: { priority: 5 } }],
  ['tier', false, {}, { says: { tier: 'production' } }],
  ['size', false, {}, { cpus: 2 }],
  ['size, in a StatefulSet', true, { owner: 'StatefulSet/db' }, { owner: 'StatefulSet/db', cpus: 2 }],
  ['size, in a gang', true, GANG, { ...GANG, cpus: 2 }],
  ['owner, in a gang', false, GANG, { ...GANG, owner: 'Deployment/api' }],
  ['owner, in a named gang', true, { says: { gang: 'driver' } }, { owner: 'Job/a', facts: { parent: DRIVER } }],
  ['run of Spark', false, SPARK('1'), SPARK('2')],
  ['run of Spark, in a gang', false, { ...GANG, ...SPARK('1') }, { ...GANG, ...SPARK('2') }],
])('two Pods that differ in their %s share a PodSet: %s', (_what, isShared, left, right) => {
  expect(guestOf(left)?.set === guestOf(right)?.set).toBe(isShared);
});

test("a PodSet has its owner's name in the form of an object's name", () => {
  const set = guestOf({ owner: `Job/My_job.${'x'.repeat(80)}` })?.set;
  expect(set).toMatch(/^job-my-job-x{39}-[a-z0-9]{8}$/);
});
