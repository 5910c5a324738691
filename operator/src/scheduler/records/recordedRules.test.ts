import { expect, test } from '@jest/globals';
import { namesOf } from '../../sharing/rank.ts';
import { rulesOf } from './recordedRules.ts';

const message = 'evicts 2 task(s) on n1 for a Pod; eviction rule "higher priority" or "fair share"';

test.each([
  ['0.7.0', { message }, ['FairShare', 'HigherPriority']],
  ['a release that named no rule', { message: 'evicts 2 task(s) on n1 for a Pod' }, []],
  ['this release', { message, rules: ['BaseShare', 'Guarantee'] }, ['Guarantee', 'BaseShare']],
  ['this release, without victims', { message, rules: [] }, []],
  ['a later release', { message, rules: ['Unknown', 'HigherTier'] }, ['HigherTier']],
])('the rules of an open preemption of %s', (_release, record, names) => {
  expect(namesOf(rulesOf(record))).toEqual(names);
});
