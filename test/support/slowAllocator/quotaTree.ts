import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../../../operator/src/allocator/types.ts';

/**
 * The amounts remaining under a limit. A resource that is not listed is unlimited, and zero means
 * that nothing remains.
 */
export type Room = Readonly<Record<string, number>>;

type Amounts = Record<string, number>;

interface QuotaNode {
  readonly path: string;
  readonly parent: QuotaNode | undefined;
  readonly children: QuotaNode[];
  readonly guarantees: Resources;
  readonly limits: Room;
  readonly consumed: Amounts;
}

/**
 * Guarantees, limits and consumption of the role tree during one cycle.
 *
 * *Consumed* is the sum of a role's reservations (used or not) and unreserved non-revocable
 * allocations, including sub-roles.
 * *Unmet* is the amount still needed to satisfy the guarantees of the role or its sub-roles, capped
 * by its limit.
 * In `mezzo` mode limits and guarantees apply at every level, so a role never exceeds an ancestor's
 * limit, and an unmet guarantee reserves its amount within every ancestor's limit. In `mesos` mode
 * they apply only to top-level roles.
 * Source: Mesos `hierarchical.cpp` for the top level; the lower levels are a Mezzo extension.
 */
export class QuotaTree {
  private readonly nodes = new Map<string, QuotaNode>();
  private readonly topLevel: QuotaNode[] = [];
  private readonly specs = new Map<string, RoleSpec>();
  private readonly mode: 'mezzo' | 'mesos';
  private readonly hasGuarantees: boolean;
  private unmetCache = new Map<QuotaNode, Resources>();

  constructor(specs: readonly RoleSpec[], mode: 'mezzo' | 'mesos') {
    this.mode = mode;
    const binding = specs.filter((spec) => mode === 'mezzo' || parentPath(spec.path) === undefined);
    for (const spec of binding) this.specs.set(spec.path, spec);
    for (const spec of binding) this.nodeOf(spec.path);
    this.hasGuarantees = binding.some((spec) => Object.keys(spec.guarantees).length > 0);
  }

  /** Charges a role and its ancestors. */
  consume(role: string, amounts: Resources): void {
    for (
      let node: QuotaNode | undefined = this.nodeOf(role);
      node !== undefined;
      node = node.parent
    )
      for (const name in amounts)
        node.consumed[name] = (node.consumed[name] ?? 0) + amountOf(amounts, name);
    if (this.hasGuarantees) this.unmetCache = new Map();
  }

  consumedOf(role: string): Resources {
    return { ...this.nodes.get(role)?.consumed };
  }

  /** Returns every known role path, including ancestors, in sorted order. */
  paths(): readonly string[] {
    return [...this.nodes.keys()].toSorted(comparePaths);
  }

  /**
   * Returns the amounts still allowed by the limits of the role and its ancestors. Ignores other
   * roles' guarantees.
   */
  hardRoom(role: string): Room {
    const room: Amounts = {};
    for (const node of this.bindingChain(role))
      for (const name in node.limits) tighten(room, name, limitLeft(node, name));
    return room;
  }

  /** Like `hardRoom`, minus the unmet guarantees of other roles under the same limits. */
  roomBesideGuarantees(role: string): Room {
    const room: Amounts = {};
    const held: Amounts = {};
    let below: QuotaNode | undefined;
    for (const node of this.bindingChain(role)) {
      this.addUnmetOfChildren(held, node.children, below);
      for (const name in node.limits)
        tighten(room, name, Math.max(0, limitLeft(node, name) - (held[name] ?? 0)));
      below = node;
    }
    return room;
  }

