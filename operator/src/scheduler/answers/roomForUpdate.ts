/**
 * Does the successor have room? An update stops an instance only if the answer is yes.
 *
 * Each step builds a simulation of the cluster. `decideReplaceable` then removes an old task from
 * it and tries to place that task's successor. The first step that finds room gives the answer.
 *
 * 1. Try the agents of the old tasks only. This is the usual case, and it reads no other agent.
 * 2. Try all agents.
 * 3. Ask preemption which tasks the successors may stop (`proposeVictims`), and try all agents
 *    without these tasks and the holds that yield. Preemption applies its own rules.
 *
 * All jobs share a snapshot that may be outdated. It serves only for step 1, and only if no successor
 * needs more than its old task frees. Otherwise the steps run on a current snapshot, which shows the
 * room that has just come free, and the holds that other updates have just made.
 *
 * Example: an agent with 4 CPUs runs `shop` (production, 2 CPUs) and two preemptible tasks with
 * 1 CPU each. A new image for `shop` passes step 1. An update to 3 CPUs fails steps 1 and 2, and
 * passes step 3 with one victim. If the two tasks are a gang whose budget allows one eviction,
 * preemption names no victim, so the update waits and `shop` keeps running.
 *
 * Step 3 stops nothing: it only names the tasks whose successors should preempt. Once the victims
 * have ended, the job asks again with these instances in `served`, and step 2 finds the room.
 */
import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { fits, isEmpty } from '../../../../common/model/resources.ts';
import type { Allocation } from '../../allocator/types.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import { allocationsOn } from '../../capacity/snapshot.ts';
import { agentsById, clusterFigures, holdsIn } from '../../placement/clusterFigures.ts';
import { decidePendingReport } from '../../placement/decidePendingReport.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import type { Simulation } from '../../placement/simulation.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { whyNotPreempting } from '../mayPreempt.ts';
import { type ClusterSources, simulate } from '../obstacles/simulate.ts';
import type { PreemptionAnswers } from '../passes/preemptionController.ts';
import { NO_VICTIMS, type ProposedVictims, type VictimQuestion } from '../passes/proposeVictims.ts';

/** The tasks of a workload that an update wants to replace. */
export type UpdateRequest = ReplaceableInput<TaskView> & VictimQuestion;

interface UpdateSources extends ClusterSources {
  readonly currentSnapshot: ClusterSources['snapshot'];
  readonly preemption?: PreemptionAnswers | undefined;
}

/** Places the successors in a simulation, as `decideReplaceable` does. */
type Decide = (simulation: Simulation) => Replaceable<TaskView>;

/** Returns the old tasks whose successors have room. The top of this file lists the steps. */
export function roomForUpdate(
  sources: UpdateSources,
  request: UpdateRequest,
  decide: Decide,
): Replaceable<TaskView> {
  const found = request.served ? undefined : roomInPlace(sources, request, decide);
  if (found && !found.tasks.some((task) => needsMore(request.group, task))) return found;
  return findRoom({ ...sources, snapshot: lazy(sources.currentSnapshot) }, request, decide);
}

/** True if a successor on `agent` needs room or quota that its old task does not free. */
export const takesMore = (old: TaskView, group: TaskGroup, agent: AgentId | undefined): boolean =>
  agent !== old.agent || needsMore(group, old);

