import { expect, test } from '@jest/globals';
import { compareSeed } from './compare.ts';

// In 21 and 27 a job without Pods gets a sidecar, and in 23 a StatefulSet creates its next Pods.
test.each([3, 9, 21, 23, 27])(
  'the copy names the stops of seed %d by Pod and rule',
  async (seed) => {
    const { matched, missed, extra, errors } = await compareSeed(seed);
    expect({ missed, extra, errors }).toEqual({ missed: [], extra: [], errors: [] });
    expect(matched.length).toBeGreaterThan(0);
  },
);

test('the comparison fails for a copy that does not get the change', async () => {
  expect((await compareSeed(3, { blind: true })).missed).not.toEqual([]);
});
