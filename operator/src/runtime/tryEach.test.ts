import { expect, test } from '@jest/globals';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import { tryEach } from './tryEach.ts';

const refusal = new KubeApiError('tooManyRequests', 'slow down', { retryAfterMs: 1_000 });
const conflict = new KubeApiError('conflict', 'stale');

test('continues with other items after a failure, but stops when the API server is overloaded', async () => {
  const begun: number[] = [];
  const work = async (item: number): Promise<void> => {
    begun.push(item);
    await Promise.resolve();
    if (item === 1) throw conflict;
    if (item === 4) throw refusal;
  };
  await expect(tryEach([1, 2, 3], work, 2)).rejects.toBe(conflict);
  expect(begun).toEqual([1, 2, 3]);
  begun.length = 0;
  await expect(tryEach([1, 2, 3, 4, 5, 6, 7, 8], work, 2)).rejects.toBe(refusal);
  expect(begun.length).toBeLessThan(7);
});

test('an earlier conflict does not hide a bug', async () => {
  const bug = new TypeError('x is undefined');
  await expect(tryEach([conflict, bug], (item) => Promise.reject(item))).rejects.toBe(bug);
});
