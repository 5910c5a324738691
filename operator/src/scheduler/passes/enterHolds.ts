import type { TaskGroup } from '../../../../common/model/job.ts';
import { isEmpty, min, NO_RESOURCES } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { type HoldState, holdKey, isWhole } from '../../capacity/hold.ts';
import { checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { delayOn } from '../../placement/preemption/delay.ts';
import type { Forecast, Placed } from '../../placement/preemption/forecast.ts';
import { obstacleOn } from '../../placement/preemption/obstacle.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import { sentenceAbout } from '../../placement/vetoes.ts';
import type { World } from '../../runtime/world.ts';
import { isReplaced } from '../../tasks/successor.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { GatheredHolds } from '../holds/gatheredHolds.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { Verdict } from '../holds/holds.ts';
import { STUCK } from '../records/decidePause.ts';
import { pendingGroupOf, type Workloads } from '../workload.ts';
import { GatheredPlaces } from './gathering/gatheredPlaces.ts';

/** A verdict, and the findings on which a pass acts. */
export interface CheckedHold extends Verdict {
  /** True if the instance waits for no task to end. */
  readonly isFree?: boolean;
  /** Set if the room will not come. It completes a sentence about the instance. */
  readonly whyBroken?: string;
}

/** The holds as they stand in the forecast of a pass. The maps and the set use `holdKey`. */
export interface EnteredHolds {
  readonly verdicts: readonly CheckedHold[];
  /** The whole holds whose instance has no task yet. */
  readonly whole: readonly HoldRequest[];
  /** The room of partial holds that only their own instances may count on. */
  readonly partial: ReadonlyMap<string, Placed>;
  /** The room of partial holds that work of a higher rank may take. */
  readonly yielding: Map<string, Placed>;
  /** The instances with a partial hold that need not wait again before they preempt. */
  readonly hasWaited: ReadonlySet<string>;
  readonly gathered: GatheredPlaces;
}

interface Sources {
  readonly world: Pick<World, 'pods'>;
  readonly workloads: Workloads;
  readonly gathered: GatheredHolds;
}

/**
 * Places the held room in the forecast, and judges each hold beside the holds before it: first the
 * whole holds, then the partial ones, then the gathered room.
 */
export function enterHolds(
  forecast: Forecast,
  requests: readonly HoldRequest[],
  sources: Sources,
): EnteredHolds {
  const { workloads } = sources;
  const { whole = [], parts = [] } = Object.groupBy(requests, (request) =>
    isWhole(request) ? 'whole' : 'parts',
  );
  const verdicts = enterWhole(forecast, successorsFirst(sources.world, whole), workloads);
  const [partial, yielding] = [new Map<string, Placed>(), new Map<string, Placed>()];
  const hasWaited = new Set<string>();
  for (const request of parts) {
    const { state, placed } = enterPart(forecast, request, workloads);
    verdicts.push({ target: request, state });
    if (request.purpose.hasWaited) hasWaited.add(holdKey(request));
    const room = request.purpose.yieldsTo === 'higherRanks' ? yielding : partial;
    if (placed !== undefined) room.set(holdKey(request), placed);
  }
  const gathered = enterGatherers(forecast, requests, sources);
  verdicts.push(...verdictsOn(gathered));
  return { verdicts, whole, partial, yielding, hasWaited, gathered };
}

/**
 * Puts the holds of the instances that an update has stopped first, whatever their purpose is. These
 * instances had quota before, so later work of their role must not keep them down.
 */
function successorsFirst(
  { pods }: Pick<World, 'pods'>,
  requests: readonly HoldRequest[],
): readonly HoldRequest[] {
  const jobKeys = new Set(requests.map(({ jobKey }) => jobKey));
  if (jobKeys.size < 2) return requests;
  const stopped = new Set(
    [...jobKeys].flatMap((jobKey) =>
      pods
        .byIndex('job', jobKey)
        .filter(isReplaced)
        .map((pod) => holdKey({ jobKey, instance: taskViewOf(pod).instance })),
    ),
  );
  const rankOf = (request: HoldRequest): number => (stopped.has(holdKey(request)) ? 0 : 1);
  return requests.toSorted((left, right) => rankOf(left) - rankOf(right));
}

function enterWhole(
  forecast: Forecast,
  requests: readonly HoldRequest[],
  workloads: Workloads,
): CheckedHold[] {
  const groups = new Set<TaskGroup>();
  const verdicts = requests.map((request): CheckedHold => {
    const pending = pendingGroupOf(workloads, request);
    const { replaces } = request;
    const needs = pending ?? standInFor(workloads, request);
    const group = replaces === undefined ? needs : { ...needs, replaces };
    groups.add(group);
    // The members of a gang that need no victims are entered later, and its spread depends on them.
    const ignoresSpread = workloads.get(request.jobKey)?.records.gathering?.phase === 'Starting';
    const instance = { group, isPending: pending !== undefined, ignoresSpread };
    const verdict = placeWhole(forecast, request, instance);
    // A new leader cannot check an instance completely before it has read the pending tasks.
    const isUnread = workloads.get(request.jobKey)?.isPendingKnown === false;
    const state =
      isUnread && verdict.state === 'usable' ? request.purpose.unchecked : verdict.state;
    return { ...verdict, target: request, state };
  });
  for (const group of groups) forecast.forget(group);
  return verdicts;
}

interface HeldInstance {
  readonly group: TaskGroup;
  /** False if `group` is only a stand-in. */
  readonly isPending: boolean;
  readonly ignoresSpread: boolean;
}

/** Places the instance like a running task, unless its room will not come. */
function placeWhole(
  forecast: Forecast,
  request: HoldRequest,
  { group, isPending, ignoresSpread }: HeldInstance,
): Omit<CheckedHold, 'target'> {
  // A broken hold keeps its room until its record is abandoned, and must not be used meanwhile.
  const broken = (whyBroken: string) => ({ state: 'waiting', whyBroken }) as const;
  const agent = forecast.agents.get(request.agent);
  if (agent === undefined)
    return broken(`cannot start on ${request.agent}, which no longer exists`);
  const staying = request.victims.find((task) => !forecast.isGone(task));
  if (staying !== undefined) return broken(`cannot wait for ${staying.key}, ${STUCK}`);
  const obstacle = isPending ? obstacleOn(forecast, group, agent, { ignoresSpread }) : undefined;
  const isForGuarantee =
    obstacle?.veto.code === 'HeldForGuarantee' && obstacle.limitOf === undefined;
  if (obstacle !== undefined && !(isForGuarantee && request.purpose.yieldsTo === 'nothing'))
    return broken(
      `cannot start on ${request.agent}, which ${sentenceAbout(obstacle.veto, obstacle.sentence)}`,
    );
  const { awaitsQuota, awaitsTasks } = isForGuarantee
    ? { awaitsQuota: false, awaitsTasks: true }
    : delayOn(forecast, group, agent);
  forecast.place(group, agent);
  return awaitsQuota ? { state: 'waiting' } : { state: 'usable', isFree: !awaitsTasks };
}

const OTHER_THAN_ROOM = checksReading('agent', 'otherPods');

/** Places the room of a partial hold, unless the instance could not start even with enough room. */
function enterPart(
  forecast: Forecast,
  request: HoldRequest,
  workloads: Workloads,
): { readonly state: HoldState; readonly placed?: Placed } {
  const agent = forecast.agents.get(request.agent);
  if (agent === undefined) return { state: request.purpose.unchecked };
  const place = (resources: HoldRequest['resources']) =>
    forecast.place(standInFor(workloads, { ...request, resources }), agent, { isWhole: false });
  // The source of such a hold knows that the role already had the room and its quota.
  if (request.purpose.unchecked === 'usable')
    return { state: 'usable', placed: place(request.resources) };
  const { needs = request.resources } = request;
  const pending = pendingGroupOf(workloads, request);
  const group = pending ?? standInFor(workloads, { ...request, resources: needs });
  const host = forecast.hostFor(agent, group);
  if (quotaVeto(forecast.quota, requestOn(host, group)) !== undefined) return { state: 'idle' };
  const failed = pending && failedCheck(host, forecast.contextOf(group), OTHER_THAN_ROOM);
  forecast.forget(group);
  if (failed !== undefined) return { state: 'idle' };
  const state = forecast.awaitsQuota(agent, group) ? 'waiting' : 'usable';
  // The hold will grow by the room of the tasks that are ending.
  const resources = min(needs, host.resources);
  return isEmpty(resources) ? { state } : { state, placed: place(resources) };
}

function enterGatherers(
  forecast: Forecast,
  others: readonly HoldRequest[],
  { workloads, gathered }: Sources,
): GatheredPlaces {
  const held = new Set(others.map(holdKey));
  const gatherers = gathered.gatherers((request) => held.has(holdKey(request)));
  return new GatheredPlaces(forecast, gatherers, ({ workload: { key, role }, record }) =>
    standInFor(workloads, { jobKey: key, role, resources: parseResources(record.resources) }),
  );
}

/** Gathered room is usable once it is free. The room of a new gang is usable only as a whole. */
const verdictsOn = ({ gatherers }: GatheredPlaces): readonly Verdict[] =>
  gatherers.flatMap(({ places, open }) =>
    places.map(({ hold, state }) => ({
      target: hold,
      state: state === 'free' && open.length < places.length ? 'usable' : 'waiting',
    })),
  );

/**
 * Returns a group for an instance that is not pending yet, as in an update or after a change of
 * leader. The group has the Pod rules of the workload's pending instances, if there are any.
 */
function standInFor(
  workloads: Workloads,
  { jobKey, role, resources }: Pick<HoldRequest, 'jobKey' | 'role' | 'resources'>,
): TaskGroup {
  const { uid = '', tier = 'preemptible', priority = 0, pending } = workloads.get(jobKey) ?? {};
  const like = pending?.[0]?.task.group ?? { jobUid: uid, constraints: [] };
  return { ...like, jobKey, role, tier, priority, resources, revocable: NO_RESOURCES };
}
