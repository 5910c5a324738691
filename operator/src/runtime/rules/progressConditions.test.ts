import { expect, test } from '@jest/globals';
import type { ReportingKind } from '../../../../common/model/progressReasons.ts';
import { relayed } from '../../../../common/model/reason.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { type StoredCondition, withCondition } from './conditions.ts';
import { stallsAtMs, withMainCondition } from './progressConditions.ts';

/** A reason of the main condition at a time in seconds, and the generation if it is not 1. */
type Step = readonly [reason: string, seconds: number, generation?: number];

function after(kind: ReportingKind, steps: readonly Step[]): readonly StoredCondition[] {
  return steps.reduce<readonly StoredCondition[]>((conditions, [reason, seconds, generation]) => {
    const type = kind === 'AdhocJob' ? 'Succeeded' : 'Ready';
    const status = reason === 'Fine' ? 'True' : 'False';
    const observation = { kind, generation: generation ?? 1, nowIso: isoTime(seconds * 1000) };
    const main = { type, status, reason: relayed(reason), message: 'why' } as const;
    return withMainCondition(conditions, main, observation);
  }, []);
}

const typesOf = (conditions: readonly StoredCondition[]): string =>
  conditions.map(({ type }) => type).join(' ');

test.each<[ReportingKind, string, string]>([
  ['ServiceJob', 'Fine', 'Ready'],
  ['ServiceJob', 'UpdatePaused', 'Ready Reconciling'],
  ['ServiceJob', 'ImagePullBackOff', 'Ready Reconciling'],
  ['ServiceJob', 'RollingBack', 'Ready Stalled'],
  ['ServiceJob', 'PodInvalid', 'Ready Stalled'],
  ['AdhocJob', 'Running', 'Succeeded Reconciling'],
  ['AdhocJob', 'RanTooLong', 'Succeeded Stalled'],
  ['Quota', 'RoleNotFound', 'Ready Reconciling'],
  ['MaintenanceWindow', 'Scheduled', 'Ready'],
])('%s with the new reason %s has the conditions %s', (kind, reason, types) => {
  expect(typesOf(after(kind, [[reason, 0]]))).toBe(types);
});

const MISSING = 'RoleNotFound';
const STALLS: readonly Step[] = [
  [MISSING, 0],
  [MISSING, 30],
];

test.each<[string, readonly Step[], string]>([
  [
    'is in progress for 29 s',
    [
      [MISSING, 0],
      [MISSING, 29],
    ],
    'Ready Reconciling',
  ],
  [
    'is stalled after 30 s',
    [
      [MISSING, 0],
      [MISSING, 20],
      [MISSING, 30],
    ],
    'Ready Stalled',
  ],
  ['stays stalled', [...STALLS, [MISSING, 31]], 'Ready Stalled'],
  [
    'gets the full time after a long update',
    [
      ['Updating', 0],
      [MISSING, 99],
      [MISSING, 100],
    ],
    'Ready Reconciling',
  ],
  ['gets the time again with a new spec', [...STALLS, [MISSING, 99, 2]], 'Ready Reconciling'],
  [
    'is in progress once the Role exists',
    [...STALLS, ['InstancesStarting', 31]],
    'Ready Reconciling',
  ],
  ['has neither condition once it is ready', [...STALLS, ['Fine', 31]], 'Ready'],
])('a job that lacks its Role %s', (_what, steps, types) => {
  expect(typesOf(after('ServiceJob', steps))).toBe(types);
});

test('the conditions do not change while the main condition stays the same', () => {
  for (const reason of ['Updating', 'RolledBack', MISSING])
    expect(
      after('ServiceJob', [
        [reason, 0],
        [reason, 9],
      ]),
    ).toEqual(after('ServiceJob', [[reason, 0]]));
});

test('only a fault within its grace period has a time at which it stalls', () => {
  const times = ['Updating', 'RolledBack', MISSING].map((reason) =>
    stallsAtMs('ServiceJob', after('ServiceJob', [[reason, 5]])),
  );
  expect(times).toEqual([undefined, undefined, 35_000]);
});

test('Stalled stays last when another condition is set later', () => {
  const dropped = {
    type: 'FieldsDropped',
    status: 'True',
    reason: 'FieldsDropped',
    message: '',
  } as const;
  const conditions = withCondition(after('AdhocJob', [['RanTooLong', 0]]), dropped, 1, isoTime(0));
  expect(typesOf(conditions)).toBe('FieldsDropped Succeeded Stalled');
});
