import { expect, test } from '@jest/globals';
import type { CronJobObject } from '../../../common/schema/mezzoKinds.ts';
import { cronJobActions } from './cronJobActions.ts';

const job = (manager: string): CronJobObject =>
  ({
    metadata: { name: 'nightly', namespace: 'data', managedFields: [{ manager }] },
    spec: { schedule: '@daily', jobTemplate: { spec: { role: 'data' } } },
  }) as unknown as CronJobObject;

const warnings = (manager: string): readonly (readonly string[])[] =>
  cronJobActions(job(manager)).shown.map((action) => {
    const decided = action.decide({});
    return typeof decided === 'string' ? [] : decided.warnings;
  });

test('warns that a change to a GitOps-managed object may be reverted', () => {
  const [suspend = [], run] = warnings('argocd-controller');
  expect(suspend.at(-1)).toBe('Argo CD manages this object and may revert your change');
  // A manual run creates a new object, so it gets no warning.
  expect(run).toEqual([]);
  expect(warnings('kubectl')[0]).toHaveLength(1);
});
