import type { AgentId, OfferId, RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { fits, max, type Resources } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import { checkedInTier, type Hold, holdKey, isUsable, yieldsToHolds } from '../capacity/hold.ts';
import { takesAwaitedQuota, withAwaited } from './awaitedQuota.ts';
import type { Host } from './fitChecks.ts';
import { GuaranteeGuard, type GuaranteeInput } from './guaranteeGuard.ts';
import { inJobOrder, type JobShares } from './jobOrder.ts';
import { JobPlaces } from './jobPlaces.ts';
import { type Rank, ruleFor } from './preemption/rules.ts';
import { CHECKS_AFTER_OFFER, type QuotaUse, quotaVeto, withTask } from './quotaChecks.ts';
import { servedHolds } from './servedHolds.ts';
import { Simulation, type SimulationInput } from './simulation.ts';

export interface MatchOffer {
  readonly id: OfferId;
  readonly agent: AgentId;
  readonly role: RolePath;
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The part of `resources` that is reserved. */
  readonly reserved?: Resources;
}

export interface MatchInput extends Omit<SimulationInput<Host>, 'hosts' | 'quota'> {
  readonly offers: readonly MatchOffer[];
  readonly pending: readonly PendingTask[];
  /**
   * All waiting tasks. Default: `pending`. Only the tasks in `pending` are placed. The other tasks
   * matter if they have a hold: each then counts as a Pod on the agent of its hold.
   */
  readonly queued?: readonly PendingTask[];
  /** Maximum number of tasks to place. If unset, there is no limit. */
  readonly most?: number;
  readonly holds: readonly Hold[];
  /** The resources that each role uses in each tier. Unset if no role has a limit for a tier. */
  readonly tiers?: Pick<TierMeter, 'roles' | 'use'> | undefined;
  /**
   * The quota use of each role, and the rollback quotas of running updates. Set only if an update
   * has rollback quota, or if a hold waits for its victims to free quota.
   */
  readonly kept?: QuotaUse | undefined;
  /**
   * The input of the check that tasks leave room for the guarantees of other roles. Unset if the
   * check is not needed for these offers.
   */
  readonly guarantees?: GuaranteeInput | undefined;
  /**
   * The data for ordering a role's jobs by their dominant shares. If unset, every role serves its
   * jobs in the order of arrival.
   */
  readonly jobShares?: JobShares;
}

export interface Placement {
  readonly offer: OfferId;
  readonly agent: AgentId;
  readonly task: PendingTask;
}

/**
 * Matches pending tasks to offers.
 *
 * 1. Each offer becomes a `Host` in a `Simulation`. If a pending task has a hold, the checks of
 *    Pod slots, host ports and affinity treat the task as running on the agent of that hold.
 * 2. The tasks are ordered. Tasks whose held room is on offer go first. The other tasks follow by
 *    tier and priority, and then in their role's job order.
 * 3. A task is skipped if it would exceed a tier's limit. It is also skipped if it would take
 *    rollback quota, or quota that a hold needs.
 * 4. `JobPlaces` ranks the offers for the task, and the task takes the best offer that passes all
 *    fit checks. The task's resources are subtracted from that offer before the next task is tried.
 *
 * Example: agent A offers 4 CPUs, of which 2 are held for task H, and agent B offers 3 CPUs. H
 * needs 2 CPUs, a production task P needs 3, and a preemptible task Q needs 3. H goes first and
 * takes its hold on A. P then fits only on B. Q fits nowhere, and waits for further offers.
 *
 * Guarantees: room that is held for an instance goes to that instance only. No tier exceeds its
 * limit. No task takes quota that a hold will need, or that another job's update keeps for a
 * rollback.
 * Does not: consider agents that are not on offer.
 */
export function decideMatch(input: MatchInput): readonly Placement[] {
  const hosts = input.offers.map(hostOf);
  const served = servedHolds(input);
  const simulation = new Simulation({
    ...input,
    hosts,
    podSlots: slotsOf(input),
    quota: quotaOf(input, served),
  });
  const placements: Placement[] = [];
  let ranking: JobPlaces<(typeof hosts)[number]> | undefined;
  const nominations = nominationsOf(input);
  const guards = input.holds.filter(({ guard }) => guard !== undefined);
  const takesAwaited = takesAwaitedQuota(input.holds);
  const guarantees = input.guarantees && new GuaranteeGuard(input.guarantees, input.offers);
  const usable = new Map(input.holds.filter(isUsable).map((hold) => [holdKey(hold), hold]));
  const withRoom = new Map(Array.from(served, ([hold, task]) => [task, hold]));
  for (const [{ group }, agent] of nominations) simulation.nominate(group, agent, 1);
  const queue = inJobOrder(smallEnough(input).sort(byUrgency), input.jobShares);
  const withoutRoom = new Set<TaskGroup>();
  for (const task of new Set([...served.values(), ...queue])) {
    if (placements.length === input.most) break;
    if (withoutRoom.has(task.group)) continue;
    const request = requestIn(withRoom.get(task), task.group);
    if (quotaVeto(simulation.quota, request, CHECKS_AFTER_OFFER) !== undefined) continue;
    if (!withRoom.has(task) && takesAwaited(simulation.quota, task.group)) continue;
    if (!nominations.has(task) && guards.some((hold) => isGuarded(hold, task.group))) continue;
    // Consecutive tasks of the same group reuse the ranking of the offers.
    if (ranking?.group !== task.group) ranking = new JobPlaces(simulation, task.group, input.holds);
    const nominated = nominations.get(task);
    if (nominated !== undefined) ranking.nominate(nominated, -1);
    const { group } = task;
    const hold = nominated && usable.get(holdKey({ ...group, ...task }));
    const prefersHold = holdPreference(ranking, hold, withRoom.has(task));
    const host = ranking.take(task, ({ agent, offer }) =>
      agent.id === nominated && withRoom.has(task)
        ? true
        : !prefersHold(agent.id) && guarantees?.allows(group, offer) !== false,
    );
    if (host !== undefined && !withRoom.has(task)) guarantees?.charge(group, host.offer);
    if (ranking.isEmpty) withoutRoom.add(task.group);
    if (nominated !== undefined && host === undefined) ranking.nominate(nominated, 1);
    if (host !== undefined) placements.push({ offer: host.offer, agent: host.agent.id, task });
  }
  return placements;
}

/**
 * Returns what a task of `group` requests in the quota checks. If the task has a hold, its role
 * already pays for the held room. The field `replaces` keeps the checks from counting that room
 * twice.
 */
const requestIn = (hold: Hold | undefined, group: TaskGroup): TaskGroup =>
  hold === undefined
    ? group
    : {
        ...group,
        replaces: { unreserved: hold.resources, inTier: checkedInTier(hold, group.tier) },
      };

/** Returns a predicate that is true if a task should skip an agent and wait for its held room. */
function holdPreference(
  ranking: JobPlaces<Host>,
  hold: Hold | undefined,
  isOffered: boolean,
): (agent: AgentId) => boolean {
  const { gang, resources } = ranking.group;
  if (hold === undefined) return () => false;
  // A gang member uses only its held room, because the agents of all members were chosen together.
  if (gang !== undefined) return () => true;
  // The held room may come in the next batch of offers. Until then, the task skips an agent if
  // starting there would spread the job less evenly than starting in the held room.
  const isAwaited = !isOffered && fits(resources, hold.resources);
  return (agent) => isAwaited && ranking.spreadsLess(agent, hold.agent);
}

/**
 * Drops the tasks that are larger than every offer for their role. In a long backlog this drops
 * most tasks, and so saves most of the work.
 */
function smallEnough({ offers, pending }: MatchInput): PendingTask[] {
  const largest = new Map<RolePath, Resources>();
  for (const { role, resources } of offers)
    largest.set(role, max(largest.get(role) ?? {}, resources));
  return pending.filter(({ group }) => {
    const offered = largest.get(group.role);
    return offered !== undefined && fits(group.resources, offered);
  });
}

export const hostOf = ({ id, agent, role, resources, revocable }: MatchOffer) => ({
  offer: id,
  // An offered agent counts as schedulable. It may have taints, but the fit checks compare these
  // with the tolerations of each task.
  agent: { id: agent, schedulable: true },
  role,
  resources,
  revocable,
});

/**
 * True if the hold forbids a task of `group` to start. A hold with a `guard` keeps the remaining
 * quota of `guard.role` for its own instance. It blocks a task in that role or a sub-role if the
 * instance could preempt the task.
 */
export const isGuarded = ({ role, tier = 'preemptible', guard }: Hold, group: Rank): boolean =>
  guard !== undefined &&
  isWithin(group.role, guard.role) &&
  ruleFor({ role, tier, priority: guard.priority }, group) !== undefined;

/**
 * Returns the agent on which room is held for each waiting task. The fit checks treat the task as
 * running there. So other tasks cannot take its Pod slot or host ports, or block it through
 * anti-affinity.
 */
function nominationsOf({
  holds,
  pending,
  queued = pending,
}: MatchInput): ReadonlyMap<PendingTask, AgentId> {
  const agents = new Map(holds.map((hold) => [holdKey(hold), hold.agent]));
  const nominations = new Map<PendingTask, AgentId>();
  for (const task of agents.size === 0 ? [] : queued) {
    const agent = agents.get(holdKey({ jobKey: task.group.jobKey, instance: task.instance }));
    if (agent !== undefined) nominations.set(task, agent);
  }
  return nominations;
}

/**
 * Returns how many more Pods each agent accepts. A hold takes one Pod slot even before its task is
 * pending. For example, a successor is not pending until its job has seen the old task end. This
 * function subtracts only the Pod slots of such holds; `Simulation.nominate` subtracts those of
 * pending tasks.
 */
function slotsOf({
  podSlots,
  holds,
  pending,
  queued = pending,
}: MatchInput): MatchInput['podSlots'] {
  if (podSlots === undefined || holds.length === 0) return podSlots;
  const keys = new Set(
    queued.map(({ group: { jobKey }, instance }) => holdKey({ jobKey, instance })),
  );
  const others = holds.filter((hold) => hold.podSlots > 0 && !keys.has(holdKey(hold)));
  const heldOn = Map.groupBy(others, ({ agent }) => agent);
  return { left: (agent) => podSlots.left(agent) - (heldOn.get(agent)?.length ?? 0) };
}

function quotaOf(
  { tiers, kept, holds }: MatchInput,
  served: ReadonlyMap<Hold, PendingTask>,
): QuotaUse | undefined {
  if (tiers === undefined) return kept;
  const use = { roles: tiers.roles, consumed: new Map(), kept: [], ...kept, tierUse: tiers.use };
  // Add the holds to the use of each tier. The allocator counts holds only against role limits, not
  // against tier limits.
  const { tierUse = tiers.use } = holds
    .filter((hold) => !served.has(hold))
    // Two holds can block each other when the tier's limit is too small for both. So if any task
    // can start in its held room now (`served`), ignore the holds that must yield to other holds. A
    // usable hold always counts.
    .filter((hold) => isUsable(hold) || !yieldsToHolds(hold) || served.size === 0)
    .reduce<QuotaUse>((sum, hold) => {
      const { role, tier, revocable = {} } = hold;
      const task = { role, resources: withAwaited(hold), revocable, jobUid: undefined };
      return tier ? withTask(sum, { ...task, tier }, 1) : sum;
    }, use);
  return { ...use, tierUse };
}

/**
 * Orders tasks by tier (production first), then by priority, then by waiting time (longest first).
 * The Pod name breaks any remaining tie.
 */
export function byUrgency(left: PendingTask, right: PendingTask): number {
  return (
    TIER_RANK[right.group.tier] - TIER_RANK[left.group.tier] ||
    right.group.priority - left.group.priority ||
    left.sinceMs - right.sinceMs ||
    (left.podName < right.podName ? -1 : 1)
  );
}
