import { expect, test } from '@jest/globals';
import type { GuestGang } from '../../../common/model/guest.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { gangFacts, gangMember, partOf } from '../../../test/support/guestGang.ts';
import { type GuestShape, namesOf, type Phase } from '../../../test/support/guestPod.ts';
import type { Preempted } from '../scheduler/workload.ts';
import { decideGuestGang, type GuestGangFacts } from './decideGuestGang.ts';
import type { GuestPod } from './rules/members.ts';

const TWO = { size: 2 };
const member = (name: string, phase: Phase, gang: GuestGang = TWO, shape: GuestShape = {}) =>
  gangMember(name, phase, gang, shape);
const ZONE = { size: 2, topologyKey: 'zone' };
const PARENT = { size: 3, childResources: { cpus: 4000 } };
const declared = (part: string, workers = 2) => ({
  size: 1 + workers,
  part,
  parts: [partOf('head', 1), partOf('worker', workers, 2)],
});
const HEAD = { name: 'head', minCount: 1, resources: { cpus: 1000 } };

// biome-ignore format: a table
test.each<{ when: string; pods: GuestPod[]; plan: object | undefined; gang?: object }>([
  { when: 'it has one member', pods: [member('a', 'gated', { size: 1, topologyKey: 'zone' })], plan: undefined },
  { when: 'all members wait', pods: [member('a', 'gated'), member('b', 'gated')], plan: { isForming: true, expected: 0 }, gang: { minCount: 2 } },
  { when: 'a member is missing', pods: [member('a', 'gated', { ...ZONE, preferredTopologyKey: 'rack' })], plan: { expected: 1, holdUntilMs: 400_000 }, gang: { minCount: 2, topologyKey: 'zone', preferredTopologyKey: 'rack' } },
  { when: 'it has its own time-out', pods: [member('a', 'ready', { size: 2, timeoutMs: 5_000 }, { createdMs: 7_000 }), member('b', 'ready', TWO, { createdMs: 9_000 })], plan: { isForming: false, holdUntilMs: 12_000 }, gang: { minCount: 2 } },
  { when: 'a member has succeeded', pods: [member('a', 'succeeded'), member('b', 'ready')], plan: undefined },
  { when: 'a member has succeeded in a zone', pods: [member('a', 'succeeded', ZONE), member('b', 'ready', ZONE)], plan: { isForming: false } },
  { when: 'a member has failed', pods: [member('a', 'failed'), member('b', 'gated')], plan: { expected: 1 }, gang: { minCount: 2 } },
  { when: 'a Pod of an earlier run has succeeded', pods: [member('a', 'succeeded', TWO, { owner: 'Job/earlier' }), member('b', 'gated', TWO, { createdMs: 1000 })], plan: { expected: 1 }, gang: { minCount: 2 } },
  { when: 'a Pod of another Job of this run has succeeded', pods: [member('a', 'succeeded', TWO, { owner: 'Job/other', createdMs: 2000 }), member('b', 'gated', TWO, { createdMs: 1000 })], plan: undefined },
  { when: 'a parent waits', pods: [member('a', 'gated', PARENT)], plan: { expected: 2, parts: [{ pod: { spec: { containers: [{ resources: { requests: { cpu: '4' }, limits: { cpu: '4' } } }] } }, like: { resources: { cpus: 4000 } } }, { expected: 0 }] }, gang: { minCount: 3, parts: [{ name: 'children', minCount: 2, resources: { cpus: 4000 } }, { ...HEAD, name: expect.any(String) }] } },
  { when: 'a parent runs', pods: [member('a', 'ready', PARENT)], plan: { expected: 2, isForming: false } },
  { when: 'a declared part is missing', pods: [member('a', 'gated', declared('head'))], plan: { expected: 2, holdUntilMs: 1_900_000 }, gang: { minCount: 3, needsEachPart: true, parts: [{ name: 'worker', minCount: 2, resources: { cpus: 2000 } }, HEAD] } },
  { when: 'all workers are elastic', pods: [member('a', 'gated', declared('head', 0))], plan: { expected: 0 }, gang: { minCount: 1, needsEachPart: true, parts: [HEAD, { name: 'worker', minCount: 0, resources: { cpus: 2000 } }] } },
  { when: 'a declared worker has succeeded', pods: [member('a', 'gated', declared('head')), member('b', 'succeeded', declared('worker'))], plan: { expected: 1 }, gang: expect.objectContaining({ minCount: 2 }) },
])('the gang at 100 s if $when', ({ pods, plan, gang }) => {
  const decided = decideGuestGang(gangFacts(pods));
  if (plan === undefined) expect(decided).toBeUndefined();
  else expect(decided).toMatchObject(plan);
  expect(decided?.gang).toEqual(gang);
});

