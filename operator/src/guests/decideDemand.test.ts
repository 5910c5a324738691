import { expect, test } from '@jest/globals';
import type { GuestGang } from '../../../common/model/guest.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { gangFacts, gangMember, partOf } from '../../../test/support/guestGang.ts';
import { type GuestShape, guestPod, namesOf, type Phase } from '../../../test/support/guestPod.ts';
import { GUEST_TENANCY } from '../../../test/support/guestRoles.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { ClaimsVerdict } from '../workloads/claims/decideClaims.ts';
import { type DemandFacts, decideDemand } from './decideDemand.ts';
import { decideGuestGang, type GuestGangFacts } from './decideGuestGang.ts';
import { decideQueueEntries } from './decideQueueEntries.ts';
import { decideStartingMembers } from './decideStartingMembers.ts';
import { decideSuccession, type Owner } from './decideSuccession.ts';
import type { GangShortage } from './rules/excess.ts';
import type { GuestPod } from './rules/members.ts';
import { needsOf } from './rules/needs.ts';

interface Case {
  readonly when: string;
  readonly pods: readonly GuestPod[];
  readonly verdict?: Partial<ClaimsVerdict>;
  readonly owner?: Partial<Owner>;
  readonly vacancies?: readonly Vacancy[];
  /** How many members the empty cluster holds; null if no node has the gang's topology key. */
  readonly room?: number | null;
  readonly shortage?: GangShortage;
  readonly ofGang?: Partial<GuestGangFacts>;
  readonly facts?: Partial<DemandFacts>;
}

/** The role has a limit of 10 CPUs and one GPU. */
function demandOf({
  pods,
  verdict,
  owner,
  vacancies = [],
  room = 99,
  shortage,
  ofGang,
  facts,
}: Case) {
  const forGang = { ...gangFacts(pods), ...ofGang };
  const { members, nowMs } = forGang;
  const deployment = owner && {
    metadata: { name: 'web' },
    spec: { replicas: 3 },
    current: 'web-new',
    ...owner,
  };
  const succession = decideSuccession({
    key: 'PodSet/apps/set',
    ofOwner: members,
    vacancies,
    owner: deployment,
  });
  const promised = facts?.promised ?? new Map();
  const numbers = decideQueueEntries({
    members,
    former: new Map(),
    promised,
    parts: new Map(),
    vacancies: succession.own,
    admitting: new Set(),
    vacated: [],
    nowMs,
  });
  const policy = {
    specs: [roleWith('web', { limits: { cpus: 10_000, gpus: 1000 } })],
    roleOf: new Map(),
    permissions: new Map(),
    quotaOf: new Map(),
    withoutRole: new Set<string>(),
    shadowed: new Map(),
    tenancy: GUEST_TENANCY,
    reserved: () => new Map(),
    gangRoom: () => room ?? undefined,
    hasPool: () => true,
    poolOf: () => 'default',
  };
  const bounds = {
    confine: (group: TaskGroup) => group,
    hasNoPool: () => false,
    shortageOf: () => shortage,
  };
  const claims = new Map(
    pods.map((pod) => [
      needsOf(pod).shape,
      verdict && { oneByOne: false, constraints: [], ...verdict },
    ]),
  );
  const shared = {
    ...numbers,
    promised,
    succession,
    overtakenSinceMs: Infinity,
    mayStartOn: () => true,
    claims,
    policy,
    staying: members.staying,
    nowMs,
  };
  return decideStartingMembers(
    forGang,
    { ...numbers, gang: decideGuestGang(forGang) },
    (gang, entries) => decideDemand({ ...shared, gang, entries, bounds: gang && bounds, ...facts }),
  );
}

