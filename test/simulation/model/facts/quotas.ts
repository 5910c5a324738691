import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { isWithin, type Resource, readAmounts, sum } from './amounts.ts';
import { largest, waitersSince } from './demand.ts';
import { type Edit, type Facts, REACTION_MS } from './facts.ts';
import { tierCharge } from './podRecord.ts';
import { isRefused, type Quota, readQuota } from './quotaRules.ts';
import { poolsWithin, type Reservations, totalOf } from './reservations.ts';
import { Setting } from './setting.ts';

type Spec = Quota & { readonly force: boolean };

/** Derives from the specs which Quotas may be in effect. */
export class Quotas {
  readonly #facts: Facts;
  readonly #reservations: Reservations;
  readonly #settings = new Map<string, Setting<Spec>>();

  constructor(facts: Facts, reservations: Reservations) {
    this.#facts = facts;
    this.#reservations = reservations;
  }

  /** Returns every spec that may be in effect, or may have been since `sinceMs`. */
  possible(sinceMs?: number): readonly Quota[] {
    return [...this.#settings.values()].flatMap((setting) => setting.specs(sinceMs));
  }

  /**
   * The specs of each Quota of which one must limit its role. A Quota that exists limits its role,
   * whether or not it was ever accepted.
   */
  get limiting(): readonly (readonly Quota[])[] {
    return [...this.#settings.values()].flatMap(({ candidates, createdMs }) => {
      const since = candidates.lastIndexOf(undefined) + 1;
      const specs = candidates.slice(since).filter((spec) => spec !== undefined);
      const isKnown = since === 0 || this.#facts.hasHad(REACTION_MS, createdMs);
      return specs.length > 0 && isKnown ? [specs] : [];
    });
  }

  /** The specs that the operator says are in effect. No finding rests on them. */
  get stored(): readonly Quota[] {
    const objects = [...this.#facts.api.all(QUOTAS)] as QuotaObject[];
    return objects.map(({ spec, status }) => readQuota(spec.role, status?.inEffect ?? {}));
  }

  note({ type, object }: Edit): void {
    const quota = object as QuotaObject;
    // The former spec stays in effect while the stored one is unreadable.
    if (type !== 'deleted' && typeof (quota.spec.limits ?? {}) !== 'object') return;
    const setting = this.#settings.get(quota.metadata.name) ?? new Setting<Spec>();
    this.#settings.set(quota.metadata.name, setting);
    const spec = { ...readQuota(quota.spec.role, quota.spec), force: quota.spec.force === true };
    setting.write(this.#facts, type === 'deleted' ? undefined : spec);
  }

  review(): void {
    for (const setting of this.#settings.values())
      setting.review(this.#facts, (quota) => this.#mustAccept(quota, setting.writtenMs));
  }

  settle(): void {
    for (const setting of this.#settings.values()) setting.settle(this.#facts);
  }

  /** Whether the spec fits beside every other spec and every use that the operator can have seen. */
  #mustAccept(spec: Spec, writtenMs: number): boolean {
    const facts = this.#facts;
    const roles = [...facts.api.all(ROLES)] as RoleObject[];
    if (!roles.some((role) => isWithin(role.spec.path, spec.role))) return false;
    if (spec.force) return true;
    const tasks = facts.live.filter(({ role }) => isWithin(role, spec.role));
    const mayBeIn = (node: string, pool: string | undefined): boolean =>
      pool === undefined || facts.poolsOf(node).includes(pool);
    return !isRefused(spec, {
      others: this.possible(),
      consumed: (name, pool) =>
        sum(tasks, ({ node, amounts }) => (mayBeIn(node, pool) ? amounts[name] : 0)) +
        this.#mostHeld(spec.role, name, writtenMs),
      heldByTier: (tier, name) =>
        sum(tasks, (task) => (task.tier === tier ? tierCharge(task, name) : 0)),
      capacity: (name, pool) =>
        sum(facts.openNodes, ({ metadata, status }) =>
          pool === undefined || facts.certainPoolOf(metadata.name) === pool
            ? readAmounts(status?.allocatable)[name]
            : 0,
        ),
      hasLiveAgents: (pool) => facts.nodeNames.some((node) => mayBeIn(node, pool)),
    });
  }

  /** Returns the most that reservations and the holds of older work add to a role's consumption. */
  #mostHeld(role: string, name: Resource, writtenMs: number): number {
    const facts = this.#facts;
    const reserved = sum(facts.nodes, ({ metadata }) =>
      totalOf(poolsWithin(this.#reservations.possibleOn(metadata.name), role), name),
    );
    const holders = waitersSince(facts, facts.nowMs).filter(
      ({ ranks, createdMs }) =>
        createdMs < writtenMs && ranks.some((rank) => isWithin(rank.role, role)),
    );
    return reserved + sum(holders, (waiter) => waiter.count * (largest(waiter)[name] ?? 0));
  }
}
