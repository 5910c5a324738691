import { expect, test } from '@jest/globals';
import { refusalOf } from './refusalOf.ts';

test.each([
  ['Quota', 'Reconciling', 'LimitBelowConsumption', 'why'],
  ['ServiceJob', 'Stalled', 'PodInvalid', 'why'],
  ['ServiceJob', 'Stalled', 'TemplateHeldBack', 'why'],
  ['ServiceJob', 'Reconciling', 'InstancesPending', undefined],
  ['ServiceJob', 'Stalled', 'UpdateAborted', undefined],
  ['Quota', 'Ready', 'InEffect', undefined],
] as const)('a %s that is %s with %s has the refusal %s', (kind, type, reason, refusal) => {
  expect(refusalOf(kind, [{ type, reason, message: 'why' }])).toBe(refusal);
});
