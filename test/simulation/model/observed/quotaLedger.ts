import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { type Amounts, isWithin, RESOURCES, type Resource, sum } from '../facts/amounts.ts';
import { isRefused, poolsNamedBy, type Quota, quotaIn, readQuota } from '../facts/quotaRules.ts';
import { consumed, heldByTier } from '../fit/books.ts';
import { type Cluster, isOpen, onlyPool, waitingCount } from './cluster.ts';

// Decides from the specs which Quotas are in effect, by the rules of `model/facts/quotaRules.ts`.

/** The operator may judge a Quota by figures of this age. */
const NOTICE_MS = 1500;
/** A refused Quota is checked again "every few seconds", perhaps by a new leader. */
const RECHECK_MS = 30_000;

const withQuota = (cluster: Cluster, quota: Quota): Cluster => ({
  ...cluster,
  quotas: [...cluster.quotas.filter(({ role }) => role !== quota.role), quota],
});

/** Whether the spec is acceptable. `held` is consumed beside the tasks. */
function fitsIn(cluster: Cluster, asked: Quota, held: Amounts = {}): boolean {
  const { role } = asked;
  const part = (pool?: string): Cluster => (pool === undefined ? cluster : onlyPool(cluster, pool));
  const live = (pool?: string) =>
    part(pool).agents.filter(({ isReady, isCordoned }) => isReady && !isCordoned);
  return !isRefused(asked, {
    former: cluster.quotas.find((quota) => quota.role === role),
    others: cluster.quotas.filter((quota) => quota.role !== role),
    consumed: (name, pool) => consumed(part(pool), role, name) + (held[name] ?? 0),
    heldByTier: (tier, name) => heldByTier(cluster, role, tier, name),
    capacity: (name, pool) => sum(live(pool), ({ allocatable }) => allocatable[name]),
    hasLiveAgents: (pool) => live(pool).length > 0,
  });
}

/** The most that holds, and Reservations that are about to be bound, add to a role's consumption. */
function mostHeld(cluster: Cluster, role: string, name: Resource): number {
  const isRoomComing = cluster.pods.some(({ state }) => state === 'terminating');
  const holders = cluster.jobs.filter(
    ({ status, update }) =>
      isRoomComing || update || status.gathering || status.preemptions?.some(isOpen),
  );
  return sum(
    [
      ...holders.map((job) => ({ ...job, count: Math.max(0, waitingCount(cluster, job)) })),
      ...cluster.reservations.map((kept) => ({ ...kept, count: kept.count - kept.nodes.length })),
    ],
    (holder) => (isWithin(holder.role, role) ? holder.count * (holder.amounts[name] ?? 0) : 0),
  );
}

interface Entry {
  /** The values of the spec that was accepted last. */
  inEffect?: Quota;
  acceptedGeneration?: number | undefined;
  reviewedGeneration?: number | undefined;
  /** When the present spec last fitted beside the tasks alone. */
  fittedMs: number;
  /** Since when it has also fitted beside all holds. */
  fitsSinceMs?: number | undefined;
}

const isClaimedBy = ({ metadata, status }: QuotaObject): boolean =>
  status?.inEffect?.generation === metadata.generation;

/** Of two Quotas from one second, the operator may have accepted either before it saw the other. */
const age = (quota: QuotaObject): string =>
  `${quota.metadata.creationTimestamp} ${isClaimedBy(quota) ? 0 : 1} ${quota.metadata.name}`;

/**
 * Follows the Quotas over time. A spec that fits when it is written takes effect at once. The
 * documents leave the moment open for a spec that fits only later, or only without the holds. Then
 * the operator's acceptance is a claim, which counts only if the spec really fitted.
 */
export class QuotaLedger {
  readonly #entries = new Map<string | undefined, Entry>();

