import { expect, test } from '@jest/globals';
import type { OwnerReading } from '../../../../common/model/guest.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import {
  awaitsOwner,
  decideReading,
  mayDescend,
  readingKeysOf,
  unreadFault,
  whyUnreadable,
} from './readings.ts';

const of = { kind: 'Job', name: 'etl' };
const UNREAD: OwnerReading = { of, isRead: false };
const READ: OwnerReading = { of, isRead: true };
const IN_GROUP = { schedulingGroup: { podGroupName: 'etl' } };
const owner = 'Job/etl';

// biome-ignore format: a table
test.each<[string, OwnerReading | undefined, boolean, string | undefined]>([
  ['is not needed', undefined, false, undefined],
  ['is not read yet', UNREAD, true, undefined],
  ['is read', READ, false, undefined],
  ['cannot be read', { ...UNREAD, error: 'forbidden' }, true, 'Job etl could not be read: forbidden'],
  ['has a missing PodGroup', { ...READ, group: { kind: 'missing' } }, false, undefined],
  ['has a PodGroup that cannot be read', { ...READ, group: { kind: 'unreadable', error: 'forbidden' } }, false, 'PodGroup etl could not be read: forbidden'],
])('a guest whose owner %s', (_case, reading, awaits, why) => {
  const pod = guestPod('a', 'gated', { owner, spec: IN_GROUP, guest: reading ? { reading } : {} });
  expect(awaitsOwner(pod)).toBe(awaits);
  expect(whyUnreadable(pod)).toBe(why);
  expect(readingKeysOf(pod)).toEqual(reading ? [expect.stringContaining(`${pod.metadata.namespace}/`)] : []);
});

// biome-ignore format: a table
test.each([
  ['gated', UNREAD, /read the labels and spec of Job etl$/],
  ['gated', { ...UNREAD, error: 'forbidden' }, /of Job etl: forbidden$/],
  ['gated', READ, undefined],
  ['ready', UNREAD, undefined],
] as const)('only a gated Pod waits for its owner to be read: %s, %j', (phase, reading, message) => {
  expect(unreadFault(guestPod('a', phase, { owner }), reading)).toEqual(message && { reason: 'Pending', message: expect.stringMatching(message) });
});

// biome-ignore format: a table
test.each([
  ['a Pod that needs nothing from it', 'gated', {}, undefined, false, undefined],
  ['a gated Pod that may have a parent', 'gated', {}, undefined, true, UNREAD],
  ['a running Pod that may have a parent', 'ready', {}, undefined, true, undefined],
  ['a Pod of a PodGroup', 'gated', IN_GROUP, undefined, false, UNREAD],
  ['a Pod of a PodGroup, once', 'gated', IN_GROUP, READ, false, READ],
  ['an ended Pod of a PodGroup', 'failed', IN_GROUP, UNREAD, false, undefined],
] as const)('whether the owner is read for %s', (...[, phase, spec, reading, hasParents, expected]) => {
  expect(decideReading(guestPod('a', phase, { owner, spec }), { reading, hasParents: () => hasParents })).toEqual(expected);
});

test('a Pod without a controller has no parent', () => {
  expect(mayDescend(guestPod('a', 'gated', { owner: '' }))).toBe(false);
});
