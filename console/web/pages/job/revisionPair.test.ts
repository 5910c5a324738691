import { expect, test } from '@jest/globals';
import { revisionPair } from './revisionPair.ts';

const kept = [9, 14, 13].map((revision) => ({
  metadata: { name: `web-${revision}` },
  revision,
  data: { template: { image: `web:${revision}` } },
}));

test('pairs a revision with the previous stored one, even if their numbers are not consecutive', () => {
  const images = (revision: number) => {
    const pair = revisionPair(kept, revision);
    return typeof pair === 'string'
      ? pair
      : pair.map((data) => /web:\d+/.exec(JSON.stringify(data))?.[0]);
  };
  expect(images(14)).toEqual(['web:13', 'web:14']);
  expect(images(13)).toEqual(['web:9', 'web:13']);
  // No revision before 9 is stored, and revision 12 is not stored at all.
  expect([images(9), images(12)]).toEqual(['forgotten', 'forgotten']);
  expect(images(1)).toBe('first');
});

test('reports a config-only change when the template equals the previous one', () => {
  const data = { template: { image: 'web:9' } };
  const again = [9, 10].map((revision) => ({ metadata: { name: 'web' }, revision, data }));
  expect(revisionPair(again, 10)).toBe('config');
});
