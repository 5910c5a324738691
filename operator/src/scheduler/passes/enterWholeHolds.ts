import { describeRefusal } from '../../../../common/explain/vetoes.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import {
  fits,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  resourcesOf,
  subtract,
} from '../../../../common/model/resources.ts';
import { obstacleOn } from '../../placement/preemption/agentObstacle.ts';
import { delayOn } from '../../placement/preemption/delay.ts';
import type { Forecast, Placed } from '../../placement/preemption/forecast.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { Verdict } from '../holds/holds.ts';
import { withoutRevocable } from '../holds/moveHolds.ts';
import { VICTIM_STUCK } from '../records/decidePause.ts';
import { pendingGroupOf, type Workloads } from '../workload.ts';
import type { Handovers } from './handovers.ts';
import { substituteFor } from './substituteFor.ts';

/** The result of checking one hold in a pass. `state` is the hold's new state. */
export interface CheckedHold extends Verdict {
  /** True if the held room is already free, so that no task has to end first. */
  readonly isFree?: boolean;
  /** The task that stands for the hold in the forecast. */
  readonly placed?: Placed | undefined;
  /** The reason code for a broken hold, if it has one. The preemption record stores this code. */
  readonly reason?: string;
}

/**
 * A hold is *whole* if it covers all that its instance needs. Enters such holds in the forecast, in the
 * given order. Returns for each whether its instance may start there, must wait, or can never start.
 */
export function enterWholeHolds(
  forecast: Forecast,
  requests: readonly HoldRequest[],
  { workloads, handovers }: { readonly workloads: Workloads; readonly handovers: Handovers },
): CheckedHold[] {
  const enteredGroups = new Set<TaskGroup>();
  const agentsWithReadyHold = new Set<string>();
  // Each victim's room passes to its own hold, so no other hold counts it as `stillUsed` below.
  const allVictims = victimsOnOwnAgent(requests);
  const verdicts = requests.map((request): CheckedHold => {
    const pendingGroup = request.group ?? pendingGroupOf(workloads, request);
    const isPending = pendingGroup !== undefined;
    if (!isPending && isBlockedPreemptor(workloads, request))
      return { target: request, state: 'waiting', whyBroken: CANNOT_START };
    const { replaces } = request;
    const needs = pendingGroup ?? substituteFor(workloads, request, request.victims);
    // The forecast has no revocable capacity, so only the other needs are checked.
    const firmNeeds = isEmpty(needs.revocable) ? needs : withoutRevocable(needs);
    const group = replaces === undefined ? firmNeeds : { ...firmNeeds, replaces };
    enteredGroups.add(group);
    // Skip the topology spread check for a gang that is starting. The spread depends on all
    // members, and the members that need no victims are not in the forecast yet.
    const ignoresSpread = workloads.get(request.jobKey)?.records.gathering?.phase === 'Starting';

    // Say 2 free CPUs are held for A, which is ready to start, and B's hold is for the 2 CPUs of a
    // terminating task. B's hold *defers* them: it waits, and leaves them out for now. Otherwise
    // they would count for both that task and B, and the agent would seem too full for A.
    const stillUsed = lazy(() => roomStillUsed(forecast, request, allVictims, group));
    const deferred = agentsWithReadyHold.has(request.agent) ? stillUsed() : {};
    const mayStopOldTask = awaitsOnlyItsOldTask(request) && isEmpty(stillUsed());

    const verdict = placeWhole(forecast, request, { group, isPending, ignoresSpread, handovers });
    const mayStart = verdict.isFree === true && request.victims.length === 0;
    const isReady = isPending && (mayStart || mayStopOldTask);
    if (isReady) agentsWithReadyHold.add(request.agent);
    if (isEmpty(deferred)) return { ...verdict, target: request };
    const deferredFor = leavingExcept(forecast, request.agent, allVictims);
    return { ...verdict, target: request, state: 'waiting', deferred, deferredFor };
  });
  for (const group of enteredGroups) forecast.forget(group); // Drops only a cache.
  return verdicts;
}

const CANNOT_START = 'cannot start, however much capacity becomes free; its status says why';

/**
 * True if a workload has begun to evict, but can no longer start whatever room it gets. Its instance
 * is then not pending, so no other check notices. An update withdraws its preemptions itself.
 */
