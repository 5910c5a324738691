import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { isEmpty, type Resources, sumOf } from '../../../../common/model/resources.ts';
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
import { roomFor } from '../../capacity/roomFor.ts';
import {
  allocationsOn,
  type GatheredSnapshot,
  holdAllocation,
  openHolds,
} from '../../capacity/snapshot.ts';
import { attributesIn } from '../../placement/clusterFigures.ts';
import type { AgentHost } from '../../placement/fitChecks.ts';
import { checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { Simulation, type SimulationInput } from '../../placement/simulation.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Claim } from '../claims.ts';

/**
 * Returns a function that checks whether a group may evict at least one running task.
 * The function stores only the lowest priority of each role and tier, so each call takes constant
 * time.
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
 * Open preemptions count as completed: their victims are gone and their capacity is held. Otherwise
 * two waiting tasks could choose the same victim.
 */
export function gatherPreemption(
  task: PendingTask,
  gathered: GatheredSnapshot,
  {
    offers,
    claims,
    places,
    cluster,
    refusedBy,
    rankOf,
  }: FitSources & {
    readonly offers: readonly OutstandingOffer[];
    readonly claims: readonly Claim[];
    /** The number of additional Pods that each agent accepts. */
    readonly places: Pick<PodPlaces, 'left'>;
    /**
     * Returns the current tier and priority of a running task's job. The task's Pod has only the
     * values from when it was created.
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
  const eligible = allowedAgents(task.group, gathered, { cluster, refusedBy });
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

type FitSources = Required<Pick<SimulationInput<AgentHost>, 'cluster' | 'refusedBy'>>;

/**
 * The checks that an agent must pass before victims are chosen. Resources and the Pod limit are
 * checked while choosing victims, because evictions free both.
 */
const CHECKS_BEFORE_EVICTION = checksReading('agent', 'otherPods');

/** Returns the agents on which the task could run if they had enough free resources. */
function allowedAgents(
  group: TaskGroup,
  { ledger, snapshot }: GatheredSnapshot,
  sources: FitSources,
): readonly AllocatorAgent[] {
  const context = new Simulation({
    ...sources,
    hosts: [],
    attributesOf: attributesIn(snapshot),
    agentsOfJob: (uid) =>
      ledger.tasks.filter((task) => task.jobUid === uid).map((task) => task.agent),
  }).contextOf(group);
  return snapshot.agents.filter((agent) => {
    const host = { agent, role: group.role, resources: agent.total, revocable: agent.revocable };
    return failedCheck(host, context, CHECKS_BEFORE_EVICTION) === undefined;
  });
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

/** Computes the available capacity of the cluster. It is needed only if a role has guarantees. */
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
  const taken = allocations.filter((allocation) => allocation.kind !== 'hold');
  const heldForOthers = sumOf(
    allocations
      .filter((allocation) => allocation.kind === 'hold')
      .map((allocation) => allocation.resources),
  );
  return {
    id: agent.id,
    total: agent.total,
    free: roomFor(agent, role, taken).resources,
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
