import { expect, test } from '@jest/globals';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type GuestShape, guestPod, type Phase } from '../../../../test/support/guestPod.ts';
import { decideOwnRollout, type Predecessor, type ReplicaSet } from './decideOwnRollout.ts';

const own = (name: string, phase: Phase, shape: GuestShape = {}, component = 'operator') =>
  guestPod(name, phase, { labels: { 'app.kubernetes.io/component': component }, ...shape });
const setOf = (revision: number, desired = 1, most = desired + 1): ReplicaSet => ({
  metadata: {
    name: `set${revision}`,
    namespace: 'mezzo',
    annotations: Object.fromEntries(
      Object.entries({ revision, 'desired-replicas': desired, 'max-replicas': most }).map(
        ([key, value]) => [`deployment.kubernetes.io/${key}`, String(value)],
      ),
    ),
  },
});
const old = (
  name: string,
  phase: Phase = 'ready',
  more: Partial<Predecessor> = {},
): Predecessor => ({
  pod: own(name, phase),
  set: setOf(2),
  node: { metadata: { name: 'n' } },
  room: { cpus: 1000 },
  isImageProven: true,
  ...more,
});
const [A, B] = [old('a'), old('b')];
const waiting = (spec: Partial<Pod['spec']>) => own('new', 'admitted', { spec });
const spreading = (whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway') => ({
  topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable }],
});
const TERMS = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] };
const rival = (shape: GuestShape = {}) => [guestPod('r', 'admitted', shape)];

// biome-ignore format: a table
test.each<Partial<Parameters<typeof decideOwnRollout>[0]> & { when: string; result?: string }>([
  { when: 'the new image has run on the node', result: 'from a, keep 0' },
  { when: 'it has not', predecessors: [old('a', 'ready', { isImageProven: false })], result: 'kubectl scale -n mezzo replicaset/set2 --replicas=0' },
  { when: 'the Pod is no operator', predecessors: [old('a', 'ready', { isImageProven: false, pod: own('a', 'ready', {}, 'console') })], result: 'from a, keep 0' },
  { when: 'the update starts no extra Pod', set: setOf(3, 1, 1) },
  { when: 'the other ReplicaSet is no older', set: setOf(2) },
  { when: 'the capacity is too small', predecessors: [old('a', 'ready', { room: { cpus: 999 } })] },
  { when: 'the node has a taint', predecessors: [old('a', 'ready', { node: { metadata: { name: 'n' }, spec: { taints: [{ key: 'k', effect: 'NoSchedule' }] } } })] },
  { when: 'the node lacks a label', pod: waiting({ nodeSelector: { a: 'b' } }) },
  { when: 'the Pod has a new affinity', pod: waiting({ affinity: { podAffinity: TERMS } }) },
  { when: 'it has a new anti-affinity', pod: waiting({ affinity: { podAntiAffinity: TERMS } }) },
  { when: 'it has a new spread rule', pod: waiting(spreading('DoNotSchedule')) },
  { when: 'that is only a preference', pod: waiting(spreading('ScheduleAnyway')), result: 'from a, keep 0' },
  { when: 'the old Pod has the same rule', pod: waiting(spreading('DoNotSchedule')), predecessors: [old('a', 'ready', { pod: own('a', 'ready', { spec: spreading('DoNotSchedule') }) })], result: 'from a, keep 0' },
  { when: 'two operators run', set: setOf(3, 2), predecessors: [A, B], result: 'from a, keep 1' },
  { when: 'one of them is not ready', set: setOf(3, 2), predecessors: [A, old('b', 'starting')], result: 'from b, keep 1' },
  { when: 'one of them is stopping', set: setOf(3, 2), predecessors: [old('a', 'starting'), old('b', 'leaving')], result: 'from b, keep 1' },
  { when: 'one of them has stopped', set: setOf(3, 2), result: 'one operator has already stopped' },
  { when: 'the new operator is not ready', successors: [own('s', 'starting')], result: 'the new operator s is not ready' },
  { when: 'a new operator is ready', set: setOf(3, 2), successors: [own('t', 'starting'), own('s', 'ready')], result: 'from a, keep 0' },
  { when: 'an earlier rollout has left a broken Pod', set: setOf(3, 2), predecessors: [A, old('b', 'starting', { set: setOf(1) })], result: 'from b, keep 0' },
  { when: 'a rival of equal priority waits', others: rival(), result: 'the waiting Pod apps/r could get it first' },
  { when: 'the rival has a lower priority', pod: waiting({ priority: 5 }), others: rival({ spec: { priority: 4 } }), result: 'from a, keep 0' },
  { when: 'the rival does not fit', others: rival({ cpus: 2 }), result: 'from a, keep 0' },
  { when: 'the old Pod stops anyway', others: rival(), predecessors: [old('a', 'leaving', { set: { ...setOf(2), spec: { replicas: 0 } } })], result: 'from a, keep 0' },
])('if $when: $result', ({ result, ...facts }) => {
  const step = decideOwnRollout({ pod: waiting({}), set: setOf(3), predecessors: [A], successors: [], others: [], ...facts });
  const text = step?.kind === 'inherit' ? `from ${step.from.pod.metadata.name}, keep ${step.keep}` : step?.why;
  expect(text).toEqual(result && expect.stringContaining(result));
});