test.each([
  {
    size: 2,
    parts: ['1 of 3 CPUs, 0 missing', '1 of 1 CPUs, 0 missing', '0 of 2 CPUs, 0 missing'],
  },
  {
    size: 5,
    parts: ['3 of 3 CPUs, 2 missing', '1 of 2 CPUs, 0 missing', '1 of 1 CPUs, 0 missing'],
  },
])('the oldest Pods make up a gang of $size, and missing ones count as the largest', (row) => {
  const sized = (name: string, cpus: number, createdMs: number) =>
    member(name, 'gated', { size: row.size }, { cpus, createdMs });
  const plan = decideGuestGang(
    gangFacts([sized('c', 2, 2000), sized('b', 3, 2000), sized('d', 1, 1000)]),
  );
  const parts = plan?.parts.map(
    ({ minCount, resources, expected }) =>
      `${minCount} of ${(resources['cpus'] ?? 0) / 1000} CPUs, ${expected} missing`,
  );
  expect(parts).toEqual(row.parts);
});

const [A, WAITS] = [member('a', 'ready'), member('w', 'gated')];
const leaving = (shape: GuestShape = {}) =>
  member('l', 'leaving', TWO, { createdMs: 90_000, ...shape });
const LOSS = [{ stopsGang: true, pod: 'apps/b', at: isoTime(95_000) }] as unknown as Preempted[];
const allowing = (left: number) => {
  const limit = { left };
  return (() => ({ limitOf: () => limit })) as unknown as GuestGangFacts['budgets'];
};

// biome-ignore format: a table
test.each<Partial<GuestGangFacts> & { when: string; pods: GuestPod[]; state: string }>([
  { when: 'all members run', pods: [A, member('b', 'ready')], state: '' },
  { when: 'a preemption takes a needed member', pods: [A, member('b', 'ready')], victims: () => new Set('b'), state: 'preempted' },
  { when: 'a preemption takes a further member', pods: [A, member('b', 'ready'), member('c', 'ready')], victims: () => new Set('b'), state: '' },
  { when: 'no member waits', pods: [A], state: '' },
  { when: 'a member begins to wait', pods: [A, WAITS], state: 'evicts a at 160' },
  { when: 'it has waited for a minute', pods: [A, WAITS], incompleteSinceMs: 40_000, state: 'stops a at 100' },
  { when: 'the Pods name a time-out', pods: [A, member('w', 'gated', { size: 2, timeoutMs: 5_000 })], state: 'evicts a at 105' },
  { when: 'a stop would let nothing start', pods: [A, WAITS], incompleteSinceMs: 40_000, wouldLetStart: () => false, state: 'evicts a at 1840' },
  { when: 'it would not, and the Pods name a time-out', pods: [A, member('w', 'gated', { size: 2, timeoutMs: 60_000 })], wouldLetStart: () => false, state: 'evicts a at 160' },
  { when: 'other work comes late', pods: [A, WAITS], incompleteSinceMs: 0, state: 'stops a at 100' },
  { when: 'that work starts during the stop', pods: [A, WAITS], incompleteSinceMs: 0, timedOutAtMs: 95_000, wouldLetStart: () => false, state: 'stops a at 95' },
  { when: 'the leader is new', pods: [A, WAITS], incompleteSinceMs: 0, leadsSinceMs: 90_000, state: 'evicts a at 105' },
  { when: 'the stop has taken 30 s', pods: [A, WAITS], incompleteSinceMs: 10_000, timedOutAtMs: 70_000, state: 'evicts  at 70' },
  { when: 'a member is protected', pods: [member('a', 'ready', TWO, { guest: { isEvictable: false } }), WAITS], incompleteSinceMs: 40_000, state: 'evicts  at 100' },
  { when: 'a budget forbids the eviction', pods: [A, WAITS], budgets: allowing(0), state: 'evicts  at 160' },
  { when: 'a budget allows the eviction', pods: [A, WAITS], budgets: allowing(1), state: 'evicts a at 160' },
  { when: 'capacity is promised', pods: [A, WAITS], promised: 1, state: '' },
  { when: 'the capacity of an old Pod is held', pods: [A, WAITS], vacated: [leaving()], state: '' },
  { when: 'the controller replaces a member', pods: [A, WAITS, leaving()], state: '' },
  { when: 'that member is stuck', pods: [A, WAITS, leaving({ createdMs: 0 })], state: 'evicts a at 160' },
  { when: 'a member was evicted', pods: [A, WAITS, leaving({ status: { conditions: [{ type: 'DisruptionTarget', status: 'True' }] } })], state: 'evicts a at 160' },
  { when: 'kube-scheduler refuses a member', pods: [A, member('u', 'unschedulable')], state: 'unbound u, evicts a at 160' },
  { when: 'a preemption has left a member behind', pods: [A], preempted: LOSS, incompleteSinceMs: 90_000, state: 'stops a at 95' },
  { when: 'one part has a Pod too many, and another lacks one', pods: [...['a', 'b', 'c'].map((name) => member(name, 'ready', declared('worker'))), member('w', 'gated', declared('head'))], state: 'evicts a b c at 160' },
])('a started gang at 100 s, if $when: $state', ({ pods, state, ...facts }) => {
  const { isPreempted, unbound, incomplete } = decideGuestGang({ ...gangFacts(pods), ...facts }) ?? {};
  const words = [
    isPreempted && 'preempted',
    unbound && `unbound ${namesOf([unbound])}`,
    incomplete && `${incomplete.isStopping ? 'stops' : 'evicts'} ${namesOf(incomplete.victims)} at ${incomplete.untilMs / 1000}`,
  ];
  expect(words.filter(Boolean).join(', ')).toBe(state);
});
