import { expect, test } from '@jest/globals';
import { GRADES } from '../../../common/model/grade.ts';
import { rolePath } from '../../../common/model/ids.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { COVERS } from './decideEntitlements.ts';
import { compareRanks, type Rank, ruleFor } from './rank.ts';

const ranks: fc.Arbitrary<Rank> = fc.record({
  role: fc.constantFrom('a', 'b').map(rolePath),
  tier: fc.constantFrom('production', 'preemptible', 'revocable'),
  priority: fc.nat(1),
  cover: fc.constantFrom(undefined, ...COVERS),
  grade: fc.constantFrom(...GRADES),
  onlyReclaims: fc.boolean(),
});

const SPARE: Rank = { role: rolePath('a'), tier: 'preemptible', priority: 0 };
const OTHER = { role: rolePath('b') };

test.each<{ name: string; first: Partial<Rank>; second: Partial<Rank> }>([
  { name: 'a tier, a cover', first: { tier: 'production' }, second: { cover: 'guaranteed' } },
  { name: 'a guarantee, a base share', first: { cover: 'guaranteed' }, second: { cover: 'base' } },
  { name: 'a base share, a fair share', first: { cover: 'base' }, second: { cover: 'entitled' } },
  { name: 'a cover, a priority', first: { cover: 'entitled' }, second: { priority: 9 } },
  { name: 'a priority, a grade', first: { priority: 1 }, second: { grade: 3 } },
  { name: 'essential, spare', first: { grade: 2 }, second: { grade: 1 } },
])('the first goes before the second: $name', ({ first, second }) => {
  expect(compareRanks({ ...SPARE, ...first }, { ...SPARE, ...second })).toBeGreaterThan(0);
  expect(compareRanks({ ...SPARE, ...second }, { ...SPARE, ...first })).toBeLessThan(0);
});

test('priority and grade mean nothing between two roles', () => {
  expect(compareRanks({ ...SPARE, ...OTHER, priority: 9, grade: 3 }, SPARE)).toBe(0);
});

test('a victim cannot evict the task that evicts it, nor one that could evict that task', () => {
  let chains = 0;
  const property = fc.property(ranks, ranks, ranks, (first, second, third) => {
    if (ruleFor(first, second) === undefined) return;
    expect(ruleFor(second, first)).toBeUndefined();
    if (ruleFor(second, third) === undefined) return;
    chains += 1;
    expect(ruleFor(third, first)).toBeUndefined();
  });
  fc.assert(property, { numRuns: 3000 });
  expect(chains).toBeGreaterThan(20);
});

test('between roles, only a strictly higher rank evicts, even in a rollout', () => {
  let evictions = 0;
  const property = fc.property(ranks, fc.boolean(), ranks, (rank, isGrowing, running) => {
    const waiting = { ...rank, isGrowing };
    if (waiting.role === running.role || ruleFor(waiting, running) === undefined) return;
    evictions += 1;
    expect(compareRanks(waiting, running)).toBeGreaterThan(0);
  });
  fc.assert(property, { numRuns: 3000 });
  expect(evictions).toBeGreaterThan(100);
});
