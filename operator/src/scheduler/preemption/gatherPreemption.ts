import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { isEmpty, type Resources, subtract, sumOf } from '../../../../common/model/resources.ts';
import { clusterRoomOf } from '../../allocator/guaranteeCheck.ts';
import type { OutstandingOffer } from '../../allocator/offerBook.ts';
import { ruleFor } from '../../allocator/preemption/rules.ts';
import type {
  PreemptionAgent,
  PreemptionInput,
  RunningTask,
} from '../../allocator/preemption/types.ts';
import { consumptionWithoutOffers } from '../../allocator/quotaCheck.ts';
import type { Allocation, AllocatorAgent, AllocatorSnapshot } from '../../allocator/types.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';
import type { PodPlaces } from '../../capacity/podPlaces.ts';
import { reservedForOthers } from '../../capacity/reservedForOthers.ts';
import {
  allocationsOn,
  type GatheredSnapshot,
  holdAllocation,
  openHolds,
} from '../../capacity/snapshot.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { PlacementRules } from '../../placement/podRules/placementRules.ts';
import type { SeenCluster } from '../../placement/podRules/seen.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Claim } from './records.ts';

/**
 * Returns a check that is false for a group that may evict none of the running tasks.
 * It keeps only the lowest priority of each role and tier, so one check takes constant time.
 */
export function evictionCheck(
  tasks: readonly TaskView[],
  rankOf: (task: TaskView) => Rank,
): (group: TaskGroup) => boolean {
  const lowest = new Map<string, Parameters<typeof ruleFor>[1]>();
  for (const task of tasks) {
    if (task.deleting) continue;
    const rank = rankOf(task);
    const key = `${rank.tier} ${task.role}`;
    if (rank.priority < (lowest.get(key)?.priority ?? Number.POSITIVE_INFINITY))
      lowest.set(key, { ...rank, role: task.role, jobKey: '', terminating: false });
  }
  const belowProduction = [...lowest.values()].find(({ tier }) => tier !== 'production');
  return (group) =>
    [belowProduction, lowest.get(`${group.tier} ${group.role}`)].some(
      (task) => task !== undefined && ruleFor(group, task) !== undefined,
    );
}

/**
 * Builds the input of the preemption decision for one waiting task.
 * Open preemptions count as completed: their victims are gone and their capacity is held. Otherwise two waiting tasks
 * could choose the same victim.
 */
export function gatherPreemption(
  task: PendingTask,
  gathered: GatheredSnapshot,
  {
    offers,
    claims,
    places,
    cluster,
    rankOf,
  }: {
    readonly offers: readonly OutstandingOffer[];
    readonly claims: readonly Claim[];
    /** The number of further Pods that agents accept. */
    readonly places: Pick<PodPlaces, 'left'>;
    /**
     * Needed to check the placement rules of the task's template and of other Pods. Omit it to skip
     * these checks.
     */
    readonly cluster?: SeenCluster;
    /**
     * Returns the current tier and priority of a running task's job. The task's Pod holds the
     * original values.
     */
    readonly rankOf: (task: TaskView) => Rank;
  },
): PreemptionInput {
  const { ledger } = gathered;
  const doomed = new Set(claims.flatMap((claim) => claim.victims.map((victim) => victim.key)));
  const open = openHolds(
    claims.map((claim) => claim.hold),
    ledger.tasks,
  );
  const snapshot = {
    ...gathered.snapshot,
    allocations: [
      ...gathered.snapshot.allocations.filter((allocation) => allocation.kind !== 'hold'),
      ...open.map(holdAllocation),
    ],
  };
  const allocationsOf = Map.groupBy(snapshot.allocations, (allocation) => allocation.agent);
  const offersOf = Map.groupBy(offers, (offer) => offer.agent);
  const eligible = allowedAgents(task.group, gathered, cluster);
  const { jobKey, role, tier, priority, resources } = task.group;
  return {
    candidate: {
      jobKey,
      instance: task.instance,
      role,
      tier,
      priority,
      resources: withPlace(resources),
    },
    agents: eligible.map((agent) =>
      withPlaces(
        preemptionAgent(
          agent,
          role,
          allocationsOf.get(agent.id) ?? [],
          offersOf.get(agent.id) ?? [],
        ),
        Math.min(places.left(agent.id), MAX_PLACES),
        open.filter((hold) => hold.agent === agent.id).length,
      ),
    ),
    tasks: ledger.tasks.map((running) => ({
      ...runningTask(running, doomed.has(running.key)),
      ...rankOf(running),
    })),
    quota: consumptionWithoutOffers(snapshot),
    ...roomIn(
      snapshot,
      ledger.tasks.filter((running) => !running.deleting && !doomed.has(running.key)),
      open,
    ),
  };
}

