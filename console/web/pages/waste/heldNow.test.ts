import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { heldNow } from './heldNow.ts';

test('omits unmeasured rows instead of counting them as unused', () => {
  const rows = new Map<string, Pick<FeedRows['jobs'], 'allocated' | 'used'>>([
    ['a', { allocated: { cpus: 10 }, used: { cpus: 8 } }],
    ['b', { allocated: { cpus: 10 } }],
    ['idle', { allocated: {}, used: {} }],
  ]);
  expect(heldNow(rows, 'cpus')).toEqual([
    { name: 'a', allocated: 10, used: 8 },
    { name: 'idle', allocated: 0, used: 0 },
  ]);
});
