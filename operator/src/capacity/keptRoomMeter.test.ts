import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { KeptRoomMeter } from './keptRoomMeter.ts';

const eng = rolePath('eng');
const web = rolePath('eng/web');
const task = (jobUid: string, cpus: number) => ({ jobUid, role: web, resources: { cpus } });
/** 6 of 10 CPUs are in use, and the update of job `a` sets 3 aside. */
const meter = (): KeptRoomMeter => {
  const roles = [
    { path: eng, weightMilli: 1_000, guarantees: {}, limits: { cpus: 10 } },
    { path: web, weightMilli: 1_000, guarantees: {}, limits: {} },
  ];
  const consumed = new Map<string, Resources>([['eng', { cpus: 6 }]]);
  const kept = [{ jobUid: 'a', job: 'apps/a', role: web, resources: { cpus: 3 } }];
  return new KeptRoomMeter({ roles, consumed }, kept);
};

test('headroom set aside for a job is available to that job but not to others', () => {
  const now = meter();
  expect(now.isKept(task('b', 1))).toBe(false);
  expect(now.isKept(task('b', 2))).toBe(true);
  expect(now.isKept(task('a', 4))).toBe(false);
});

test('a placed task uses up free quota, or the headroom set aside for its own job', () => {
  const now = meter();
  now.take(task('b', 1));
  expect(now.isKept(task('b', 1))).toBe(true);
  now.take(task('a', 2));
  expect(now.isKept(task('b', 1))).toBe(true);
  expect(now.isKept(task('a', 1))).toBe(false);
});

test('a task that exceeds the limit anyway is not blocked here, since the consumed capacity may be held for it', () => {
  const now = meter();
  now.take(task('a', 4));
  expect(now.isKept(task('a', 1))).toBe(false);
});
