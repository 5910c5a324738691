import type { RolePath } from '../../../common/model/ids.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { add, amountOf, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ShareNode, ShareTree } from '../allocator/shareTree.ts';
import { shareOf } from './userShares.ts';

interface RankedNode extends ShareNode {
  allocated: Resources;
  /** The role's dominant share, divided by its weight. */
  share: number;
  isBelowGuarantee: boolean;
}

/**
 * Predicts the order in which the allocator would serve roles if their allocations changed. Two
 * roles are compared at the level of the role tree where their paths split: `eng/web` and `ops/db`
 * are compared as `eng` and `ops`. A role below its guarantee goes first. Otherwise the role with
 * the lower weighted share goes first.
 */
export class RoleOrder {
  readonly #tree: ShareTree;
  readonly #available: Resources;
  readonly #nodes = new Map<number, RankedNode>();
  readonly #paths = new Map<RolePath, readonly RankedNode[]>();

  /**
   * The parameter `available` is the room to divide among the roles. A role counts as below its
   * guarantee only if this room has a resource that the role needs to reach the guarantee. Other
   * resources would not help the role to reach it.
   */
  constructor(tree: ShareTree, available: Resources) {
    this.#tree = tree;
    this.#available = available;
  }

  charge(role: RolePath, amounts: Resources): void {
    for (const node of this.#pathOf(role)) this.#rank(node, add(node.allocated, amounts));
  }

  credit(role: RolePath, amounts: Resources): void {
    for (const node of this.#pathOf(role)) this.#rank(node, subtract(node.allocated, amounts));
  }

  /**
   * Returns a negative number if `left` goes first, a positive number if `right` does, and 0 for a
   * tie.
   */
  compare(left: RolePath, right: RolePath): number {
    const [first, second] = this.#siblingAncestors(left, right);
    if (first === undefined || second === undefined) return 0;
    if (first.isBelowGuarantee !== second.isBelowGuarantee) return first.isBelowGuarantee ? -1 : 1;
    return first.share - second.share;
  }

  /** Returns the roles where the two paths split: `eng` and `ops` for `eng/a` and `ops/b`. */
  #siblingAncestors(left: RolePath, right: RolePath): readonly (RankedNode | undefined)[] {
    const lefts = this.#pathOf(left);
    const rights = this.#pathOf(right);
    const depth = lefts.findIndex((node, at) => node !== rights[at]);
    return depth < 0 ? [] : [lefts[depth], rights[depth]];
  }

  #pathOf(role: RolePath): readonly RankedNode[] {
    return entryOf(this.#paths, role, () =>
      this.#tree.nodesOf(role).map((node) => this.#enter(node)),
    );
  }

  #enter(node: ShareNode): RankedNode {
    return entryOf(this.#nodes, node.id, () => {
      const ranked = { ...node, share: 0, isBelowGuarantee: false };
      this.#rank(ranked, ranked.allocated);
      return ranked;
    });
  }

  #rank(node: RankedNode, allocated: Resources): void {
    node.allocated = allocated;
    node.share = (shareOf(allocated, this.#tree.total) * 1000) / node.weightMilli;
    node.isBelowGuarantee = Object.keys(subtract(node.guarantees, allocated)).some(
      (name) => amountOf(this.#available, name) > 0,
    );
  }
}