function isBlockedPreemptor(workloads: Workloads, { jobKey, purpose }: HoldRequest): boolean {
  const workload = purpose.evictions === 'begun' ? workloads.get(jobKey) : undefined;
  return workload?.blockedTask !== undefined && !workload.isUpdating;
}

export const victimsOnOwnAgent = (requests: readonly HoldRequest[]) =>
  requests.flatMap((request) => request.victims.filter(({ agent }) => agent === request.agent));

/** True if the only task that must still end is the running one that the instance replaces. */
const awaitsOnlyItsOldTask = ({ victims, movedPod }: HoldRequest): boolean =>
  victims.length === 1 &&
  victims[0]?.deleting === false &&
  victims[0].pod.metadata.uid === movedPod;

/** Returns the part of the held room that terminating tasks other than `victims` still use. */
function roomStillUsed(
  forecast: Forecast,
  request: HoldRequest,
  victims: readonly TaskView[],
  group: TaskGroup,
): Resources {
  const agent = forecast.agents.get(request.agent);
  if (agent === undefined) return NO_RESOURCES;
  const usedByLeaving = resourcesOf(leavingExcept(forecast, request.agent, victims));
  const otherRoom = subtract(forecast.hostFor(agent, group).resources, usedByLeaving);
  return min(subtract(request.resources, otherRoom), usedByLeaving);
}

function leavingExcept(forecast: Forecast, agent: AgentId, victims: readonly TaskView[]) {
  const keys = new Set(victims.map(({ key }) => key));
  return forecast.leavingFrom(agent).filter(({ key }) => !keys.has(key));
}

interface HeldInstance {
  readonly group: TaskGroup;
  /** False if the instance is not pending. `group` is then a substitute from `substituteFor`. */
  readonly isPending: boolean;
  readonly ignoresSpread: boolean;
  readonly handovers: Handovers;
}

/** Enters the instance in the forecast as if it ran, unless it will never be able to start there. */
function placeWhole(
  forecast: Forecast,
  request: HoldRequest,
  { group, isPending, ignoresSpread, handovers }: HeldInstance,
): Omit<CheckedHold, 'target'> {
  // A hold is *broken* if its instance will never be able to start there. The hold remains until
  // Mezzo abandons the preemption. Meanwhile the state `waiting` keeps the instance from using it.
  const broken = (whyBroken: string) => ({ state: 'waiting', whyBroken }) as const;
  const agent = forecast.agents.get(request.agent);
  if (agent === undefined)
    return broken(`cannot start on ${request.agent}, which no longer exists`);
  const staying = request.victims.find((task) => !forecast.isGone(task));
  if (staying !== undefined)
    return {
      ...broken(`cannot wait for ${staying.key}, which does not end`),
      reason: VICTIM_STUCK,
    };
  const obstacle = isPending ? obstacleOn(forecast, group, agent, { ignoresSpread }) : undefined;
  const isKeptForGuarantee = obstacle?.veto.code === 'HeldForGuarantee';
  // Some holds keep their room even against a guarantee, unless the instance has grown since.
  const outranksGuarantees =
    request.purpose.yieldsTo === 'nothing' && fits(group.resources, request.resources);
  const ignoresObstacle = isKeptForGuarantee && outranksGuarantees;
  if (obstacle !== undefined && !ignoresObstacle)
    return broken(`cannot start on ${request.agent}, which ${describeRefusal(obstacle)}`);
  const { awaitsQuota, awaitsTasks } = isKeptForGuarantee
    ? { awaitsQuota: false, awaitsTasks: true }
    : delayOn(forecast, group, agent);
  // Room that passes from a leaving task to a hold is charged to both. `handovers` records each
  // such passing (`add`), and tells whether quota is lacking only by that double count (`allows`).
  const lacksQuota =
    awaitsQuota && (request.victims.length > 0 || !handovers.allows(group, agent, request.purpose));
  const placed = forecast.place(group, agent);
  handovers.add(placed, request.victims);
  // A job starts only when all of its room is free, but a framework would be offered a part of it.
  const awaitsOthers =
    request.framework !== undefined &&
    request.victims.length === 0 &&
    awaitsTasks &&
    leavingExcept(forecast, request.agent, request.victims).length > 0;
  return lacksQuota || awaitsOthers
    ? { state: 'waiting', placed }
    : { state: 'usable', isFree: !awaitsTasks, placed };
}
