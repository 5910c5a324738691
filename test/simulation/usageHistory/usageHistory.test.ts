import { afterEach, expect, test } from '@jest/globals';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { begin, events, FAIR, job, play, stage, usageHistoryOf } from './scene.ts';

afterEach(() => expect(stage.close([]).violations).toEqual([]));

test('a heavy past user gets less, is told why, and is equal again later', async () => {
  expect(await begin(FAIR, job('a'))).toBe('8:0');
  expect(usageHistoryOf('a')).toEqual([
    { name: 'default', used: expect.stringMatching(/^96/), due: '100.0%', factor: '1.00' },
  ]);
  expect(await play(25, job('b'))).toBe('2:6');
  expect(JSON.stringify([...stage.api.all(SERVICE_JOBS)])).toMatch(
    /usage history multiplies the weight of role a by 0\.[23]\d \([89]\d% used, 50% due\)/,
  );
  expect(await play(480)).toBe('4:4');
  expect(JSON.stringify([...stage.api.all(SERVICE_JOBS)])).not.toContain('usage history');
  expect(events()).not.toContain('PastUse');
});
