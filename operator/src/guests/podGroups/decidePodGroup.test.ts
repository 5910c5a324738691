import { expect, test } from '@jest/globals';
import type { GroupReading } from '../../../../common/model/guest.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { guestPod, namesOf } from '../../../../test/support/guestPod.ts';
import type { GuestPod } from '../rules/members.ts';
import { decideBindings, decidePodGroup, type PodGroupSpec } from './decidePodGroup.ts';

const GATED = guestPod('g', 'gated');
const THREE = [GATED, GATED, GATED];
const MEMBER = guestPod('m', 'ready', { admittedAs: { set: 'gang-a' } });
const CLAIMS = guestPod('c', 'gated', { spec: { resourceClaims: [{ name: 'gpu' }] } });
const TWO = { schedulingPolicy: { gang: { minCount: 2 } } };
const CONSTRAINED = { ...TWO, schedulingConstraints: {} };

// biome-ignore format: a table
test.each<{ when: string; spec: PodGroupSpec; pods: GuestPod[]; size: number; mayBind: boolean }>([
  { when: 'it is no gang', spec: { schedulingConstraints: {} }, pods: THREE, size: 1, mayBind: false },
  { when: 'it has a minimum', spec: TWO, pods: THREE, size: 2, mayBind: true },
  { when: 'it has constraints', spec: CONSTRAINED, pods: THREE, size: 3, mayBind: false },
  { when: 'it has a parent', spec: { ...TWO, parentCompositePodGroupName: 'p' }, pods: THREE, size: 3, mayBind: false },
  { when: 'a member has claims', spec: TWO, pods: [GATED, GATED, CLAIMS], size: 3, mayBind: true },
  { when: 'a member is bound', spec: CONSTRAINED, pods: [GATED, GATED, MEMBER], size: 2, mayBind: false },
  { when: 'a Pod started outside the gang', spec: TWO, pods: [GATED, GATED, guestPod('o', 'ready')], size: 1, mayBind: true },
])('if $when, $size Pods of a PodGroup start together', ({ spec, pods, size, mayBind }) => {
  const minCount = spec.schedulingPolicy ? 2 : 1;
  expect(decidePodGroup(spec, pods)).toEqual({ kind: 'read', minCount, size, mayBind });
});

const GROUP = { kind: 'read', minCount: 2, size: 2, mayBind: true } as const;
const admitted = (name: string, createdMs = 1000, group: GroupReading = GROUP) =>
  guestPod(name, 'admitted', {
    createdMs,
    annotations: { [ANNOTATION.agent]: 'node-1' },
    guest: { reading: { of: { kind: 'Job', name: 'a' }, group } },
  });
const [A, B] = [admitted('a'), admitted('b')];

// biome-ignore format: a table
test.each([
  { when: 'the minimum has waited 2 s for a gated Pod', pods: [A, B, GATED], bound: 'a b' },
  { when: 'a bound Pod completes the minimum', pods: [A, MEMBER, GATED], bound: 'a' },
  { when: 'a release is younger', pods: [A, admitted('b', 1001), GATED], bound: '' },
  { when: 'a Pod has lost its capacity', pods: [A, admitted('lost'), GATED], bound: '' },
  { when: 'no Pod has a gate', pods: [A, B], bound: '' },
  { when: 'a Pod has a foreign gate', pods: [A, B, GATED, guestPod('f', 'gated', { spec: { schedulingGates: [{ name: 'other' }] } })], bound: '' },
  { when: 'only kube-scheduler knows the rules', pods: [admitted('a', 0, { ...GROUP, mayBind: false }), B, GATED], bound: '' },
  { when: 'no Pod is released', pods: [GATED], bound: '' },
])('if $when, Mezzo binds "$bound"', ({ pods, bound }) => {
  const canStart = ({ metadata }: GuestPod) => metadata.name !== 'lost';
  expect(namesOf(decideBindings(pods, { canStart, nowMs: 3000 }))).toBe(bound);
});