const gated = (name: string, shape: GuestShape = {}) => guestPod(name, 'gated', shape);
const [A, B] = [gated('a'), gated('b')];
const FAULT = { guest: { fault: { reason: 'InvalidSetting', message: 'a typo' } } } as const;
const member = (
  name: string,
  size: number | GuestGang,
  shape: GuestShape = {},
  phase: Phase = 'gated',
) => gangMember(name, phase, typeof size === 'number' ? { size } : size, shape);
const PAIR = [member('a', 2), member('b', 2)];
const declared = (part: string, startsLater = false) => ({
  size: 3,
  part,
  parts: [partOf('head', 1), { ...partOf('worker', 2, 2), startsLater }],
});
const worker = (name: string, phase?: Phase) =>
  member(name, declared('worker'), { cpus: 2 }, phase);
const HEAD = member('h', declared('head'));
const PARENT = { size: 3, childResources: { cpus: 1000 } };
const DAEMON = {
  owner: 'DaemonSet/logs',
  spec: {
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [
            { matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: ['n'] }] },
          ],
        },
      },
    },
  },
};
const mixed = (owner: string, ...sizes: number[]) =>
  sizes.map((cpus, at) => member('abc'.charAt(at), 2, { owner, cpus }));

// biome-ignore format: a table
test.each<Case & { asks: string; why?: string; lacksNodes?: boolean }>([
  { when: 'nothing is wrong', pods: [A, B], asks: 'a b' },
  { when: 'a Pod has a fault', pods: [gated('a', FAULT), B], asks: 'b', why: 'a typo' },
  { when: 'a Pod has a foreign gate', pods: [gated('a', { spec: { schedulingGates: [{ name: 'kueue' }] } })], asks: '', why: 'its scheduling gate kueue' },
  { when: 'a Pod is above the limit', pods: [gated('a', { cpus: 11 }), B], asks: 'b', why: 'the Pod alone needs cpus 11, the limit of role `web` is 10;' },
  { when: 'a Pod has another scheduler', pods: [gated('a', { spec: { schedulerName: 'volcano' } })], asks: '', why: 'names another scheduler' },
  { when: 'a DaemonSet has chosen the node', pods: [gated('a', DAEMON)], asks: '', why: "a DaemonSet's Pod goes first" },
  { when: 'a claim is wrong', pods: [A], verdict: { fault: 'spec.podTemplate.volume is missing' }, asks: '', why: "the Pod's volume is missing" },
  { when: 'a claim is busy', pods: [A], verdict: { busy: 'in use' }, asks: '', why: 'in use' },
  { when: 'Pods share a volume', pods: [A, B], verdict: { oneByOne: true }, asks: 'a', why: 'get their volumes and devices first' },
  { when: 'the members of a gang share it', pods: PAIR, verdict: { oneByOne: true }, asks: 'a b' },
  { when: 'a limited device is not mapped', pods: [A], verdict: { replaced: ['gpus'] }, asks: '', why: 'has a limit of gpus, but the DeviceClass' },
  { when: 'the gang backs off', pods: PAIR, facts: { halt: { reason: 'GangBackOff', message: 'later' } }, asks: '', why: 'later' },
  { when: 'a needed member is blocked', pods: [member('a', 2), member('b', 2, FAULT)], asks: '', why: 'its gang waits for member b: a typo' },
  { when: 'a further member is blocked', pods: [...PAIR, member('c', 2, FAULT)], asks: 'a b', why: 'a typo' },
  { when: 'a member is not bound', pods: [member('a', 2), member('b', 2, {}, 'unschedulable')], asks: '', why: 'member b, for which kube-scheduler finds no node' },
  { when: 'the gang is being preempted', pods: [member('a', 2), member('b', 2, {}, 'ready')], ofGang: { victims: () => new Set('b') }, asks: '', why: 'is being preempted' },
  { when: 'the gang is being stopped', pods: [member('a', 2), member('b', 2, {}, 'ready')], ofGang: { incompleteSinceMs: 40_000 }, asks: '', why: 'is being stopped' },
  { when: 'a started gang no longer fits', pods: [member('a', 2), member('b', 2, {}, 'ready')], room: 0, asks: 'a' },
  { when: 'a Job has created too few Pods', pods: [member('a', 3)], asks: '', why: 'its gang needs 3 Pods, and Job train has created 1;' },
  { when: 'other owners may add members', pods: [member('a', 2, { labels: { 'mezzo.dev/gang': 'g' } })], asks: 'a set-1?' },
  { when: 'a parent will create children', pods: [member('a', PARENT, { owner: '' })], asks: 'a set-1? set-2?' },
  { when: 'capacity is reserved for one child of a running parent', pods: [member('a', PARENT, { owner: '' }, 'ready')], facts: { promised: new Map([[4, undefined]]) }, asks: 'set-4?' },
  { when: 'that capacity has expired', pods: [member('a', PARENT, { owner: '' }, 'ready')], facts: { promised: new Map([[4, undefined]]), nowMs: 300_000 }, asks: '' },
  { when: 'a declared part is short', pods: [HEAD, worker('w')], asks: '', why: 'its gang needs 2 of part worker, and Job train has created 1;' },
  { when: 'a declared part starts later', pods: [member('h', declared('head', true), { owner: 'JobSet/s' })], asks: 'h set-1? set-2?' },
  { when: 'a part has more than its minimum', pods: [HEAD, worker('w'), worker('x'), worker('y')], asks: 'h w x y+' },
  { when: 'a worker runs already', pods: [HEAD, worker('w', 'ready'), worker('x'), worker('y')], asks: 'h x y+' },
  { when: 'the last worker has capacity', pods: [HEAD, worker('w'), worker('x'), worker('y')], facts: { promised: new Map([[7, 'y']]) }, asks: 'h w x+ y' },
  { when: 'the gang is above the limit', pods: mixed('Job/a', 6, 6), asks: '', why: '2 Pods need cpus 12 together' },
  { when: 'its parts are above it together', pods: mixed('Job/a', 6, 5), asks: '', why: '2 Pods need cpus 11 together' },
  { when: 'the cluster is too small', pods: PAIR, room: 1, asks: '', why: 'Job train: 2 Pods must run together', lacksNodes: true },
  { when: 'members are missing as well', pods: [member('a', 2)], room: 1, asks: '', why: '2 Pods must run together' },
  { when: 'it is too small for one part', pods: [HEAD, worker('w'), worker('x')], room: 1, asks: '', why: '2 Pods of part worker must run together', lacksNodes: true },
  { when: 'it is too small for one shape', pods: mixed('Job/a', 1, 2), room: 0, asks: '', why: '1 Pod like a must run together', lacksNodes: true },
  { when: 'it is too small for all parts', pods: mixed('Job/a', 1, 2), shortage: { name: 'cpus', needed: 3000, total: 2000, isInOnePool: true }, asks: '', why: '2 Pods need cpus 3 together, but the nodes that match them have at most 2 in one pool;', lacksNodes: true },
  { when: 'no node has the topology key', pods: ['a', 'b'].map((name) => member(name, { size: 2, topologyKey: 'rack' })), room: null, asks: '', why: 'mezzo.dev/topology-key: no node has', lacksNodes: true },
  { when: 'the oldest Pods of a Job can start', pods: mixed('Job/a', 3, 1, 1), asks: 'a b c' },
  { when: 'they can never start together', pods: mixed('Job/a', 10, 1, 1), asks: 'b c', why: 'starts with its smallest Pods' },
  { when: 'no two of them can', pods: mixed('Job/a', 10, 6, 6), asks: '', why: 'need cpus 16 together' },
  { when: 'smaller replicas are younger', pods: mixed('Deployment/a', 3, 1, 1), asks: 'b c', why: 'starts with its smallest Pods' },
  { when: 'the oldest replicas are the smallest', pods: mixed('Deployment/a', 1, 2, 3), asks: 'a b c' },
])('if $when, these ask for room (? is expected, + is elastic): "$asks"', ({ asks, why, lacksNodes = false, ...row }) => {
  const { pending, blocked, lackingNodes } = demandOf(row);
  const names = pending.map(({ task }) => `${task.podName}${task.isExpected ? '?' : ''}${task.isElastic ? '+' : ''}`);
  expect(names.toSorted().join(' ')).toBe(asks);
  const asking = pending.filter(({ task }) => !task.isExpected);
  expect(namesOf([...asking, ...blocked.keys()]).split(' ').toSorted()).toEqual(namesOf(row.pods.filter(({ guest }) => guest.isWaiting)).split(' ').toSorted());
  expect([...blocked.values()].at(-1)?.message).toEqual(why && expect.stringContaining(why));
  expect(lackingNodes?.length).toBe(lacksNodes ? row.pods.length : undefined);
});

