import { setImmediate as settle } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { FairSemaphore } from './fairSemaphore.ts';

test('each group that keeps its permits leaves half of the free ones', async () => {
  const permits = new FairSemaphore(4);
  let served = '';
  for (const group of 'aaaaabbbbbccccc') void permits.acquire(group).then(() => (served += group));
  await settle();
  expect([served, permits.waiting]).toEqual(['aaaabbc', 8]);
});

test('groups take turns, and an aborted caller takes no permit', async () => {
  const permits = new FairSemaphore(1);
  const [release] = await Promise.all([permits.acquire('first'), permits.acquire('hangs')]);
  await expect(permits.acquire('gone', AbortSignal.abort('late'))).rejects.toBe('late');
  let served = '';
  for (const group of 'aaabb')
    void permits.acquire(group).then((leave) => {
      served += group;
      return leave();
    });
  release();
  await settle();
  expect(served).toBe('ababa');
});
