import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { ShareNode } from '../allocator/shareTree.ts';
import { RoleOrder } from './roleOrder.ts';

type Nodes = Readonly<Record<string, Partial<ShareNode>>>;
const PATHS = ['a', 'a/x', 'a/y', 'b'];
const has = (cpus: number, more: Partial<ShareNode> = {}) => ({ allocated: { cpus }, ...more });

function orderOf(nodes: Nodes): RoleOrder {
  const nodesOf = (role: string) =>
    PATHS.flatMap((path, id) =>
      role.startsWith(path)
        ? { id, weightMilli: 1000, allocated: {}, guarantees: {}, ...nodes[path] }
        : [],
    );
  return new RoleOrder({ total: { cpus: 10, gpus: 10 }, nodesOf }, { cpus: 1 });
}

// biome-ignore format: a table
test.each<{ when: string; nodes: Nodes; other?: string; sign: number }>([
  { when: 'its parent has the lower share', nodes: { a: has(2), 'a/x': has(9), b: has(3) }, sign: -1 },
  { when: 'the other has the higher weight', nodes: { a: has(2), b: has(3, { weightMilli: 2000 }) }, sign: 1 },
  { when: 'the other is below its guarantee', nodes: { a: has(2), b: has(3, { guarantees: { cpus: 4, gpus: 1 } }) }, sign: 1 },
  { when: 'the other has just its guarantee', nodes: { a: has(2), b: has(3, { guarantees: { cpus: 3 } }) }, sign: -1 },
  { when: 'that guarantee needs what is not available', nodes: { a: has(2), b: has(3, { guarantees: { gpus: 1 } }) }, sign: -1 },
  { when: 'its sibling has the lower share', nodes: { 'a/x': has(2), 'a/y': has(1) }, other: 'a/y', sign: 1 },
  { when: 'the other is the same role', nodes: {}, other: 'a/x', sign: 0 },
  { when: 'the other is unknown', nodes: { a: has(2) }, other: 'c', sign: 0 },
])('a sub-role compares as $sign if $when', ({ nodes, other = 'b', sign }) => {
  const [order, left, right] = [orderOf(nodes), rolePath('a/x'), rolePath(other)];
  expect([order.compare(left, right), order.compare(right, left)].map(Math.sign)).toEqual([sign, 0 - sign]);
});

test('a charge and a credit count for the parent too', () => {
  const order = orderOf({ b: has(1) });
  const sign = () => Math.sign(order.compare(rolePath('a/y'), rolePath('b')));
  order.charge(rolePath('a/x'), { cpus: 2 });
  expect(sign()).toBe(1);
  order.credit(rolePath('a/x'), { cpus: 1 });
  expect(sign()).toBe(0);
});
