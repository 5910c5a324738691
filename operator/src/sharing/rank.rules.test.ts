import { expect, test } from '@jest/globals';
import { nameRules } from '../../../common/explain/evictionRules.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { EVICTION_RULES, isForShare, isReclaim, needsReclaim, type Rank, ruleFor } from './rank.ts';

const SPARE: Rank = { role: rolePath('a'), tier: 'preemptible', priority: 0 };
const [PRODUCTION, REVOCABLE] = [{ tier: 'production' }, { tier: 'revocable' }] as const;

// biome-ignore format: a table
test.each<{ when: string; waiting: Partial<Rank>; running?: Partial<Rank>; rule?: keyof typeof EVICTION_RULES; reclaims?: 'share' | 'guarantee' }>([
  { when: 'production waits', waiting: PRODUCTION, rule: 'higherTier' },
  { when: 'it only reclaims', waiting: { ...PRODUCTION, onlyReclaims: true } },
  { when: 'both are production', waiting: { ...PRODUCTION, cover: 'guaranteed' }, running: PRODUCTION },
  { when: 'it is guaranteed', waiting: { cover: 'guaranteed' }, running: { cover: 'base' }, rule: 'guarantee', reclaims: 'guarantee' },
  { when: 'it is entitled', waiting: { cover: 'entitled' }, rule: 'fairShare', reclaims: 'share' },
  { when: 'it is within its base share', waiting: { cover: 'base' }, running: { cover: 'entitled' }, rule: 'baseShare', reclaims: 'share' },
  { when: 'it has the higher priority', waiting: { ...PRODUCTION, priority: 1 }, running: PRODUCTION, rule: 'higherPriority' },
  { when: 'that is all that a higher tier has', waiting: { priority: 1 }, running: REVOCABLE },
  { when: 'both are revocable', waiting: { ...REVOCABLE, priority: 1 }, running: REVOCABLE },
  { when: 'it is essential', waiting: { grade: 2 }, rule: 'essentialTask' },
  { when: 'it is essential production', waiting: { ...PRODUCTION, grade: 2 }, running: PRODUCTION },
  { when: 'it grows', waiting: { isGrowing: true }, rule: 'largerReplacement' },
  { when: 'it grows beside an essential task', waiting: { isGrowing: true }, running: { grade: 2 } },
  { when: 'it grows beside a higher priority', waiting: { isGrowing: true }, running: { priority: 1 } },
])('the rule by which a task evicts another if $when: $rule', ({ waiting, running, rule, reclaims }) => {
  const found = ruleFor({ ...SPARE, ...waiting }, { ...SPARE, ...running });
  expect(found).toBe(rule && EVICTION_RULES[rule]);
  expect([isReclaim(found), isForShare(found)]).toEqual([reclaims !== undefined, reclaims === 'share']);
});

test('a task needs reclaim unless it is revocable or preempts by its tier', () => {
  const all = [{}, { ...PRODUCTION, onlyReclaims: true }, PRODUCTION, REVOCABLE];
  expect(all.map((rank) => needsReclaim({ ...SPARE, ...rank }))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test('a message names each rule by its title', () => {
  expect(nameRules(['HigherTier', 'Guarantee'])).toBe('eviction rule "higher tier" or "guarantee"');
});
