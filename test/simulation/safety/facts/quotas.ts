import { type QuotaObject, ROLES, type RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { type Amounts, isWithin, RESOURCES, type Resource, readAmounts, sum } from './amounts.ts';
import { largest, waitersSince } from './demand.ts';
import { type Edit, type Facts, isOpen } from './facts.ts';
import { poolsWithin, type Reservations, totalOf } from './reservations.ts';
import { Setting } from './setting.ts';

export interface Quota {
  readonly role: string;
  readonly force: boolean;
  readonly guarantees: Amounts;
  readonly limits: Amounts;
  readonly tierLimits: { readonly [tier: string]: Amounts };
}

const readQuota = ({ spec }: QuotaObject): Quota => ({
  role: spec.role,
  force: spec.force === true,
  guarantees: readAmounts(spec.guarantees),
  limits: readAmounts(spec.limits),
  tierLimits: Object.fromEntries(
    (spec.tierLimits ?? []).map(({ tier, limits }) => [tier, readAmounts(limits)]),
  ),
});

/**
 * Derives from the specs which Quotas may be in effect.
 * Source: docs/concepts/roles-and-quotas.md, "When a quota is refused".
 */
export class Quotas {
  readonly #facts: Facts;
  readonly #reservations: Reservations;
  readonly #settings = new Map<string, Setting<Quota>>();

  constructor(facts: Facts, reservations: Reservations) {
    this.#facts = facts;
    this.#reservations = reservations;
  }

  /** Returns every spec that may be in effect, or may have been since `sinceMs`. */
  possible(sinceMs?: number): readonly Quota[] {
    return [...this.#settings.values()].flatMap((setting) => setting.specs(sinceMs));
  }

  /** The specs of each Quota of which one must be in effect. */
  get certain(): readonly (readonly Quota[])[] {
    return [...this.#settings.values()]
      .filter(({ candidates }) => !candidates.includes(undefined))
      .map((setting) => setting.specs());
  }

  note({ type, object }: Edit): void {
    const quota = object as QuotaObject;
    // The former spec stays in effect while the stored one is unreadable.
    if (type !== 'deleted' && typeof (quota.spec.limits ?? {}) !== 'object') return;
    const setting = this.#settings.get(quota.metadata.name) ?? new Setting<Quota>();
    this.#settings.set(quota.metadata.name, setting);
    setting.write(this.#facts, type === 'deleted' ? undefined : readQuota(quota));
  }

  review(): void {
    for (const setting of this.#settings.values())
      setting.review(this.#facts, (quota) => this.#mustAccept(quota, setting.writtenMs));
  }

  settle(): void {
    for (const setting of this.#settings.values()) setting.settle(this.#facts);
  }

  /** Returns the most that may be guaranteed to the roles below `parent`, or to all roles. */
  guaranteedBelow(parent: string | undefined, name: Resource, sinceMs?: number): number {
    const depth = parent === undefined ? 1 : parent.split('/').length + 1;
    const possible = this.possible(sinceMs);
    const children = possible
      .filter(({ role }) => parent === undefined || role.startsWith(`${parent}/`))
      .map(({ role }) => role.split('/', depth).join('/'));
    return sum([...new Set(children)], (child) =>
      Math.max(
        this.guaranteedBelow(child, name, sinceMs),
        ...possible.map(({ role, guarantees }) => (role === child && guarantees[name]) || 0),
      ),
    );
  }

  #mustAccept(quota: Quota, writtenMs: number): boolean {
    const roles = [...this.#facts.api.all(ROLES)] as RoleObject[];
    if (!roles.some(({ spec }) => isWithin(spec.path, quota.role))) return false;
    return (
      quota.force ||
      RESOURCES.every(
        (name) => this.#fitsGuarantees(quota, name) && this.#fitsUse(quota, name, writtenMs),
      )
    );
  }

  #fitsGuarantees(quota: Quota, name: Resource): boolean {
    const coversChildren = ({ role, guarantees, limits }: Quota): boolean =>
      this.guaranteedBelow(role, name) <= (guarantees[name] ?? limits[name] ?? Infinity);
    if (!quota.guarantees[name]) return coversChildren(quota);
    const open = this.#facts.nodes.filter(isOpen);
    const capacity = sum(open, ({ status }) => readAmounts(status?.allocatable)[name]);
    return (
      this.guaranteedBelow(undefined, name) <= capacity &&
      this.possible()
        .filter(({ role }) => isWithin(quota.role, role))
        .every(coversChildren)
    );
  }

  /** Whether the limits cover the tasks, the reservations, and the room that older work may hold. */
  #fitsUse({ role, limits, tierLimits }: Quota, name: Resource, writtenMs: number): boolean {
    const facts = this.#facts;
    const tasks = facts.live.filter((record) => isWithin(record.role, role));
    const fitsTier = ([tier, tierLimit]: [string, Amounts]): boolean =>
      sum(tasks, (task) => (task.tier === tier ? task.amounts[name] : 0)) <=
      (tierLimit[name] ?? Infinity);
    if (!Object.entries(tierLimits).every(fitsTier)) return false;
    const limit = limits[name];
    if (limit === undefined) return true;
    const reserved = sum(facts.nodes, ({ metadata }) =>
      totalOf(poolsWithin(this.#reservations.possibleOn(metadata.name), role), name),
    );
    const used = reserved + sum(tasks, ({ amounts }) => amounts[name]);
    if (used > limit) return false;
    const holders = waitersSince(facts, facts.nowMs).filter(
      ({ ranks, createdMs }) =>
        createdMs < writtenMs && ranks.some((rank) => isWithin(rank.role, role)),
    );
    return used + sum(holders, (waiter) => waiter.count * (largest(waiter)[name] ?? 0)) <= limit;
  }
}