  /** Of a Quota that was never accepted, only the limits are in effect. */
  inEffect(objects: readonly QuotaObject[]): readonly Quota[] {
    return objects.map((object) => this.#valuesOf(object));
  }

  isAccepted(object: QuotaObject): boolean {
    return this.#entry(object).acceptedGeneration === object.metadata.generation;
  }

  /** Whether a refused spec fits now, so that the operator is about to accept it. */
  isDue(object: QuotaObject): boolean {
    return !this.isAccepted(object) && this.#entry(object).fitsSinceMs !== undefined;
  }

  /** Judges the specs that are not in effect, the oldest first. Returns whether any took effect. */
  review(objects: readonly QuotaObject[], cluster: Cluster, nowMs: number): boolean {
    const waiting = objects
      .filter((object) => !this.isAccepted(object))
      .toSorted((left, right) => (age(left) < age(right) ? -1 : 1));
    for (const object of waiting) if (object.spec.force) this.#accept(object);
    const accepted = objects.flatMap((object) => this.#entry(object).inEffect ?? []);
    let certain: Cluster = { ...cluster, quotas: accepted };
    let possible = certain;
    for (const object of waiting.filter(({ spec }) => !spec.force)) {
      const { metadata, spec } = object;
      const [entry, asked] = [this.#entry(object), readQuota(spec.role, spec)];
      const isNew = entry.reviewedGeneration !== metadata.generation;
      if (isNew) Object.assign(entry, { fittedMs: -Infinity, fitsSinceMs: undefined });
      entry.reviewedGeneration = metadata.generation;
      const held = Object.fromEntries(
        RESOURCES.map((name) => [name, mostHeld(cluster, spec.role, name)]),
      );
      const mayFit = [certain, possible].some((state) => fitsIn(state, asked));
      const fits = [certain, possible].every((state) => fitsIn(state, asked, held));
      if (mayFit) [entry.fittedMs, possible] = [nowMs, withQuota(possible, asked)];
      entry.fitsSinceMs = fits ? (entry.fitsSinceMs ?? nowMs) : undefined;
      if (
        (isNew && fits) ||
        nowMs - (entry.fitsSinceMs ?? nowMs) > RECHECK_MS ||
        (isClaimedBy(object) && nowMs - entry.fittedMs <= NOTICE_MS)
      ) {
        this.#accept(object);
        [certain, possible] = [withQuota(certain, asked), withQuota(possible, asked)];
      }
    }
    return waiting.some((object) => this.isAccepted(object));
  }

  /** Returns what is wrong with `status.inEffect`, if the status describes the present spec. */
  judgeStatus(object: QuotaObject): string | undefined {
    const { metadata, spec, status } = object;
    if (status === undefined || status.observedGeneration !== metadata.generation) return undefined;
    const isClaimed = isClaimedBy(object);
    if (isClaimed !== this.isAccepted(object))
      return isClaimed ? 'a Quota that does not fit is accepted' : 'a Quota that fits is refused';
    return amountsIn(this.#valuesOf(object)) ===
      amountsIn(readQuota(spec.role, status.inEffect ?? {}))
      ? undefined
      : 'status.inEffect differs from the accepted spec';
  }

  #valuesOf(object: QuotaObject): Quota {
    const { role, limits, tierLimits, pools } = object.spec;
    const poolLimits = pools?.map((pool) => ({ name: pool.name, limits: pool.limits }));
    return (
      this.#entry(object).inEffect ?? {
        ...readQuota(role, { limits, tierLimits, pools: poolLimits }),
        isRefused: true,
      }
    );
  }

  #accept(object: QuotaObject): void {
    const entry = this.#entry(object);
    entry.inEffect = readQuota(object.spec.role, object.spec);
    entry.acceptedGeneration = object.metadata.generation;
  }

  #entry({ metadata }: QuotaObject): Entry {
    const entry = this.#entries.get(metadata.uid) ?? { fittedMs: -Infinity };
    this.#entries.set(metadata.uid, entry);
    return entry;
  }
}

const amountsIn = (quota: Quota): string =>
  poolsNamedBy([quota])
    .map((pool) => `${pool} ${ownAmountsIn(quotaIn(quota, pool))}`)
    .concat(ownAmountsIn(quota))
    .toSorted()
    .join();

const ownAmountsIn = ({ guarantees, limits, tierLimits }: Quota): string =>
  [guarantees, limits, tierLimits['production'], tierLimits['preemptible']]
    .map((amounts) => RESOURCES.map((name) => amounts?.[name]).join())
    .join(' ');
