import { BATCH_JOBS, DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import { type JobObject, POD_SETS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import {
  hasOtherScheduler,
  isAboveLimits,
  isGated,
  isInAdmittedNamespace,
  isIrreplaceable,
  isOfDaemonSet,
  isOfService,
  isProtectedDatabase,
  wasAdmitted,
} from '../guests/guestFacts.ts';
import { isWithin, namesIn, RESOURCES, type Resource, show, sum } from '../model/facts/amounts.ts';
import { lastingRoles } from '../model/facts/deletedRoles.ts';
import { largest, roleIn, waitersSince } from '../model/facts/demand.ts';
import type { Facts } from '../model/facts/facts.ts';
import { isReady, REACTION_MS } from '../model/facts/facts.ts';
import { type PodRecord, tierCharge } from '../model/facts/podRecord.ts';
import { type Quota, quotaIn } from '../model/facts/quotaRules.ts';
import { poolsWithin, totalOf } from '../model/facts/reservations.ts';
import { Vacancies } from '../model/facts/vacancies.ts';
import { isMezzo, podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';

/**
 * No launch passes a limit of its role or of a role above it: in the cluster, in its tier, or in its
 * pool. If several specs of a Quota may be in effect, the highest limit counts. In a role that is
 * above a limit already, an update may reuse the quota of an old task, unless another launch has used it.
 * Source: docs/concepts/roles-and-quotas.md and reservations.md; docs/guide/updates.md.
 */
export function limits(books: Books): Check {
  const { facts, quotas } = books;
  const vacancies = new Vacancies(facts);
  return {
    *onPod(change) {
      vacancies.note(change);
      if (!isLaunch(change)) return;
      const { after: launched, by } = change;
      const old = vacancies.fill(launched);
      if (leavesDeletedRole(facts, launched))
        yield {
          kind: 'deleting a Role lifts its limit',
          message: `${by} launched ${podKey(launched.pod)} in role *, although the Quota of its namespace's deleted Role exists`,
        };
      for (const specs of quotas.limiting) {
        if (!isWithin(launched.role, specs[0]?.role ?? '')) continue;
        for (const name of RESOURCES.filter((used) => tierCharge(launched, used)))
          for (const bound of boundsOn(books, { specs, launched, name, by })) {
            const { kind, payer, used, limit, chargeOf } = bound;
            if (old !== undefined && chargeOf(launched) <= chargeOf(old)) continue;
            vacancies.forfeit((ended) => chargeOf(ended) > 0 && used + chargeOf(ended) > limit);
            const message = `${by} launched ${podKey(launched.pod)}: ${payer} has ${show(name, used)} of ${show(name, limit)}`;
            if (used > limit) yield { kind, message };
          }
      }
    },
  };
}

/** An owner with an older task in `*` may have an allowance there. */
function leavesDeletedRole(facts: Facts, { role, owner = '', pod }: PodRecord): boolean {
  const { namespace, uid } = pod.metadata;
  const isOwn = ({ path }: { path: string }) => path === roleIn(facts, '*', namespace);
  if (role !== '*' || !lastingRoles(facts.api).some(isOwn)) return false;
  return !facts
    .podsOf(owner)
    .some((other) => other.kind === 'task' && other.role === '*' && other.pod.metadata.uid !== uid);
}

interface Launch {
  readonly specs: readonly Quota[];
  readonly launched: PodRecord;
  readonly name: Resource;
  readonly by: string;
}

/** Yields the limits of a Quota on one resource, with the use after the launch. */
function* boundsOn(books: Books, { specs, launched, name, by }: Launch) {
  const { facts } = books;
  const { tier } = launched;
  const role = specs[0]?.role ?? '';
  const amountIn = (task: PodRecord): number =>
    isWithin(task.role, role) ? (task.amounts[name] ?? 0) : 0;
  const tasks = facts
    .knownTo(by)
    .filter((task) => isWithin(task.role, role) && !facts.isLost(task));
  const chargeOf = (task: PodRecord) => Math.max(0, amountIn(task) - (task.reserved[name] ?? 0));
  const isExempt = !launched.amounts[name] || isInReservation(books, launched, name);
  const pool = specs.every(({ pools }) => pools) ? facts.certainPoolOf(launched.node) : undefined;
  if (!isExempt && pool !== undefined)
    yield {
      kind: 'a role passes its limit in a pool',
      payer: `role ${role} in pool ${pool}`,
      used: leastConsumed(books, { role, tasks, name, pool }),
      limit: Math.max(...specs.map((spec) => quotaIn(spec, pool).limits[name] ?? Infinity)),
      chargeOf: (task: PodRecord) => (facts.poolsOf(task.node).includes(pool) ? chargeOf(task) : 0),
    };
  if (!isExempt)
    yield {
      kind: 'a role passes its limit',
      payer: `role ${role}`,
      used: leastConsumed(books, { role, tasks, name }),
      limit: Math.max(...specs.map((spec) => spec.limits[name] ?? Infinity)),
      chargeOf,
    };
  const inTier = (task: PodRecord): number =>
    task.tier === tier && isWithin(task.role, role) ? tierCharge(task, name) : 0;
  yield {
    kind: 'a tier passes its limit',
    payer: `tier ${tier} of role ${role}`,
    used: sum(tasks, inTier),
    limit: Math.max(...specs.map((spec) => spec.tierLimits[tier]?.[name] ?? Infinity)),
    chargeOf: inTier,
  };
}

interface Use {
  readonly role: string;
  readonly tasks: readonly PodRecord[];
  readonly name: Resource;
  /** If set, only the nodes that are certain to be in this pool count. */
  readonly pool?: string;
}

/**
 * Returns the least that a role consumes: its reservations, used or not, and its tasks outside of
 * them. A task in a reservation of an ancestor is charged to that ancestor alone.
 */
function leastConsumed(
  { facts, reservations }: Books,
  { role, tasks, name, pool: only }: Use,
): number {
  const nodes = new Set([
    ...facts.nodes.map(({ metadata }) => metadata.name),
    ...tasks.map(({ node }) => node),
  ]);
  return sum([...nodes], (node) => {
    if (only !== undefined && facts.certainPoolOf(node) !== only) return 0;
    const here = tasks.filter((task) => task.node === node);
    const inPools = sum(here, ({ reserved }) => reserved[name]);
    const outside = sum(here, ({ amounts }) => amounts[name]) - inPools;
    const versions = facts.nodeVersions(node, facts.nowMs - facts.lagMs);
    // A reservation does not count while its node is not ready.
    if (facts.node(node) === undefined || !versions.every(isReady)) return outside;
    // On a closed node only the tasks count.
    const isClosed = !facts.isOpen(node, facts.nowMs - facts.lagMs - REACTION_MS);
    const above = reservations
      .possibleOn(node)
      .filter((pool) => pool.role !== role && isWithin(role, pool.role));
    const inEffect = reservations
      .certainOn(node)
      .filter((pool) => !reservations.isSuspended(pool, node));
    const own = isClosed ? 0 : totalOf(poolsWithin(inEffect, role), name);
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

type Arrival = Pick<PodRecord, 'role' | 'tier' | 'node' | 'amounts'>;

/** Returns the waiting tasks for which a Pod other than `own` has already been evicted. */
function preemptorsBeside(facts: Facts, own: PodRecord, sinceMs: number): readonly Arrival[] {
  const stopped = facts
    .aliveSince(sinceMs)
    .filter((other) => other !== own && other.stopped !== undefined)
    .map(({ pod }) => pod.metadata.uid);
  const ids = [SERVICE_JOBS, BATCH_JOBS, POD_SETS]
    .flatMap((kind) => [...facts.api.all(kind)] as JobObject[])
    .flatMap(({ status }) => status?.preemptions ?? [])
    .filter(({ phase }) => phase !== 'Abandoned')
    .filter(({ victims }) => victims.some(({ uid }) => stopped.includes(uid)))
    .map(({ id }) => id);
  // The id of a preemption starts with the name of the preemptor's Pod.
  const isOf = (owner: string, id: string): boolean =>
    id.startsWith(`${facts.jobs.get(owner)?.latest?.metadata.name}-`) ||
    facts.podsOf(owner).some(({ pod }) => id.startsWith(`${pod.metadata.name}.`));
  return waitersSince(facts, sinceMs).flatMap((waiter) =>
    ids
      .filter((id) => isOf(waiter.owner ?? '', id))
      .slice(0, waiter.count)
      .flatMap(() => waiter.ranks.slice(-1))
      .map((rank) => ({ ...rank, node: '', amounts: largest(waiter) })),
  );
}

/**
 * Whether a guest has avoided the gate, has grown or was bound outside its reserved room, and its role or
 * tier is above a limit, with the quota that is promised to preemptors. Mezzo stops it whatever its rank.
 * Source: docs/concepts/roles-and-quotas.md.
 */
export function isOverLimit(
  { facts, quotas, reservations }: Books,
  record: PodRecord,
  arriving: readonly Arrival[] = [],
): boolean {
  const { pod, amounts, firstAmounts } = record;
  if (isAboveLimits(pod) || !(wasAdmitted(pod) || isInAdmittedNamespace(facts.api, pod)))
    return false;
  const unchecked = namesIn(amounts).filter(
    (name) =>
      !wasAdmitted(pod) ||
      hasOtherScheduler(pod) ||
      (record.node !== record.firstNode && (record.reserved[name] ?? 0) > 0) ||
      (amounts[name] ?? 0) > (firstAmounts[name] ?? 0),
  );
  const sinceMs = facts.nowMs - facts.lagMs - REACTION_MS;
  const promised = unchecked.length === 0 ? [] : preemptorsBeside(facts, record, sinceMs);
  const passes = (quota: Quota, name: Resource, pool: string | undefined): boolean => {
    const {
      role,
      limits: roleLimits,
      tierLimits,
    } = pool === undefined ? quota : quotaIn(quota, pool);
    const pods = [...facts.aliveSince(sinceMs), ...arriving, ...promised].filter(
      (other) =>
        isWithin(other.role, role) &&
        (pool === undefined || other.node === '' || facts.poolsOf(other.node).includes(pool)),
    );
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
          isWithin(record.role, quota.role) &&
          unchecked.some((name) =>
            [undefined, ...facts.poolsOf(record.node)].some((pool) => passes(quota, name, pool)),
          ),
      )
  );
}

/**
 * Whether a guest may be deleted: a budget covers it, and it has passed a limit by growing, or by
 * getting its node a moment ago. So no Pod that started during an outage is among these.
 */
export function hidesBehindBudget(books: Books, pod: PodRecord['pod']): boolean {
  const { facts } = books;
  const record = facts.recordOf(pod);
  const isNew = (record?.placed?.atMs ?? 0) >= facts.nowMs - facts.lagMs - REACTION_MS;
  const budgets = facts.api.list(DISRUPTION_BUDGETS, { namespace: pod.metadata.namespace ?? '' });
  return (
    record !== undefined &&
    budgets.items.length > 0 &&
    (isNew || record.grewMs !== undefined) &&
    isOverLimit(books, record)
  );
}

/** Whether a preemptible Pod may be stopped because a gated Pod of its role's DaemonSet lacks quota. */
export function yieldsToDaemon(books: Books, { role, tier, pod }: PodRecord): boolean {
  const gated = books.facts.pods.filter(
    (other) => other.role === role && isOfDaemonSet(other.pod) && isGated(other.pod),
  );
  return (
    tier === 'preemptible' &&
    (isMezzo(pod) || !isIrreplaceable(books.facts.api, pod)) &&
    gated.some((daemon) => isOverLimit(books, daemon, gated))
  );
}

/**
 * Whether a preemptible guest may be stopped because a Pod of its role is over a limit that is a
 * protected database, or that started without an admission and may be needed.
 * Source: docs/concepts/roles-and-quotas.md.
 */
export function repaysForOther(books: Books, pod: PodRecord['pod']): boolean {
  const { facts } = books;
  const { kind, tier, role } = facts.recordOf(pod) ?? {};
  // The admission of a nominated Pod is under way, and passes no further check of the quota.
  const arriving = facts.pods.filter(
    (other) =>
      other.node === '' && other.endedMs === undefined && other.pod.status?.nominatedNodeName,
  );
  return (
    kind === 'guest' &&
    tier === 'preemptible' &&
    facts
      .aliveSince(facts.nowMs - facts.lagMs - REACTION_MS)
      .some(
        (other) =>
          other.role === role &&
          (isProtectedDatabase(facts.api, other.pod) ||
            (!wasAdmitted(other.pod) &&
              (isOfService(other.pod) || isIrreplaceable(facts.api, other.pod)))) &&
          isOverLimit(books, other, arriving),
      )
  );
}
