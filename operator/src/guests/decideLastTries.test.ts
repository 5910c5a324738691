import { expect, test } from '@jest/globals';
import type { OwnerObject } from '../tasks/ownerKinds.ts';
import { decideLastTries } from './decideLastTries.ts';
import type { GuestDemand } from './guestDemand.ts';
import type { GuestPod } from './rules/members.ts';

const podOf = (uid: string, phase: string, more: object = {}) =>
  ({
    metadata: {
      name: uid,
      uid,
      finalizers: ['batch.kubernetes.io/job-tracking'],
      ownerReferences: [{ uid: 'job', controller: true }],
      ...more,
    },
    status: { phase },
  }) as unknown as GuestPod;

interface Row {
  readonly when: string;
  readonly status?: OwnerObject['status'];
  readonly others?: readonly GuestPod[];
  /** The numbers of the retries among the waiting Pods 0 and 1. Default: both. */
  readonly failed?: readonly number[];
  readonly isUnread?: true;
  readonly last: readonly number[];
}

const FAILED = podOf('a', 'Failed');
const UNCOUNTED = { failed: 2, uncountedTerminatedPods: { failed: ['a'] } };

// biome-ignore format: a table
test.each<Row>([
  { when: 'both retries can be spared', last: [] },
  { when: 'only one can be spared', status: { failed: 3 }, last: [1] },
  { when: 'more Pods could fail than it allows', status: { failed: 4 }, others: [FAILED], last: [0, 1] },
  { when: 'another Pod runs', others: [podOf('a', 'Running')], last: [1] },
  { when: 'a first try waits behind the retry', status: { failed: 3 }, failed: [0], last: [0] },
  { when: 'the Job has not seen a failure yet', others: [FAILED], last: [1] },
  { when: 'the Job is counting a failure', status: UNCOUNTED, last: [1] },
  { when: 'that Pod still has its finalizer', status: UNCOUNTED, others: [FAILED], last: [1] },
  { when: 'a failed Pod is counted already', others: [podOf('a', 'Failed', { finalizers: [] })], last: [] },
  { when: 'another Pod has succeeded', others: [podOf('a', 'Succeeded')], last: [] },
  { when: 'a Pod of a former Job runs', others: [podOf('a', 'Running', { ownerReferences: [] })], last: [] },
  { when: 'the Job cannot be read', isUnread: true, last: [0, 1] },
])('with a backoffLimit of 4, the last tries are $last if $when', (row) => {
  const { status = { failed: 2 }, others = [], failed = [0, 1] } = row;
  const pending = [0, 1].map(
    (instance) => ({ pod: podOf(`p${instance}`, 'Pending'), task: { instance } }) as GuestDemand,
  );
  const job = { metadata: { name: 'job', uid: 'job' }, spec: { backoffLimit: 4 }, status };
  const pods = [...pending.map(({ pod }) => pod), ...others];
  const marked = decideLastTries(pending, { job: row.isUnread ? undefined : job, pods, failed });
  expect(marked.flatMap(({ task, isLastTry }) => (isLastTry ? task.instance : []))).toEqual(row.last);
});
