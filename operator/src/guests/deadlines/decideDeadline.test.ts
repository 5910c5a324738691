import { expect, test } from '@jest/globals';
import {
  DEADLINE_CREDIT,
  DEADLINE_EXTENDED_UNTIL,
  OWN_DEADLINE,
} from '../../../../common/model/guest.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { FIELD_MANAGERS, type FieldManager } from '../../../../common/ports/kubeApi.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import { deadlineOf, decideDeadline, maxAheadMs } from './decideDeadline.ts';

const FIELD = { 'f:activeDeadlineSeconds': {} };
const manager = (name: string, spec?: object, operation = 'Update') =>
  ({
    manager: name,
    operation,
    fieldsV1: { 'f:metadata': {}, ...(spec && { 'f:spec': spec }) },
  }) as FieldManager;
const HELM = ['helm Apply'];
const OF_HELM = [
  manager('helm', FIELD, 'Apply'),
  manager('mezzo'),
  manager('other', { 'f:suspend': {} }),
];
const OF_MEZZO = [
  manager('helm', undefined, 'Apply'),
  manager('mezzo', FIELD),
  ...OF_HELM.slice(2),
];

/** The annotations for a credit that covers the time up to `until`. All times are in seconds. */
const credit = (until: number, record: object, own?: number) => ({
  [DEADLINE_EXTENDED_UNTIL]: isoTime(until * 1000),
  [DEADLINE_CREDIT]: JSON.stringify(record),
  [OWN_DEADLINE]: own === undefined ? null : String(own),
});
const NONE = { [DEADLINE_EXTENDED_UNTIL]: null, [DEADLINE_CREDIT]: null, [OWN_DEADLINE]: null };
const RECORDED = credit(500, { seconds: 200 });
const EXTENDED = credit(500, { seconds: 200, written: 1200, managers: HELM }, 1000);

interface Job {
  readonly deadline?: number | undefined;
  readonly start?: number;
  readonly annotations?: Record<string, string | null>;
  readonly managers?: readonly FieldManager[];
  readonly suspend?: boolean;
}

/** By default, the Job starts at 100 s and has 1,000 s. */
function jobOf(job: Job): OwnerObject {
  const { deadline, start, annotations, managers, suspend } = {
    deadline: 1000,
    start: 100,
    ...job,
  };
  const set = Object.entries(annotations ?? {}).filter(([, value]) => value !== null);
  return {
    metadata: {
      name: 'a',
      annotations: Object.fromEntries(set),
      [FIELD_MANAGERS]: managers ?? OF_HELM,
    },
    spec: { activeDeadlineSeconds: deadline, suspend },
    status: { startTime: isoTime(start * 1000) },
  } as OwnerObject;
}

// biome-ignore format: a table
test.each<Job & { when: string; now: number; waitsSince?: number; patch?: object; written?: number }>([
  { when: 'the Job has never waited', now: 900 },
  { when: 'the Job has no deadline', deadline: undefined, now: 110, waitsSince: 100 },
  { when: 'a wait begins: 2 minutes in advance', now: 110, waitsSince: 105, patch: { annotations: credit(230, { seconds: 125 }) } },
  { when: 'a Pod is older than the start', now: 110, waitsSince: 50, patch: { annotations: credit(230, { seconds: 130 }) } },
  { when: 'the credit lasts for more than 90 s', annotations: RECORDED, now: 409, waitsSince: 300 },
  { when: 'the credit lasts for 90 s', annotations: RECORDED, now: 410, waitsSince: 300, patch: { annotations: credit(530, { seconds: 230 }) } },
  { when: 'the wait is long: a quarter in advance', deadline: 9000, now: 900, waitsSince: 100, patch: { annotations: credit(1100, { seconds: 1000 }) } },
  { when: 'the wait is very long: 10 minutes in advance', deadline: 9000, now: 4100, waitsSince: 100, patch: { annotations: credit(4700, { seconds: 4600 }) } },
  { when: 'the deadline is more than 5 minutes away', annotations: RECORDED, now: 799 },
  { when: 'the deadline is near', annotations: RECORDED, now: 800, patch: { annotations: EXTENDED }, written: 1200 },
  { when: 'Mezzo still manages the field', deadline: 1200, annotations: EXTENDED, managers: OF_MEZZO, now: 801, patch: { annotations: EXTENDED, managedFields: OF_HELM } },
  { when: 'the field is back with its manager', deadline: 1200, annotations: EXTENDED, now: 1100 },
  { when: 'the author has written a new deadline', deadline: 2000, annotations: EXTENDED, now: 900, patch: { annotations: { ...EXTENDED, [OWN_DEADLINE]: null } } },
  { when: 'the Job is suspended', deadline: 1200, annotations: EXTENDED, suspend: true, now: 600, patch: { annotations: credit(500, { seconds: 200, written: 1000, managers: HELM }) }, written: 1000 },
  { when: 'its deadline is restored', annotations: credit(500, { seconds: 200, written: 1000, managers: [...HELM, 'mezzo Update'] }), managers: OF_MEZZO, suspend: true, now: 600, patch: { annotations: NONE, managedFields: OF_HELM } },
  { when: 'the author has removed the deadline', deadline: undefined, annotations: RECORDED, now: 600, patch: { annotations: NONE } },
  { when: 'the Job was resumed after its wait', start: 600, annotations: RECORDED, now: 1500 },
])('the patch if $when', ({ now, waitsSince, patch, written, ...job }) => {
  expect(decideDeadline(jobOf(job), now * 1000, waitsSince && waitsSince * 1000)).toEqual(
    patch && { metadata: patch, ...(written && { spec: { activeDeadlineSeconds: written } }) },
  );
});

test.each<[string, Job, object | undefined]>([
  ['no deadline', { deadline: undefined }, undefined],
  ['a credit', { annotations: RECORDED }, { ownMs: 1_000_000, endMs: 1_300_000 }],
  [
    'an extension',
    { deadline: 1200, annotations: EXTENDED },
    { ownMs: 1_000_000, endMs: 1_300_000 },
  ],
  ['a new start', { start: 450, annotations: RECORDED }, { ownMs: 1_000_000, endMs: 1_500_000 }],
])('the own deadline and the end of a Job with %s', (_what, job, deadline) => {
  expect(deadlineOf(jobOf(job))).toEqual(deadline);
});

test('the bound of the credit in advance has three steps', () => {
  const minutes = [8, 9, 20, 21].map((waited) => maxAheadMs(waited * 60_000) / 60_000);
  expect(minutes).toEqual([2, 5, 5, 10]);
});