  /**
   * Returns the amounts that the role may take under a guarantee. That is either the role's own
   * guarantee, or the part of an ancestor's guarantee that sibling roles do not need. The limits of
   * the roles in between still apply. Empty if no guarantee is unmet.
   */
  guaranteeRoom(role: string): Resources {
    if (!this.hasGuarantees) return {};
    const guaranteeRoom: Amounts = {};
    const held: Amounts = {};
    const room: Amounts = {};
    let below: QuotaNode | undefined;
    for (const node of this.bindingChain(role)) {
      this.addUnmetOfChildren(held, node.children, below);
      const taken = (name: string): number => (node.consumed[name] ?? 0) + (held[name] ?? 0);
      for (const name in node.guarantees) {
        const open = Math.min(
          amountOf(node.guarantees, name) - taken(name),
          room[name] ?? Number.POSITIVE_INFINITY,
        );
        if (open > (guaranteeRoom[name] ?? 0)) guaranteeRoom[name] = open;
      }
      for (const name in node.limits) tighten(room, name, (node.limits[name] ?? 0) - taken(name));
      below = node;
    }
    return guaranteeRoom;
  }

  /**
   * Returns the amounts that must stay free in the cluster for unmet guarantees, if the role is
   * offered more than `granted`. `granted` is the part of the offer that a guarantee covers.
   * Resources with no unmet guarantee are omitted.
   */
  heldFrom(role: string, granted: Resources): Resources {
    const held: Amounts = {};
    if (!this.hasGuarantees) return held;
    if (this.mode === 'mesos') {
      this.addUnmetOfChildren(held, this.topLevel, undefined);
      for (const name in held)
        held[name] = Math.max(0, (held[name] ?? 0) - amountOf(granted, name));
      return held;
    }
    let below: QuotaNode | undefined;
    for (const node of this.bindingChain(role)) {
      this.addUnmetOfChildren(held, node.children, below);
      below = node;
    }
    this.addUnmetOfChildren(held, this.topLevel, below);
    return held;
  }

  /** Returns the tree nodes whose quota applies to the role, nearest first. */
  private bindingChain(role: string): readonly QuotaNode[] {
    const node = this.nodeOf(role);
    if (this.mode === 'mesos') return [node];
    return pathAndAncestors(role).map((path) => this.nodeOf(path));
  }

  private addUnmetOfChildren(
    held: Amounts,
    children: readonly QuotaNode[],
    except: QuotaNode | undefined,
  ): void {
    if (!this.hasGuarantees) return;
    for (const child of children) {
      if (child === except) continue;
      const unmet = this.unmetOf(child);
      for (const name in unmet) held[name] = (held[name] ?? 0) + amountOf(unmet, name);
    }
  }

  private unmetOf(node: QuotaNode): Resources {
    const cached = this.unmetCache.get(node);
    if (cached !== undefined) return cached;
    const unmet: Amounts = {};
    this.addUnmetOfChildren(unmet, node.children, undefined);
    for (const name in node.guarantees) {
      const own = amountOf(node.guarantees, name) - (node.consumed[name] ?? 0);
      if (own > (unmet[name] ?? 0)) unmet[name] = own;
    }
    for (const name in unmet)
      if (node.limits[name] !== undefined)
        unmet[name] = Math.min(unmet[name] ?? 0, limitLeft(node, name));
    this.unmetCache.set(node, unmet);
    return unmet;
  }

  private nodeOf(path: string): QuotaNode {
    const existing = this.nodes.get(path);
    if (existing !== undefined) return existing;
    const above = parentPath(path);
    const parent = above === undefined ? undefined : this.nodeOf(above);
    const spec = this.specs.get(path);
    const node: QuotaNode = {
      path,
      parent,
      children: [],
      guarantees: spec?.guarantees ?? {},
      limits: spec?.limits ?? {},
      consumed: {},
    };
    (parent?.children ?? this.topLevel).push(node);
    this.nodes.set(path, node);
    return node;
  }
}

function limitLeft(node: QuotaNode, name: string): number {
  return Math.max(0, (node.limits[name] ?? 0) - (node.consumed[name] ?? 0));
}

function tighten(room: Amounts, name: string, left: number): void {
  room[name] = Math.min(room[name] ?? left, left);
}

/** Returns `room − taken`. Zeros are kept, because an absent resource would mean unlimited. */
export function roomAfter(room: Room, taken: Resources): Room {
  const rest: Amounts = {};
  for (const name in room) rest[name] = Math.max(0, (room[name] ?? 0) - amountOf(taken, name));
  return rest;
}
