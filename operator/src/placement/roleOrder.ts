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
 * Predicts the order in which the allocator would serve roles after `charge` and `credit`, which
 * change only copies of the role tree's nodes. Two roles are compared where their paths split. One
 * below its guarantee goes first, or else the one with the lower weighted share.
 */
export class RoleOrder {
  readonly #tree: ShareTree;
  readonly #available: Resources;
  readonly #nodes = new Map<number, RankedNode>();
  readonly #paths = new Map<RolePath, readonly RankedNode[]>();

  /** `available` is the room to divide. A guarantee counts as unmet only for resources that it has. */
  constructor(tree: ShareTree, available: Resources) {
    this.#tree = tree;
    this.#available = available;
  }

  charge(role: RolePath, amounts: Resources): void {
    for (const node of this.#pathOf(role)) this.#update(node, add(node.allocated, amounts));
  }

  credit(role: RolePath, amounts: Resources): void {
    for (const node of this.#pathOf(role)) this.#update(node, subtract(node.allocated, amounts));
  }

  /** Returns a negative number if `left` goes first, and 0 for a tie. */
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
      this.#tree.nodesOf(role).map((node) => this.#copyOf(node)),
    );
  }

  #copyOf(node: ShareNode): RankedNode {
    return entryOf(this.#nodes, node.id, () => {
      const ranked = { ...node, share: 0, isBelowGuarantee: false };
      this.#update(ranked, ranked.allocated);
      return ranked;
    });
  }

  #update(node: RankedNode, allocated: Resources): void {
    node.allocated = allocated;
    node.share = (shareOf(allocated, this.#tree.total) * 1000) / node.weightMilli;
    node.isBelowGuarantee = Object.keys(subtract(node.guarantees, allocated)).some(
      (name) => amountOf(this.#available, name) > 0,
    );
  }
}
