import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { rollbackLedger } from '../../../test/support/placement/quota.ts';
import { type QuotaUse, quotaVeto, withTask } from './quotaChecks.ts';

const eng = rolePath('eng');
const web = rolePath('eng/web');
const task = (jobUid: string, cpus: number) => ({
  jobUid,
  jobKey: jobUid,
  role: web,
  tier: 'production' as const,
  resources: { cpus },
  revocable: {},
});
/** 6 of 10 CPUs are in use, and the update of job `a` sets 3 aside. */
const initialUse = (): QuotaUse => {
  const roles = [
    { path: eng, weightMilli: 1_000, guarantees: {}, limits: { cpus: 10 } },
    { path: web, weightMilli: 1_000, guarantees: {}, limits: {} },
  ];
  const consumed = new Map<string, Resources>([['eng', { cpus: 6 }]]);
  const kept = rollbackLedger(roles, { ...task('a', 3), priority: 0 });
  return { roles, consumed, kept };
};
const vetoOf = (use: QuotaUse, jobUid: string, cpus: number) =>
  quotaVeto(use, task(jobUid, cpus))?.code;

test('headroom set aside for a job is available to that job but not to others', () => {
  expect(vetoOf(initialUse(), 'b', 1)).toBeUndefined();
  expect(vetoOf(initialUse(), 'b', 2)).toBe('KeptForRollback');
  expect(vetoOf(initialUse(), 'a', 4)).toBeUndefined();
});

test('a placed task consumes free quota, or the headroom set aside for its own job', () => {
  const afterB = withTask(initialUse(), task('b', 1), 1);
  expect(vetoOf(afterB, 'b', 1)).toBe('KeptForRollback');
  const afterBoth = withTask(afterB, task('a', 2), 1);
  expect(vetoOf(afterBoth, 'b', 1)).toBe('KeptForRollback');
  expect(vetoOf(afterBoth, 'a', 1)).toBeUndefined();
  expect(vetoOf(withTask(initialUse(), task('a', 3), 1), 'b', 1)).toBeUndefined();
});

test('an update keeps no headroom from a task that may preempt its job', () => {
  const urgent = { ...task('b', 2), role: web, tier: 'production', priority: 1 } as const;
  expect(quotaVeto(initialUse(), urgent)).toBeUndefined();
  expect(quotaVeto(initialUse(), { ...urgent, priority: 0 })?.code).toBe('KeptForRollback');
});
