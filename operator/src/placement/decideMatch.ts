import type { AgentId, OfferId, RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { fits, max, type Resources } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { TierMeter } from '../allocator/tierCheck.ts';
import { type Hold, holdKey, isUsable, yieldsToHolds } from '../capacity/hold.ts';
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
  /** Maximum number of tasks to place, most urgent first. If unset, there is no limit. */
  readonly most?: number;
  readonly holds: readonly Hold[];
  /** Usage of limited tiers. Unset while no tier is limited. */
  readonly tiers?: Pick<TierMeter, 'roles' | 'use'> | undefined;
  /** Usage of roles. Unset while no update has set aside headroom for a rollback. */
  readonly kept?: QuotaUse | undefined;
  /** Set only while offers may contain room that a guarantee needs. */
  readonly guarantees?: GuaranteeInput | undefined;
  /** If unset, every role serves its jobs first-come. */
  readonly jobShares?: JobShares;
}

export interface Placement {
  readonly offer: OfferId;
  readonly agent: AgentId;
  readonly task: PendingTask;
}

/**
 * Places pending tasks on offers: first the tasks whose hold is offered, then the others by priority
 * and their role's job order. Each task prefers the agents where its job has the fewest instances
 * (`TaskGroup.spread`), and among them the offer that it fills best.
 * Guarantees: capacity held for one instance is given to that instance only; no tier exceeds its
 * limit; no task takes capacity that another job's update has set aside for a rollback.
 * Does not: consider agents without an offer; tasks that do not fit wait for further offers.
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
  let places: JobPlaces<(typeof hosts)[number]> | undefined;
  const nominations = nominationsOf(input);
  const guards = input.holds.filter(({ guard }) => guard !== undefined);
  const guarantees = input.guarantees && new GuaranteeGuard(input.guarantees, input.offers);
  const usable = new Map(input.holds.filter(isUsable).map((hold) => [holdKey(hold), hold]));
  const withRoom = new Set(served.values());
  for (const [{ group }, agent] of nominations) simulation.nominate(group, agent, 1);
  const queue = inJobOrder(smallEnough(input).sort(byUrgency), input.jobShares);
  const withoutRoom = new Set<TaskGroup>();
  for (const task of new Set([...served.values(), ...queue])) {
    if (placements.length === input.most) break;
    if (withoutRoom.has(task.group)) continue;
    // A task that starts in its hold adds nothing to its role's consumption.
    const request = withRoom.has(task)
      ? { ...task.group, replaces: task.group.resources }
      : task.group;
    if (quotaVeto(simulation.quota, request, CHECKS_AFTER_OFFER) !== undefined) continue;
    if (!nominations.has(task) && guards.some((hold) => isGuarded(hold, task.group))) continue;
    // Adjacent tasks of one group share the ranking of the offers.
    if (places?.group !== task.group) places = new JobPlaces(simulation, task.group, input.holds);
    const nominated = nominations.get(task);
    if (nominated !== undefined) places.nominate(nominated, -1);
    const { group } = task;
    const hold = nominated && usable.get(holdKey({ ...group, ...task }));
    const prefersHold = holdPreference(places, hold, withRoom.has(task));
    const host = places.take(task, ({ agent, offer }) =>
      agent.id === nominated && withRoom.has(task)
        ? true
        : !prefersHold(agent.id) && guarantees?.allows(group, offer) !== false,
    );
    if (host !== undefined && !withRoom.has(task)) guarantees?.charge(group, host.offer);
    if (places.isEmpty) withoutRoom.add(task.group);
    if (nominated !== undefined && host === undefined) places.nominate(nominated, 1);
    if (host !== undefined) placements.push({ offer: host.offer, agent: host.agent.id, task });
  }
  return placements;
}

/** Returns a test for the agents that a task passes over in favour of its usable hold. */
function holdPreference(
  places: JobPlaces<Host>,
  hold: Hold | undefined,
  isOffered: boolean,
): (agent: AgentId) => boolean {
  const { gang, resources } = places.group;
  if (hold === undefined) return () => false;
  // A gang's member keeps to its place, which was chosen together with those of the others.
  if (gang !== undefined) return () => true;
  // Offers come in batches, and the held room may be in the next one.
  const isAwaited = !isOffered && fits(resources, hold.resources);
  return (agent) => isAwaited && places.spreadsLess(agent, hold.agent);
}

/** Leaves out the tasks that exceed all offers of their role, which are most of a long backlog. */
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
  // The allocator offers only schedulable agents. The node rules check the taints for each task.
  agent: { id: agent, schedulable: true },
  role,
  resources,
  revocable,
});

/**
 * True if a task of this rank must not start, because it could take the quota that a hold needs.
 */
export const isGuarded = ({ role, tier = 'preemptible', guard }: Hold, group: Rank): boolean =>
  guard !== undefined &&
  isWithin(group.role, guard.role) &&
  ruleFor({ role, tier, priority: guard.priority }, group) !== undefined;

/**
 * Returns the agent on which room is held for each pending task. No other task may take the host
 * ports, the Pod slot or the neighbourhood that the task needs there.
 */
function nominationsOf({ holds, pending }: MatchInput): ReadonlyMap<PendingTask, AgentId> {
  const agents = new Map(holds.map((hold) => [holdKey(hold), hold.agent]));
  const nominations = new Map<PendingTask, AgentId>();
  for (const task of agents.size === 0 ? [] : pending) {
    const agent = agents.get(holdKey({ jobKey: task.group.jobKey, instance: task.instance }));
    if (agent !== undefined) nominations.set(task, agent);
  }
  return nominations;
}

/**
 * Takes out the Pod slots of the holds without a nomination. Their tasks are not pending yet, as
 * when a job has not seen the end of an old task.
 */
function slotsOf({ podSlots, holds, pending }: MatchInput): MatchInput['podSlots'] {
  if (podSlots === undefined || holds.length === 0) return podSlots;
  const keys = new Set(
    pending.map(({ group: { jobKey }, instance }) => holdKey({ jobKey, instance })),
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
  // The allocator charges holds to role limits, but not to tier limits.
  const { tierUse = tiers.use } = holds
    .filter((hold) => !served.has(hold))
    // Gathered room yields to room that is ready, or two holds could wait for each other.
    .filter((hold) => isUsable(hold) || !yieldsToHolds(hold) || served.size === 0)
    .reduce<QuotaUse>(
      (sum, { role, tier, resources, revocable = {} }) =>
        tier ? withTask(sum, { role, tier, resources, revocable, jobUid: undefined }, 1) : sum,
      use,
    );
  return { ...use, tierUse };
}

/**
 * Orders tasks by tier (production first), then priority, then waiting time. The name breaks any
 * remaining tie.
 */
export function byUrgency(left: PendingTask, right: PendingTask): number {
  return (
    TIER_RANK[right.group.tier] - TIER_RANK[left.group.tier] ||
    right.group.priority - left.group.priority ||
    left.sinceMs - right.sinceMs ||
    (left.podName < right.podName ? -1 : 1)
  );
}
