import { expect, test } from '@jest/globals';
import type { FollowedConfig } from '../shared/followedConfig.ts';
import { type ConfigSnapshot, decideFollowed } from './decideFollowed.ts';

const web = { kind: 'ConfigMap', name: 'web' } as const;
const before: FollowedConfig = [{ ...web, first: 'a', hash: 'b', changedAt: 'then' }];

test.each<[string, FollowedConfig, Partial<ConfigSnapshot>, FollowedConfig]>([
  [
    'an object seen for the first time does not count as a change',
    [],
    { hash: 'a' },
    [{ ...web, first: 'a', hash: 'a' }],
  ],
  ['an unchanged object keeps its record', before, { hash: 'b' }, before],
  [
    'a different content hash counts as a change',
    before,
    { hash: 'c' },
    [{ ...web, first: 'a', hash: 'c', changedAt: 'now' }],
  ],
  ['a deleted object keeps its record', before, {}, before],
  ['an object that became unreadable keeps its record', before, { forbidden: 'no' }, before],
  ['a required object is not recorded until it exists', [], {}, []],
  [
    'a missing optional object is recorded with a placeholder hash',
    [],
    { isOptional: true },
    [{ ...web, first: 'none', hash: 'none' }],
  ],
  ['an unreadable optional object is not recorded', [], { isOptional: true, forbidden: 'no' }, []],
])('config that a job watches for changes: %s', (_what, known, read, after) => {
  expect(decideFollowed(known, [{ ...web, isOptional: false, ...read }], 'now')).toEqual(after);
});
