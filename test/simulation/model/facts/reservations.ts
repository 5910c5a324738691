import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { QuotaObject, ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { QUOTAS, RESERVATIONS } from '../../../../common/schema/mezzoKinds.ts';
import { type Amounts, isWithin, namesIn, type Resource, readAmounts, sum } from './amounts.ts';
import { largest, waitersSince } from './demand.ts';
import { type Edit, type Facts } from './facts.ts';
import { Setting } from './setting.ts';

type Spec = ReservationObject['spec'];

/** One Reservation on one node. */
export interface Pool {
  readonly name: string;
  readonly role: string;
  readonly parent: string | undefined;
  readonly amounts: Amounts;
}

const selects = ({ agent, selector = {} }: Spec, { metadata }: Node): boolean =>
  agent === undefined
    ? Object.entries(selector).every(([key, value]) => metadata.labels?.[key] === value)
    : agent === metadata.name;

const toPool = (name: string, { role, parent, resources }: Spec): Pool => ({
  name,
  role,
  parent,
  amounts: readAmounts(resources),
});

/** Adds up pools. A refined pool is a part of its parent, so it counts only without the parent. */
export const totalOf = (pools: readonly Pool[], name: Resource): number =>
  sum(pools, ({ parent, amounts }) =>
    pools.some((other) => other.name === parent) ? 0 : amounts[name],
  );

export const poolsWithin = (pools: readonly Pool[], role: string): readonly Pool[] =>
  pools.filter((pool) => isWithin(pool.role, role));

/**
 * Derives from the specs where Reservations may be bound, and where they must be.
 * Source: docs/concepts/reservations.md.
 */
export class Reservations {
  readonly #facts: Facts;
  readonly #settings = new Map<string, Setting<Spec>>();
  /** The nodes that each Reservation had to choose when it was last acceptable. */
  readonly #chosen = new Map<Spec, readonly string[]>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  note({ type, object }: Edit): void {
    const { metadata, spec } = object as ReservationObject;
    const setting = this.#settings.get(metadata.name) ?? new Setting<Spec>();
    this.#settings.set(metadata.name, setting);
    setting.write(this.#facts, type === 'deleted' ? undefined : spec);
  }

  review(): void {
    for (const [name, setting] of this.#settings)
      setting.review(this.#facts, (spec) => this.#mustBind(name, spec));
  }

  settle(): void {
    for (const setting of this.#settings.values()) setting.settle(this.#facts);
  }

  /** Returns the pools that may be bound on the node, or may have been since `sinceMs`. */
  possibleOn(nodeName: string, sinceMs?: number): readonly Pool[] {
    const node = this.#facts.node(nodeName);
    return [...this.#settings].flatMap(([name, setting]) =>
      setting
        .specs(sinceMs)
        .filter((spec) => node && selects(spec, node))
        .map((spec) => toPool(name, spec)),
    );
  }

  /** Returns the pools that must be bound on the node. */
  certainOn(nodeName: string): readonly Pool[] {
    return [...this.#settings].flatMap(([name, { candidates }]) => {
      const [spec, later] = [candidates[0], candidates.length - 1];
      const isBound = spec && later === 0 && this.#chosen.get(spec)?.includes(nodeName);
      return isBound && !this.#awaitsQuota(name) ? [toPool(name, spec)] : [];
    });
  }

  /** Whether the node was closed, and the idle room of the pool has not fully returned since. */
  isSuspended({ name }: Pool, nodeName: string): boolean {
    return this.#statusOf(name)?.suspended?.includes(nodeName) === true;
  }

  /** A new or larger Reservation waits for the tasks to which its quota is promised. */
  #awaitsQuota(name: string): boolean {
    const { conditions = [], suspended } = this.#statusOf(name) ?? {};
    return suspended === undefined && conditions.some(({ reason }) => reason === 'AwaitingQuota');
  }

  #statusOf(name: string): ReservationObject['status'] {
    const all = [...this.#facts.api.all(RESERVATIONS)] as ReservationObject[];
    return all.find(({ metadata }) => metadata.name === name)?.status;
  }

  /**
   * Whether the spec leaves no choice of nodes, and these have room for all their Reservations. If a
   * pool's quota may refuse it, or waiting work may hold the room, only its stored binding is certain.
   */
  #mustBind(id: string, spec: Spec): boolean {
    const facts = this.#facts;
    const nodes = facts.nodes.filter((node) => selects(spec, node));
    const { status } = (facts.api.peek(RESERVATIONS, { name: id }) ??
      {}) as Partial<ReservationObject>;
    const isLimited = ([...facts.api.all(QUOTAS)] as QuotaObject[]).some(
      ({ spec: { role, pools } }) =>
        pools?.some(({ limits, guarantees }) => (isWithin(spec.role, role) ? limits : guarantees)),
    );
    const hasRoom = (node: Node): boolean => {
      const isStored = status?.agents?.includes(node.metadata.name) === true;
      const pods = facts.live.filter((record) => record.node === node.metadata.name);
      const pools = this.possibleOn(node.metadata.name);
      const holders =
        isStored || !facts.leader ? [] : waitersSince(facts, facts.nowMs - facts.lagMs);
      return (
        (isStored || !isLimited) &&
        namesIn(readAmounts(spec.resources)).every(
          (name) =>
            totalOf(pools, name) +
              sum(pods, ({ amounts }) => amounts[name]) +
              sum(holders, (waiter) => waiter.count * (largest(waiter)[name] ?? 0)) <=
            (readAmounts(node.status?.allocatable)[name] ?? 0),
        )
      );
    };
    this.#chosen.set(
      spec,
      nodes.map(({ metadata }) => metadata.name),
    );
    return (
      spec.parent === undefined &&
      spec.ttlSeconds === undefined &&
      nodes.length <= (spec.count ?? 1) &&
      nodes.every((node) => facts.openNodes.includes(node) && hasRoom(node))
    );
  }
}
