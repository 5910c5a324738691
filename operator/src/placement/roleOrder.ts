import type { RolePath } from '../../../common/model/ids.ts';
import { add, amountOf, type Resources, subtract } from '../../../common/model/resources.ts';
import type { ShareNode, ShareTree } from '../allocator/shareTree.ts';

interface RankedNode extends ShareNode {
  allocated: Resources;
  /** The dominant share, divided by the weight. */
  share: number;
  isBelowGuarantee: boolean;
}

/**
 * The order in which the allocator would serve roles after some resources were charged to them or
 * credited. Roles are compared where their paths part: a role below its guarantee goes first, then
 * the role with the lower weighted share.
 */
export class RoleOrder {
  readonly #tree: ShareTree;
  readonly #available: Resources;
  readonly #nodes = new Map<number, RankedNode>();
  readonly #paths = new Map<RolePath, readonly RankedNode[]>();

  /** Only guarantees of the resources in `available` count, since no others can be met. */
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

  /** Negative if `left` goes first, and 0 for a tie. */
  compare(left: RolePath, right: RolePath): number {
    const [first, second] = this.#fork(left, right);
    if (first === undefined || second === undefined) return 0;
    return (
      Number(second.isBelowGuarantee) - Number(first.isBelowGuarantee) || first.share - second.share
    );
  }

  /** True if chance decides which of the two roles is offered an agent. */
  isDrawn(left: RolePath, right: RolePath): boolean {
    return this.#fork(left, right)[0]?.isDrawn === true;
  }

  /** Returns the two siblings at which the paths of the roles part. */
  #fork(left: RolePath, right: RolePath): readonly (RankedNode | undefined)[] {
    const [lefts, rights] = [this.#pathOf(left), this.#pathOf(right)];
    const depth = lefts.findIndex((node, at) => node !== rights[at]);
    return depth < 0 ? [] : [lefts[depth], rights[depth]];
  }

  #pathOf(role: RolePath): readonly RankedNode[] {
    const path = this.#paths.get(role) ?? this.#tree.nodesOf(role).map((node) => this.#enter(node));
    this.#paths.set(role, path);
    return path;
  }

  #enter(node: ShareNode): RankedNode {
    const known = this.#nodes.get(node.id);
    if (known !== undefined) return known;
    const ranked = { ...node, share: 0, isBelowGuarantee: false };
    this.#nodes.set(node.id, ranked);
    this.#rank(ranked, ranked.allocated);
    return ranked;
  }

  #rank(node: RankedNode, allocated: Resources): void {
    const parts = Object.entries(this.#tree.total).map(
      ([name, total]) => amountOf(allocated, name) / total,
    );
    node.allocated = allocated;
    node.share = (Math.max(0, ...parts) * 1000) / node.weightMilli;
    node.isBelowGuarantee = Object.keys(subtract(node.guarantees, allocated)).some(
      (name) => amountOf(this.#available, name) > 0,
    );
  }
}
