import { expect, test } from '@jest/globals';
import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import {
  KUEUE_LABEL,
  KUEUE_MIN_PARALLELISM,
  KUEUE_SETTING,
  QUEUE_LABEL,
} from '../../../../common/model/queues.ts';
import { type GuestShape, guestPod, type Phase } from '../../../../test/support/guestPod.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import type { GuestPod } from '../rules/members.ts';
import { decideOwnerTerms, type OwnerFacts } from './decideOwnerTerms.ts';

const pod = (phase: Phase, shape: GuestShape = {}) =>
  guestPod('p', phase, { owner: 'Job/a', ...shape });
const member = (phase: Phase, gangSize = 3, shape: GuestShape = {}) =>
  pod(phase, {
    admittedAs: { set: 'gang-a', role: 'ml', priority: 5, gangSize },
    guest: { set: 'gang-a' },
    ...shape,
  });
const WAITS = pod('gated');
const IN_ZONE = pod('gated', { annotations: { [KUEUE_SETTING.requiredTopology]: 'zone' } });
const METADATA = {
  name: 'a',
  namespace: 'apps',
  uid: 'uid-a',
  annotations: { [KUEUE_MIN_PARALLELISM]: '3' },
};
const JOB = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: METADATA,
  spec: { parallelism: 4, completions: 9 },
};
const termsOf = (asker: GuestPod, facts: Partial<OwnerFacts>) =>
  decideOwnerTerms({
    owner: { kind: 'Job', name: 'a' },
    object: JOB,
    describesGangs: false,
    pods: [],
    hasQueues: true,
    ...facts,
  })(asker);

// biome-ignore format: a table
test.each<Partial<OwnerFacts> & Pick<OwnerObject, 'spec' | 'status'> & { when: string; asker?: GuestPod; size: number | undefined; isLate?: boolean }>([
  { when: 'no Pod has started', pods: [WAITS], size: 3 },
  { when: 'the Job is suspended', spec: { ...JOB.spec, suspend: true }, size: 3 },
  { when: 'the namespace has no queues', hasQueues: false, size: undefined },
  { when: 'the owner is no Job', owner: { kind: 'Deployment', name: 'a' }, size: undefined },
  { when: 'the Pod has started alone', asker: pod('ready'), size: undefined },
  { when: 'another Pod runs alone', pods: [pod('ready')], size: undefined },
  { when: 'a Pod has run alone', pods: [member('succeeded'), pod('succeeded')], size: undefined },
  { when: 'a Pod that is gone has succeeded', status: { succeeded: 1 }, size: undefined },
  { when: 'a Pod of an earlier Job has run alone', pods: [pod('succeeded', { owner: 'Job/earlier' })], size: 3 },
  { when: 'two completions are left', pods: [member('succeeded')], status: { succeeded: 7 }, size: 2 },
  { when: 'indexes have failed', pods: [member('succeeded')], status: { failedIndexes: '1,10-14' }, size: 2 },
  { when: 'a deleted Pod has succeeded', pods: [member('succeeded', 3, { metadata: { deletionTimestamp: '1970-01-01T00:00:00Z' } })], spec: { parallelism: 3, completions: 3 }, size: 3 },
  { when: 'the next Pods must choose a zone', asker: IN_ZONE, pods: [member('succeeded')], size: 4 },
  { when: 'a gang of 2 runs', pods: [member('ready', 2)], size: 2, isLate: true },
  { when: 'a gang of 9 runs, and the Job has shrunk', pods: [member('ready', 9), member('succeeded', 9)], size: 5, isLate: true },
  { when: 'a Job without completions has succeeded once', pods: [member('ready', 9), member('succeeded', 9), member('failed', 9), WAITS], spec: { parallelism: 9 }, size: 3, isLate: true },
  { when: 'another named gang runs', pods: [member('ready', 2, { labels: { [GUEST_SETTING.gang]: 'other' } })], size: 3 },
])('if $when, a Job that asks for 3 of its 4 Pods has a gang of $size', ({ asker = WAITS, spec = JOB.spec, status = {}, size, isLate, ...facts }) => {
  const { gangSize, started } = termsOf(asker, { object: { ...JOB, spec, status }, ...facts });
  expect({ gangSize, started }).toEqual({ gangSize: size, started: isLate && { role: 'ml', priority: 5 } });
});

test('the labels of the object above the owner win', () => {
  const labels = {
    [QUEUE_LABEL]: 'below',
    [KUEUE_LABEL.priorityClass]: 'high',
    [KUEUE_LABEL.maxRunSeconds]: '60',
    app: 'a',
  };
  const ownerReferences = [
    { apiVersion: 'v1', kind: 'Pod', name: 'driver', uid: 'd', controller: true },
  ];
  const object = { ...JOB, metadata: { ...METADATA, labels, ownerReferences } };
  const above = {
    apiVersion: 'ray.io/v1',
    kind: 'RayJob',
    metadata: { name: 'r', namespace: 'apps', uid: 'r', labels: { [QUEUE_LABEL]: 'above' } },
  };
  const { app: _app, ...marks } = { ...labels, ...above.metadata.labels };
  expect(termsOf(pod('ready'), { object, above })).toEqual({
    queue: 'above',
    priorityClass: 'high',
    maxRunSeconds: 60,
    parent: 'driver',
    source: {
      ...above,
      metadata: { ...above.metadata, labels: marks, annotations: METADATA.annotations },
      together: 1,
    },
  });
  expect(termsOf(WAITS, { object }).source).toMatchObject({
    kind: 'Job',
    together: 4,
    controllerKind: 'Pod',
  });
  expect(
    termsOf(WAITS, { object: { ...object, kind: 'StatefulSet', spec: { replicas: 6 } } }).source
      ?.together,
  ).toBe(6);
  expect(termsOf(WAITS, { object, hasQueues: false }).source).toBeUndefined();
});