/** Runs steps 1 to 3 on one snapshot. */
function findRoom(
  sources: UpdateSources,
  request: UpdateRequest,
  decide: Decide,
): Replaceable<TaskView> {
  const { group, served, candidates } = request;
  const inPlace = roomInPlace(sources, request, decide);
  if (inPlace !== undefined) return inPlace;
  const hasPreempted = served !== undefined;
  const isIgnored = ({ heldFor, holder, isAssumed, agent }: Allocation) => {
    // The job may use its own holds whose plans are not stored yet, or whose victims have ended.
    if (heldFor === group.jobKey) return holder && (isAssumed || served?.has(holder.instance));
    // Another job's hold may await the reserved room of an old task, and uses quota outside the
    // reservation until that task ends. If the hold counted, each job would wait for the other for ever.
    return hasPreempted && candidates.some((old) => old.agent === agent && !isEmpty(old.reserved));
  };
  const ignoredHolds = new Set(holdsIn(sources.snapshot().snapshot).filter(isIgnored));

  // Step 2. If only some successors have room, the next reconcile tries the rest.
  const inFreeRoom = decide(simulateWithout(sources, group, { victims: [], holds: ignoredHolds }));
  const { held: whyNoRoom } = inFreeRoom;
  if (whyNoRoom === undefined || inFreeRoom.tasks.length > 0 || hasPreempted) return inFreeRoom;

  // Step 3.
  const { plans, ending, yielding = [], whyNotMore } = askPreemption(sources, request);
  const blocked = whyNotMore ? { ...inFreeRoom, held: `${whyNoRoom}; ${whyNotMore}` } : inFreeRoom;
  if (plans.size === 0) return blocked;
  const yields = ({ heldFor, holder }: Allocation) =>
    yielding.some(({ jobKey, instance }) => jobKey === heldFor && instance === holder?.instance);
  const holds = new Set([...ignoredHolds, ...holdsIn(sources.snapshot().snapshot).filter(yields)]);
  const afterEvictions = decide(simulateWithout(sources, group, { victims: ending, holds }));
  if (afterEvictions.tasks.length === 0) return afterEvictions;
  const preempting = [...plans.keys()].slice(0, afterEvictions.tasks.length);
  return whyNotMore ? { ...blocked, preempting } : { tasks: [], preempting };
}

/** Step 1. Returns undefined unless every successor fits on the agent of its old task. */
function roomInPlace(sources: ClusterSources, request: UpdateRequest, decide: Decide) {
  const { group, candidates, count, leaving, owed } = request;
  const tasks = candidates.slice(0, count);
  // The successors of stopping (`leaving`) and ended (`owed`) tasks may need room on agents that
  // step 1 does not see, and a larger successor could take their room.
  const earlierSuccessorsWait = leaving.length + owed > 0;
  if (earlierSuccessorsWait && tasks.some((task) => needsMore(group, task))) return undefined;
  if (request.dropped !== undefined) return undefined;
  const { snapshot } = sources.snapshot();
  const own = new Set(tasks.flatMap(({ agent }) => agentsById(snapshot.agents).get(agent) ?? []));
  const podSlots = slotsWithout(sources, { victims: [] });
  const found = decide(simulate(sources, group, snapshot, { agents: [...own], podSlots }));
  return tasks.every((task) => found.agents?.get(task) === task.agent) ? found : undefined;
}

const needsMore = ({ role, tier, resources, revocable }: TaskGroup, old: TaskView): boolean =>
  role !== old.role ||
  tier !== old.tier ||
  !fits(resources, old.resources) ||
  !fits(revocable, old.revocable);

/** Returns the victims for step 3. There are none while the job may not preempt. */
function askPreemption(sources: UpdateSources, request: UpdateRequest): ProposedVictims {
  const { world, nowMs, preemption } = sources;
  const { group, sinceMs } = request;
  const proposed = preemption?.proposeVictims(request);
  const role = gatherRoles(world).get(group.role);
  const forbidden = whyNotPreempting(role, { sinceMs, nowMs });
  if (forbidden === undefined || !proposed?.plans.size) return proposed ?? NO_VICTIMS;
  return { ...NO_VICTIMS, whyNotMore: describeWait([forbidden]) };
}

/** The two templates with which a stopped instance could restart. */
interface Templates {
  readonly former: TaskGroup;
  readonly target: TaskGroup;
  /** True if the instance is back on its former template. It may already be preempting tasks. */
  readonly isRestoring: boolean;
  /** True if the successor has waited so long that a preemption is no longer expected to begin. */
  readonly isOverdue: boolean;
}

