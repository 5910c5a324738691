import { expect, test } from '@jest/globals';
import type { PoolObject } from '../../../../../common/schema/mezzoKinds.ts';
import { poolChoice } from '../../../../../test/support/poolChoice.ts';
import type { PoolChoice } from '../../queue/decidePoolWait.ts';
import { poolTerms } from './poolTerms.ts';

const selecting = (name: string, selector: Record<string, string>) =>
  poolChoice(name, 0, { selector });
const DEFAULT = [poolChoice('default')];
const HOST = { 'kubernetes.io/hostname': 'n' };
const KARPENTER = 'karpenter.sh/nodepool';

// biome-ignore format: a table
test.each<{ when: string; specs: Record<string, Partial<PoolObject['spec']>>; pools: PoolChoice[]; terms: string[] }>([
  { when: 'its Pool comes first', specs: { a: { selector: { x: '1' } }, b: { selector: { y: '1' } } }, pools: [selecting('a', { x: '1' })], terms: ['x In 1'] },
  { when: 'another Pool could take the node', specs: { a: { selector: { x: '1', z: '1' } }, b: {} }, pools: [selecting('b', { y: '1' })], terms: ['y In 1, x NotIn 1', 'y In 1, z NotIn 1'] },
  { when: 'its own label rules that Pool out', specs: { a: { selector: { x: '1', z: '1' } }, b: {} }, pools: [selecting('b', { x: '2' })], terms: ['x In 2'] },
  { when: 'both need the same label', specs: { a: { selector: { x: '1', z: '1' } }, b: {} }, pools: [selecting('b', { x: '1' })], terms: ['x In 1, z NotIn 1'] },
  { when: 'one label escapes two Pools', specs: { a: { selector: { x: '1' } }, b: { selector: { x: '1', z: '1' } } }, pools: DEFAULT, terms: ['x NotIn 1'] },
  { when: 'it stands for further values', specs: { gpu: { byLabel: 'g' } }, pools: [poolChoice('gpu', 0, { otherValues: { key: 'g', except: ['t4'] } })], terms: ['g Exists, g NotIn t4'] },
  { when: 'it stands for all values', specs: { gpu: { byLabel: 'g' } }, pools: [poolChoice('gpu', 0, { otherValues: { key: 'g', except: [] } })], terms: ['g Exists'] },
  { when: 'Karpenter would ignore the first term', specs: { k: { byLabel: KARPENTER } }, pools: [...DEFAULT, selecting('k/spot', { [KARPENTER]: 'spot' })], terms: [`${KARPENTER} In spot`, `${KARPENTER} DoesNotExist`] },
  { when: 'the pool names a node', specs: { a: { selector: HOST } }, pools: [selecting('a', HOST)], terms: [] },
  { when: 'another pool names a node', specs: { a: { selector: HOST } }, pools: DEFAULT, terms: [''] },
])('the terms for a new node of a pool if $when', ({ specs, pools, terms }) => {
  const objects = Object.entries(specs).map(([name, spec]) => ({ metadata: { name }, spec }));
  const found = poolTerms(objects, pools).map((term) => term.map(({ key, operator, values = [] }) => [key, operator, ...values].join(' ')).join(', '));
  expect(found).toEqual(terms);
});
