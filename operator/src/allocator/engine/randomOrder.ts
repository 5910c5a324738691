import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { NONE, ROOT, type RoleTree } from './roleTree.ts';

/**
 * Returns the roles in a weighted random order. A role's probability is its fraction of the total
 * weight of its siblings and itself, multiplied by its parent's probability.
 * Source: Mesos `sorter/random/sorter.cpp` (weighted shuffle: draw u^(1/weight), largest first).
 */
export function randomOrder(
  tree: RoleTree,
  rng: { next(): number },
  includesClosed: boolean,
): readonly number[] {
  const drawn: { readonly role: number; readonly key: number }[] = [];
  const enter = (parent: number, relative: number): void => {
    const rows = [...membersOf(tree, parent, includesClosed)].sort((left, right) =>
      comparePaths(tree.shares.names[left] as string, tree.shares.names[right] as string),
    );
    let sum = 0;
    for (const row of rows) sum += tree.shares.weightIn(row);
    for (const row of rows) {
      const weight = (relative * tree.shares.weightIn(row)) / sum;
      if (tree.isLeaf[row] === 1) drawn.push({ role: parent, key: keyOf(weight, rng) });
      else if (tree.leaf[row] === NONE) drawn.push({ role: row, key: keyOf(weight, rng) });
      else enter(row, weight);
    }
  };
  enter(ROOT, 1);
  return drawn.sort((left, right) => right.key - left.key).map((draw) => draw.role);
}

/**
 * Returns a role's children: the open group, then optionally the closed group, each sorted by
 * share.
 */
export function childrenOf(tree: RoleTree, parent: number, includesClosed: boolean): Int32Array {
  const open = tree.open[parent];
  const closed = includesClosed ? tree.closed[parent] : undefined;
  open?.reorder();
  closed?.reorder();
  const rows = new Int32Array((open?.size ?? 0) + (closed?.size ?? 0));
  if (open !== undefined) rows.set(open.members());
  if (closed !== undefined) rows.set(closed.members(), open?.size ?? 0);
  return rows;
}

/**
 * Picks one of the first `left` rows at random, in proportion to weight, and swaps it to the end of
 * that range.
 *
 * Repeating this for all rows is equivalent to the weighted shuffle in `randomOrder`, for one level
 * of the tree. A walk that ends early needs fewer draws.
 */
export function drawNext(
  tree: RoleTree,
  rows: Int32Array,
  left: number,
  rng: { next(): number },
): number {
  let sum = 0;
  for (let at = 0; at < left; at++) sum += tree.shares.weightIn(rows[at] as number);
  let over = rng.next() * sum;
  let at = 0;
  for (; at < left - 1; at++) {
    over -= tree.shares.weightIn(rows[at] as number);
    if (over < 0) break;
  }
  const drawn = rows[at] as number;
  rows[at] = rows[left - 1] as number;
  rows[left - 1] = drawn;
  return drawn;
}

function* membersOf(
  tree: RoleTree,
  parent: number,
  includesClosed: boolean,
): Generator<number, void> {
  const groups = includesClosed ? [tree.open[parent], tree.closed[parent]] : [tree.open[parent]];
  for (const group of groups)
    for (let at = 0; at < (group?.size ?? 0); at++) yield group?.at(at) as number;
}

/**
 * Returns the logarithm of u^(1/weight). The logarithm sorts in the same order as the value itself,
 * and stays precise for small weights.
 */
function keyOf(weight: number, rng: { next(): number }): number {
  return Math.log(Math.max(rng.next(), Number.MIN_VALUE)) / weight;
}