/**
 * Returns true if a stopped instance can get room with its former template, but not with the
 * update's target template. Free room counts, and so does room that preemption can make.
 *
 * The job has one hold for each stopped instance. The target template may use only one hold, so
 * that it cannot take the room of another instance. The former template may use all of the holds.
 */
export function hasRoomOnlyFor(
  sources: ClusterSources & Pick<UpdateSources, 'preemption'>,
  { former, target, isRestoring, isOverdue }: Templates,
): boolean {
  const hasRoom = (group: TaskGroup): boolean =>
    fitsInOwnHolds(sources, group, { former, count: group === target ? 1 : undefined });
  const canPreempt = (group: TaskGroup): boolean =>
    (sources.preemption?.propose(group, []).plans.length ?? 0) > 0;
  if (hasRoom(target)) return false;
  // Keep waiting if the target template could preempt. The pass that starts the preemption may just
  // be late, for example because the API server is slow.
  if (!isRestoring && !isOverdue && canPreempt(target)) return false;
  return hasRoom(former) || ((isRestoring || canPreempt(former)) && !canPreempt(target));
}

/** True if a task fits now, given the room of its job's holds, or of the first `count` of them. */
export function fitsInOwnHolds(
  sources: ClusterSources,
  group: TaskGroup,
  { former = group, count }: { former?: TaskGroup; count?: number | undefined } = {},
): boolean {
  const own = holdsIn(sources.snapshot().snapshot).filter(
    ({ heldFor }) => heldFor === group.jobKey,
  );
  const simulation = simulateWithout(sources, group, {
    victims: [],
    holds: new Set(own.slice(0, count)),
  });
  const replaces = { agent: own[0]?.agent, unreserved: former.resources };
  return decidePendingReport(simulation, { ...group, replaces }).fits;
}

/**
 * A simulation treats the room of these tasks and holds as free. It also treats all accumulated
 * room as free, because an update may take that room.
 */
interface LeftOut {
  readonly victims: readonly TaskView[];
  readonly holds?: ReadonlySet<Allocation>;
}

const isCountedHold = (allocation: Allocation, { holds }: LeftOut): boolean =>
  allocation.kind === 'hold' && !allocation.yieldsToHolds && holds?.has(allocation) !== true;

function simulateWithout(sources: ClusterSources, group: TaskGroup, leftOut: LeftOut): Simulation {
  const { snapshot, ledger } = sources.snapshot();
  const podSlots = slotsWithout(sources, leftOut);
  const allHolds = holdsIn(snapshot);
  const holds = allHolds.filter((hold) => isCountedHold(hold, leftOut));
  if (leftOut.victims.length === 0 && holds.length === allHolds.length)
    return simulate(sources, group, snapshot, { podSlots });
  const gone = new Set(leftOut.victims.map(({ key }) => key));
  const tasks = ledger.tasks.filter(({ key }) => !gone.has(key));
  const staying = allocationsOn({ tasks, offers: [], holds: [], reservations: new Map() });
  const without = { ...snapshot, allocations: [...staying, ...holds] };
  return simulate(sources, group, without, { podSlots, gone: leftOut.victims });
}

/** Counts each agent's free Pod slots as if the victims had ended. A held slot is not free. */
function slotsWithout(sources: ClusterSources, leftOut: LeftOut) {
  const { snapshot, ledger } = sources.snapshot();
  const victims = new Map(leftOut.victims.map((task) => [task.key, task]));
  const victimsOn = Map.groupBy(victims.values(), ({ agent }) => agent);
  const left = (id: AgentId): number => {
    const agent = agentsById(snapshot.agents).get(id);
    const free = slotsLeft(sources.world, id, ledger) + (victimsOn.get(id)?.length ?? 0);
    if (free <= 0 || agent === undefined) return free;
    const { taken } = clusterFigures(snapshot).roomOn(agent);
    return Math.max(0, free - taken.filter((hold) => isCountedHold(hold, leftOut)).length);
  };
  return { left };
}
