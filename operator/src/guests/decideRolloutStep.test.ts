import { expect, test } from '@jest/globals';
import { type GuestShape, guestPod, namesOf, type Phase } from '../../../test/support/guestPod.ts';
import { decideRolloutStep, type RolloutFacts } from './decideRolloutStep.ts';
import type { Owner } from './decideSuccession.ts';
import { type GuestPod, membersAmong, serves } from './rules/members.ts';

const old = (name: string, phase: Phase = 'ready', shape: GuestShape = {}) =>
  guestPod(name, phase, { revision: 'old', ...shape });
const [A, B, C] = [old('a'), old('b'), old('c')];
const WAITS = guestPod('w', 'gated');
const NEW = guestPod('n', 'ready');
const unavailable = (maxUnavailable: number | string) => ({
  strategy: { rollingUpdate: { maxUnavailable } },
});
const waitingFor = (reason: string, restartCount = 0) => [
  { name: 'app', restartCount, state: { waiting: { reason } } },
];
const unready = (status: object) => [old('a', 'starting', { status }), WAITS];

interface Row extends Partial<RolloutFacts> {
  readonly when: string;
  readonly pods: readonly GuestPod[];
  /** The Deployment has 3 replicas by default. */
  readonly spec?: Owner['spec'];
  readonly available?: number;
  readonly fallsBack?: boolean;
  /** `evict` and the candidates, `wait`, or the start of a note. */
  readonly step: string;
}

const TURNED = { fallsBack: true, spec: { replicas: 1 } };
const THREE_SERVED = { serving: 3, renewed: 0, taken: 0 };

// biome-ignore format: a table
test.each<Row>([
  { when: 'all old Pods serve', pods: [A, B, C, WAITS], step: 'evict a b c' },
  { when: 'a new Pod serves already', pods: [A, B, NEW, WAITS], step: 'evict a b' },
  { when: 'the Deployment is paused', pods: [A, B, C, WAITS], spec: { paused: true }, step: 'the rollout is paused' },
  { when: 'capacity is reserved for a successor', pods: [A, B, C, WAITS], hasVacancy: true, step: 'wait' },
  { when: 'an old Pod is stopping', pods: [A, B, C, old('d', 'leaving'), old('e', 'leaving', { guest: { isLost: true } }), WAITS], step: 'wait' },
  { when: 'the stopping Pod is on a dead node', pods: [A, B, C, old('d', 'leaving', { guest: { isLost: true } }), WAITS], step: 'evict a b c' },
  { when: 'no Pod runs', pods: [WAITS], spec: { replicas: 1 }, step: 'wait' },
  { when: 'the controller has not created all Pods', pods: [A, B, WAITS], spec: { replicas: 4 }, step: 'wait' },
  { when: 'a new Pod is not ready', pods: [A, old('b', 'starting'), guestPod('n', 'starting'), WAITS], step: 'the rollout waits for a new Pod to become ready' },
  { when: 'the controller has not seen a ready Pod', pods: [A, B, C, WAITS], available: 2, step: 'wait' },
  { when: 'only new Pods run', pods: [NEW, WAITS], spec: { replicas: 2 }, step: 'the rollout has replaced all running Pods, but ends only when 2 run; add capacity, or scale the Deployment to 1' },
  { when: 'the controller may stop a Pod itself', pods: [A, B, WAITS], spec: unavailable(2), step: 'wait' },
  { when: '70 % of 3 replicas are 2', pods: [A, B, WAITS], spec: unavailable('70%'), step: 'wait' },
  { when: '60 % of 3 replicas are 1', pods: [A, B, WAITS], spec: unavailable('60%'), step: 'evict a b' },
  { when: '25 % of 8 replicas, the default, are 2', pods: [...'abcdefg'.split('').map((name) => old(name)), WAITS], spec: { replicas: 8 }, step: 'wait' },
  { when: 'all replicas serve, and one may be unavailable', pods: [A, B, C, WAITS], spec: unavailable(1), step: 'evict a b c' },
  { when: 'old Pods are not ready', pods: [A, old('b', 'starting'), old('c', 'admitted'), WAITS], step: 'evict b' },
  { when: 'one Pod serves', pods: [A, WAITS], spec: { replicas: 2 }, step: 'the rollout needs capacity beside the last serving Pod' },
  { when: 'nothing replaced the last victim', pods: [A, B, WAITS], beforeEviction: THREE_SERVED, step: 'the rollout has stopped' },
  { when: 'a preemption explains the missing Pod', pods: [A, B, WAITS], beforeEviction: THREE_SERVED, taken: 1, step: 'evict a b' },
  { when: 'that preemption came before the eviction', pods: [A, B, WAITS], beforeEviction: { ...THREE_SERVED, taken: 1 }, taken: 1, step: 'the rollout has stopped' },
  { when: 'a new Pod has begun to serve since', pods: [A, NEW, WAITS], beforeEviction: THREE_SERVED, step: 'evict a' },
  { when: 'it has turned, and a Pod is starting', pods: unready({ containerStatuses: waitingFor('ContainerCreating'), initContainerStatuses: [...waitingFor('PodInitializing'), { name: 'init' }] }), ...TURNED, nowMs: 599_999, step: 'the rollout waits until 1970-01-01T00:10:00' },
  { when: 'it has turned, and two Pods are starting', pods: [old('b', 'starting', { createdMs: 60_000 }), ...unready({})], ...TURNED, step: 'the rollout waits until 1970-01-01T00:10:00' },
  { when: 'it has turned, and 10 minutes have passed', pods: unready({}), ...TURNED, nowMs: 600_000, step: 'evict a' },
  { when: 'it has turned, and its own deadline has passed', pods: unready({}), ...TURNED, spec: { replicas: 1, progressDeadlineSeconds: 60 }, nowMs: 60_000, step: 'evict a' },
  { when: 'it has turned, and its own deadline is ahead', pods: unready({}), ...TURNED, spec: { replicas: 1, progressDeadlineSeconds: 60 }, nowMs: 59_000, step: 'the rollout waits until 1970-01-01T00:01:00' },
  { when: 'it has turned, and an image is missing', pods: unready({ containerStatuses: [{ name: 'side' }, ...waitingFor('ErrImagePull')] }), ...TURNED, step: 'evict a' },
  { when: 'it has turned, and an init container has restarted', pods: unready({ initContainerStatuses: waitingFor('PodInitializing', 1) }), ...TURNED, step: 'evict a' },
])('if $when: $step', ({ pods, spec, available, fallsBack = false, step, ...facts }) => {
  const ofOwner = membersAmong(pods);
  const status = { availableReplicas: available ?? ofOwner.staying.filter(serves).length };
  const deployment = { metadata: { name: 'web' }, spec: { replicas: 3, ...spec }, status, fallsBack };
  const rest = { current: 'web-new', hasVacancy: false, taken: 0, beforeEviction: undefined, nowMs: 0 };
  const result = decideRolloutStep({ deployment, ofOwner, ...rest, ...facts });
  if (result.kind === 'evict') expect(`evict ${namesOf(result.candidates)}`).toBe(step);
  else expect(result.note?.slice(0, step.length) ?? result.kind).toBe(step);
});