const old = (name: string, phase: Phase = 'ready', shape: GuestShape = {}) =>
  guestPod(name, phase, { revision: 'old', ...shape });
const [X, Y, Z] = [old('x'), old('y'), old('z')];
const LEFT = [{ jobKey: 'PodSet/apps/set', instance: 5, old: taskViewOf(old('l', 'leaving')) }];
const termsOf = ({ podName, group }: PendingTask) =>
  [
    podName,
    group.isOutdated && 'outdated',
    group.growsTo && `grows to ${group.growsTo}`,
    group.neverPreempts && 'extra',
  ]
    .filter(Boolean)
    .join(' ');

// biome-ignore format: a table
test.each<Case & { terms: string }>([
  { when: 'all replicas run', pods: [X, Y, Z, A], terms: 'a extra' },
  { when: 'one replica is missing', pods: [X, Y, A, B], terms: 'a, b extra' },
  { when: 'the second Pod is needed to begin', pods: [X, old('o', 'gated'), gated('p')], owner: { spec: { replicas: 2 } }, terms: 'o outdated extra, p' },
  { when: 'a Pod has the capacity of an old one', pods: [X, Y, A, B], vacancies: LEFT, terms: 'a, b extra' },
  { when: 'the nodes of the old Pods are closed', pods: [X, Y, Z, A], facts: { mayStartOn: () => false }, terms: 'a' },
  { when: 'the rollout has turned', pods: [X, Y, Z, A], owner: { fallsBack: true }, terms: 'a' },
  { when: 'the new Pod is larger', pods: [X, Y, Z, gated('a', { cpus: 2 })], terms: 'a grows to 4' },
  { when: 'it inherits the capacity of a smaller Pod', pods: [gated('a', { cpus: 2 })], vacancies: LEFT, owner: { current: undefined }, terms: 'a grows to Infinity' },
  { when: 'a larger new Pod is starting', pods: [X, guestPod('n', 'starting', { cpus: 2 }), old('o', 'gated')], terms: 'o outdated extra' },
  { when: 'that Pod is ready', pods: [X, guestPod('n', 'ready', { cpus: 2 }), old('o', 'gated')], terms: 'o outdated' },
  { when: 'the starting Pod is no larger', pods: [X, guestPod('n', 'starting'), old('o', 'gated')], terms: 'o outdated' },
])('in a rollout of 3 replicas, if $when: $terms', ({ terms, ...row }) => {
  expect(demandOf({ owner: {}, ...row }).pending.map(({ task }) => termsOf(task)).toSorted().join(', ')).toBe(terms);
});

test('new Pods queue just before the old Pod that they pass', () => {
  const pods = [
    gated('a', { createdMs: 1000 }),
    old('b', 'gated', { createdMs: 5000 }),
    gated('c', { createdMs: 5000 }),
  ];
  const { pending } = demandOf({ when: '', pods, owner: {}, facts: { overtakenSinceMs: 5000 } });
  expect(Object.fromEntries(pending.map(({ task }) => [task.podName, task.sinceMs]))).toEqual({
    a: 1000,
    b: 5000,
    c: 4999,
  });
});

test('a group avoids the nodes that its Pods have missed', () => {
  const missed = { attribute: 'hostname', operator: 'NotIn', values: ['n'] } as const;
  expect(
    demandOf({ when: '', pods: [A], facts: { missed } }).pending[0]?.task.group.constraints,
  ).toEqual([missed]);
});
