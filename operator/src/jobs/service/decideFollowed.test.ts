import { expect, test } from '@jest/globals';
import type { FollowedConfig } from '../shared/followedConfig.ts';
import { type ConfigSnapshot, decideFollowed } from './decideFollowed.ts';

const web = { kind: 'ConfigMap', name: 'web' } as const;
const before: FollowedConfig = [{ ...web, first: 'a', hash: 'b', changedAt: 'then' }];

test.each<[string, FollowedConfig, Partial<ConfigSnapshot>, FollowedConfig]>([
  [
    'is there for the first time is no change',
    [],
    { hash: 'a' },
    [{ ...web, first: 'a', hash: 'a' }],
  ],
  ['is the same stays as it was recorded', before, { hash: 'b' }, before],
  [
    'is another is a change',
    before,
    { hash: 'c' },
    [{ ...web, first: 'a', hash: 'c', changedAt: 'now' }],
  ],
  ['is gone stays as it was recorded', before, {}, before],
  ['may no longer be read stays as it was recorded', before, { forbidden: 'no' }, before],
  ['is not there yet waits', [], {}, []],
  [
    'need not be there is followed from the start',
    [],
    { isOptional: true },
    [{ ...web, first: 'none', hash: 'none' }],
  ],
  ['need not be there and may not be read waits', [], { isOptional: true, forbidden: 'no' }, []],
])('records config that %s', (_what, known, read, after) => {
  expect(decideFollowed(known, [{ ...web, isOptional: false, ...read }], 'now')).toEqual(after);
});
