import { isInAdmittedNamespace, isReleased } from '../guests/guestFacts.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';
import { isWithin, namesIn, type Resource, show, sum } from './facts/amounts.ts';
import { isReady, REACTION_MS } from './facts/facts.ts';
import type { PodRecord } from './facts/podRecord.ts';
import type { Quota } from './facts/quotas.ts';
import { poolsWithin, totalOf } from './facts/reservations.ts';

/**
 * No launch passes a limit or a tier limit of its role or of a role above it. If several specs of a
 * Quota may be in effect, the highest limit counts.
 * Source: docs/concepts/roles-and-quotas.md and reservations.md.
 */
export const limits = (books: Books): Check => ({
  *onPod(change) {
    if (!isLaunch(change)) return;
    const { facts, quotas } = books;
    const { after: launched, by } = change;
    for (const specs of quotas.certain) {
      const role = specs[0]?.role ?? '';
      if (!isWithin(launched.role, role)) continue;
      const tasks = facts
        .knownTo(by)
        .filter((record) => isWithin(record.role, role) && !facts.isLost(record));
      const { tier } = launched;
      for (const name of namesIn(launched.amounts)) {
        const describe = (payer: string, used: number, limit: number): string =>
          `${by} launched ${podKey(launched.pod)}: ${payer} has ${show(name, used)} of ${show(name, limit)}`;
        const limit = Math.max(...specs.map((spec) => spec.limits[name] ?? Infinity));
        const used = leastConsumed(books, { role, tasks, name });
        if (used > limit && !isInReservation(books, launched, name))
          yield { kind: 'a role passes its limit', message: describe(`role ${role}`, used, limit) };
        const tierLimit = Math.max(
          ...specs.map((spec) => spec.tierLimits[tier]?.[name] ?? Infinity),
        );
        const inTier = sum(tasks, (task) => (task.tier === tier ? task.amounts[name] : 0));
        if (inTier > tierLimit)
          yield {
            kind: 'a tier passes its limit',
            message: describe(`tier ${tier} of role ${role}`, inTier, tierLimit),
          };
      }
    }
  },
});

interface Use {
  readonly role: string;
  readonly tasks: readonly PodRecord[];
  readonly name: Resource;
}

/**
 * Returns the least that a role consumes: its reservations, used or not, and its tasks outside of
 * them. A task in a reservation of an ancestor is charged to that ancestor alone.
 */
function leastConsumed({ facts, reservations }: Books, { role, tasks, name }: Use): number {
  const nodes = new Set([
    ...facts.nodes.map(({ metadata }) => metadata.name),
    ...tasks.map(({ node }) => node),
  ]);
  return sum([...nodes], (node) => {
    const here = tasks.filter((task) => task.node === node);
    const inPools = sum(here, ({ reserved }) => reserved[name]);
    const outside = sum(here, ({ amounts }) => amounts[name]) - inPools;
    const versions = facts.nodeVersions(node, facts.nowMs - facts.lagMs);
    // A reservation does not count while its node is not ready.
    if (facts.node(node) === undefined || !versions.every(isReady)) return outside;
    const above = reservations
      .possibleOn(node)
      .filter((pool) => pool.role !== role && isWithin(role, pool.role));
    const own = totalOf(poolsWithin(reservations.certainOn(node), role), name);
    return outside + Math.max(own, inPools - totalOf(above, name));
  });
}

/** Whether a task fits in the reservations that its role may use. It then starts above a limit too. */
function isInReservation({ facts, reservations }: Books, task: PodRecord, name: Resource): boolean {
  const pools = reservations.possibleOn(task.node).filter(({ role }) => isWithin(task.role, role));
  const users = facts.live.filter(
    (other) => other.node === task.node && other.role === task.role && !facts.isLost(other),
  );
  return (
    (task.reserved[name] ?? 0) >= (task.amounts[name] ?? 0) &&
    sum(users, ({ reserved }) => reserved[name]) <= totalOf(pools, name)
  );
}

/**
 * Whether a guest has avoided the gate or has grown, and its role or tier is above a limit. Mezzo
 * stops such a Pod whatever its rank.
 * Source: docs/concepts/pods.md, "Pods that avoid the gate, or grow".
 */
export function isOverLimit({ facts, quotas, reservations }: Books, record: PodRecord): boolean {
  const { pod, amounts, firstAmounts } = record;
  const { annotations, ownerReferences = [] } = pod.metadata;
  const isAllowed =
    annotations?.['mezzo.dev/above-limit'] === 'true' ||
    ownerReferences.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node');
  if (isAllowed || !(isReleased(pod) || isInAdmittedNamespace(facts.api, pod))) return false;
  const unchecked = namesIn(amounts).filter(
    (name) => !isReleased(pod) || (amounts[name] ?? 0) > (firstAmounts[name] ?? 0),
  );
  const sinceMs = facts.nowMs - facts.lagMs - REACTION_MS;
  const passes = ({ role, limits: roleLimits, tierLimits }: Quota, name: Resource): boolean => {
    const pods = facts.aliveSince(sinceMs).filter((other) => isWithin(other.role, role));
    const reserved = sum(facts.nodes, ({ metadata }) =>
      totalOf(poolsWithin(reservations.possibleOn(metadata.name), role), name),
    );
    const inTier = pods.filter(({ tier }) => tier === record.tier);
    return (
      reserved + sum(pods, (other) => other.amounts[name]) > (roleLimits[name] ?? Infinity) ||
      sum(inTier, (other) => other.amounts[name]) > (tierLimits[record.tier]?.[name] ?? Infinity)
    );
  };
  return (
    record.kind === 'guest' &&
    quotas
      .possible(sinceMs)
      .some(
        (quota) =>
          isWithin(record.role, quota.role) && unchecked.some((name) => passes(quota, name)),
      )
  );
}