/** Returns the agents on which the task could run if they had enough free resources. */
function allowedAgents(
  group: TaskGroup,
  { ledger, snapshot: { agents } }: GatheredSnapshot,
  cluster: SeenCluster | undefined,
): readonly AllocatorAgent[] {
  const live = ledger.tasks.filter((task) => task.jobUid === group.jobUid);
  const attributes = new Map(agents.map((agent) => [agent.id, agent.attributes]));
  const byValue = new Map(
    group.constraints.map(({ attribute }) => [
      attribute,
      Map.groupBy(live, (task) => attributes.get(task.agent)?.[attribute]),
    ]),
  );
  const perValue = (attribute: string, value: string): number =>
    byValue.get(attribute)?.get(value)?.length ?? 0;
  const rules = cluster && new PlacementRules(groupPlacement(group), cluster);
  const isOpen = ({ schedulable, unschedulableReason, taints }: AllocatorAgent): boolean =>
    schedulable ||
    unschedulableReason === 'PodLimitReached' ||
    // The placement rules decide which taints the task tolerates.
    (taints !== undefined && rules !== undefined);
  return agents.filter(
    (agent) =>
      isOpen(agent) &&
      rules?.faultOn(agent.id) === undefined &&
      brokenConstraint(group.constraints, agent.attributes, perValue) === undefined,
  );
}

/** Models the Pod count as an additional resource, because kubelets have a Pod limit. */
const PLACE = 'pods';
const MAX_PLACES = 1_000;
const withPlace = (amounts: Resources): Resources => ({ ...amounts, [PLACE]: 1 });

function withPlaces(agent: PreemptionAgent, left: number, held: number): PreemptionAgent {
  return {
    ...agent,
    total: { ...agent.total, [PLACE]: MAX_PLACES },
    free: { ...agent.free, [PLACE]: Math.max(0, left) },
    heldForOthers: { ...agent.heldForOthers, [PLACE]: held },
  };
}

/** The room in the cluster; needed only if a role has guarantees. */
function roomIn(
  snapshot: AllocatorSnapshot,
  staying: readonly TaskView[],
  holds: readonly CapacityHold[],
): Pick<PreemptionInput, 'room'> {
  if (snapshot.roles.every((role) => isEmpty(role.guarantees))) return {};
  const allocations = allocationsOn({ tasks: staying, offers: [], holds, reservations: new Map() });
  return {
    room: { now: clusterRoomOf(snapshot), soon: clusterRoomOf({ ...snapshot, allocations }) },
  };
}

function preemptionAgent(
  agent: AllocatorAgent,
  role: string,
  allocations: readonly Allocation[],
  offers: readonly OutstandingOffer[],
): PreemptionAgent {
  const taken = allocations
    .filter((allocation) => allocation.kind !== 'hold')
    .map((allocation) => allocation.resources);
  const heldForOthers = sumOf(
    allocations
      .filter((allocation) => allocation.kind === 'hold')
      .map((allocation) => allocation.resources),
  );
  return {
    id: agent.id,
    total: agent.total,
    free: subtract(
      subtract(agent.total, sumOf(taken)),
      reservedForOthers(agent, role, allocations),
    ),
    heldForOthers,
    rescindable: offers
      .filter((offer) => isEmpty(offer.fromHold))
      .map((offer) => ({ offer: offer.id, role: offer.role, resources: offer.resources })),
  };
}

/** Tier and priority, which decide which task may preempt which. */
export type Rank = Pick<RunningTask, 'tier' | 'priority'>;

function runningTask(task: TaskView, isDoomed: boolean): Omit<RunningTask, keyof Rank> {
  return {
    podKey: task.key,
    uid: task.pod.metadata.uid ?? '',
    agent: task.agent,
    role: task.role,
    resources: withPlace(task.resources),
    revocable: task.revocable,
    reserved: task.reserved,
    startedAtMs: task.startedAtMs ?? task.createdAtMs,
    jobKey: task.jobKey ?? `Framework//${task.framework}`,
    terminating: task.deleting || isDoomed,
  };
}
