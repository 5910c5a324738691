import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isEmpty, min, NO_RESOURCES } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { hasQuota } from '../../allocator/quotaCheck.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import { keptAt } from '../../placement/clusterFigures.ts';
import { sentenceAbout } from '../../placement/fitChecks.ts';
import { Budgets, type Refusals } from '../../placement/preemption/budgets.ts';
import { isReachable } from '../../placement/preemption/candidates.ts';
import { delayOn } from '../../placement/preemption/delay.ts';
import { Forecast, type Placed } from '../../placement/preemption/forecast.ts';
import { obstacleOn } from '../../placement/preemption/obstacle.ts';
import type { PossibleAgents } from '../../placement/preemption/possibleAgents.ts';
import { expectEnd, type PreemptionState } from '../../placement/preemption/state.ts';
import { MAX_WAIT_MS, VictimOrder } from '../../placement/preemption/victimOrder.ts';
import { type QuotaUse, quotaUseOf } from '../../placement/quotaChecks.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isStuckTerminating, TERMINATING } from '../../tasks/terminating.ts';
import type { Claim, HomeState } from '../holds/claims.ts';
import type { GatheredRooms } from '../holds/gatheredRooms.ts';
import { STUCK } from '../records/decidePause.ts';
import type { Workloads } from '../workload.ts';
import { GatheredPlaces } from './gathering/gatheredPlaces.ts';
import { homeStateOf } from './homes.ts';
import type { Shares } from './shares.ts';
import { type IndexSources, standingsIn } from './standings.ts';

export interface PreemptionSources extends IndexSources {
  readonly shares: Shares;
  readonly possibleAgents: PossibleAgents;
  readonly rooms: GatheredRooms;
  /** All room that is promised: by preemptions, by updates, and after rescinded offers. */
  readonly claims: () => readonly Claim[];
}

/** The state of a claim: it cannot be met, it waits for tasks to end, or its room is free. */
export type ClaimState =
  | {
      readonly kind: 'broken' /** Completes a sentence about the instance. */;
      readonly why: string;
    }
  | { readonly kind: 'awaitsQuota' | 'awaitsRoom' | 'free' };

export interface GatheredState extends PreemptionState {
  /** The claims whose instance has no task yet. */
  readonly claims: ReadonlyMap<CapacityHold, ClaimState>;
  /** The room of partial claims, by `holdKey`. Only their own instances may count on it. */
  readonly partial: ReadonlyMap<string, Placed>;
  /** The room beside the volumes of instances, by `holdKey`. Work of a higher rank may take it. */
  readonly homes: Map<string, Placed>;
  readonly homeStates: ReadonlyMap<string, HomeState>;
  readonly gathered: GatheredPlaces;
}

/**
 * Builds the state from which preemptions are decided. Leaving tasks count as gone, and each claim
 * that can still be met counts as a running task.
 */
export function gatherPreemption(
  sources: PreemptionSources,
  refusals: Refusals,
  imagined?: Parameters<Shares['read']>[1],
  imaginedRoles?: readonly RoleSpec[],
): GatheredState {
  const { world, allocation, clock } = sources;
  const nowMs = clock.nowMs();
  const current = sources.shares.refresh();
  const roles = imaginedRoles ?? current.roles;
  const shares = hasReclaim(roles)
    ? () => sources.shares.read(current, imagined, roles)
    : undefined;
  const forecast = forecastOf(sources, roles, shares);
  const order = new VictimOrder(forecast, roles, standingsIn(sources), refusals.wasRefused);
  const state = { forecast, order, budgets: new Budgets(world.budgets.list(), refusals.answers) };
  const all = sources.claims();
  const unspent = new Set(allocation.unspent(all.map(({ hold }) => hold)));
  const open = all.filter(({ hold }) => unspent.has(hold));
  for (const task of [...leavingTasks(world, nowMs), ...open.flatMap(({ victims }) => victims)])
    if (willEnd(forecast, task, nowMs)) expectEnd(state, task);
  const claims = new Map<CapacityHold, ClaimState>();
  const groups = new Set<TaskGroup>();
  for (const claim of open.filter(({ isPartial }) => !isPartial)) {
    const pending = pendingGroupOf(sources.workloads, claim.hold);
    const group = pending ?? groupOfHold(sources.workloads, claim.hold);
    claims.set(claim.hold, enterClaim(forecast, claim, group, pending !== undefined));
    groups.add(group);
  }
  for (const group of groups) forecast.forget(group);
  const partial = new Map<string, Placed>();
  for (const { hold } of open.filter(({ isPartial, home }) => isPartial && !home)) {
    const agent = forecast.agents.get(hold.agent);
    if (agent)
      partial.set(
        holdKey(hold),
        forecast.place(groupOfHold(sources.workloads, hold), agent, PARTIAL),
      );
  }
  const homes = enterHomes(forecast, open, sources.workloads);
  return { ...state, claims, partial, ...homes, gathered: enterGatherers(forecast, open, sources) };
}

const PARTIAL = { isPartial: true };

function enterGatherers(forecast: Forecast, claims: readonly Claim[], sources: PreemptionSources) {
  const gatherers = sources.rooms.gatherers(claims.map(({ hold }) => hold));
  return new GatheredPlaces(forecast, gatherers, ({ workload: { key, role }, record }) =>
    groupOfHold(sources.workloads, {
      jobKey: key,
      role,
      resources: parseResources(record.resources),
    }),
  );
}

function enterHomes(forecast: Forecast, claims: readonly Claim[], workloads: Workloads) {
  const [homes, homeStates] = [new Map<string, Placed>(), new Map<string, HomeState>()];
  for (const { hold, home } of claims) {
    const agent = forecast.agents.get(hold.agent);
    if (home === undefined || agent === undefined) continue;
    const pending = pendingGroupOf(workloads, hold);
    const group = pending ?? groupOfHold(workloads, { ...hold, resources: home.needs });
    const state = homeStateOf(forecast, group, { agent, isPending: pending !== undefined });
    homeStates.set(holdKey(hold), state);
    // The hold will grow by the room of the tasks that are ending.
    const resources = min(home.needs, forecast.hostFor(agent, group).resources);
    if (state !== 'idle' && !isEmpty(resources))
      homes.set(
        holdKey(hold),
        forecast.place(groupOfHold(workloads, { ...hold, resources }), agent, PARTIAL),
      );
  }
  return { homes, homeStates };
}

/** Places the instance of a claim if it can be met. `isKnown` is false if `group` is a stand-in. */
function enterClaim(
  forecast: Forecast,
  { hold, victims, hasEvicted = false }: Claim,
  group: TaskGroup,
  isKnown: boolean,
): ClaimState {
  const broken = (why: string): ClaimState => ({ kind: 'broken', why });
  const agent = forecast.agents.get(hold.agent);
  if (agent === undefined) return broken(`cannot start on ${hold.agent}, which no longer exists`);
  const staying = victims.find((task) => !forecast.isGone(task));
  if (staying !== undefined) return broken(`cannot wait for ${staying.key}, ${STUCK}`);
  const obstacle = isKnown ? obstacleOn(forecast, group, agent) : undefined;
  // The room is held, so giving it up now would only waste the evictions.
  if (
    hasEvicted &&
    obstacle?.code.startsWith('HeldForGuarantee') &&
    obstacle.limitOf === undefined
  ) {
    forecast.place(group, agent);
    return { kind: 'awaitsRoom' };
  }
  if (obstacle !== undefined)
    return broken(
      `cannot start on ${hold.agent}, which ${sentenceAbout(obstacle.code, obstacle.sentence)}`,
    );
  const { awaitsQuota, awaitsTasks } = delayOn(forecast, group, agent);
  forecast.place(group, agent);
  return { kind: awaitsQuota ? 'awaitsQuota' : awaitsTasks ? 'awaitsRoom' : 'free' };
}

/** Returns the terminating tasks whose room is worth waiting for. */
export function leavingTasks({ pods }: World, nowMs: number): readonly TaskView[] {
  return pods.byIndex(TERMINATING, TERMINATING).flatMap((pod) => {
    const { deletionTimestamp, annotations } = pod.metadata;
    const isSoon =
      (timeOf(deletionTimestamp) ?? 0) - nowMs <= MAX_WAIT_MS ||
      annotations?.[ANNOTATION.preemptedBy] !== undefined;
    return (isSoon && !isStuckTerminating(pod, nowMs) && chargedTaskOf(pod)) || [];
  });
}

const willEnd = (forecast: Forecast, task: TaskView, nowMs: number): boolean =>
  !isStuckTerminating(task.pod, nowMs) &&
  isReachable(forecast.agents.get(task.agent)) &&
  forecast.tasksOn(task.agent).includes(task);

function forecastOf(
  { world, allocation, clock, index, possibleAgents }: PreemptionSources,
  roles: readonly RoleSpec[],
  shares: (() => ShareBook) | undefined,
): Forecast {
  const gathered = allocation.snapshot();
  const { snapshot } = gathered;
  const tasksOf = (jobUid: string) => world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
  return new Forecast({
    agents: snapshot.agents,
    index,
    possibleAgents,
    shares,
    quota: quotaOf({ world, index }, gathered, roles),
    cluster: allocation.cluster(),
    refusedBy: (jobUid) => refusalsOf(tasksOf(jobUid), clock.nowMs()),
    podSlots: { left: (agent) => slotsLeft(world, agent, allocation.lastFigures(agent)?.ledger) },
    offers: rescindableOffers({ allocation }).map((offer) => ({ ...offer, kind: 'offer' })),
  });
}

/** The job scheduler answers its offers at once, so only those of other frameworks are rescinded. */
export const rescindableOffers = ({ allocation }: Pick<PreemptionSources, 'allocation'>) =>
  allocation.offers().filter(({ framework }) => framework !== JOBS_FRAMEWORK);

/** `roles` may differ from those of the snapshot in their reclaim policies. */
function quotaOf(
  { world, index }: Pick<PreemptionSources, 'world' | 'index'>,
  gathered: GatheredSnapshot,
  roles: readonly RoleSpec[],
): QuotaUse | undefined {
  if (!roles.some(hasQuota)) return undefined;
  const { agents, sums, roles: actual } = gathered.snapshot;
  // The sums have the preemptible tasks only while reclaim is on.
  const ofTasks =
    sums && hasReclaim(roles) === hasReclaim(actual)
      ? sums.withoutHolds()
      : { agents, roles, frameworks: [], filters: [], allocations: index.condensed(agents) };
  return { ...quotaUseOf(ofTasks, keptAt(gathered, world)), roles };
}

/** Returns the group of the instance for which room is held, if the instance is pending. */
export const pendingGroupOf = (workloads: Workloads, { jobKey, instance }: CapacityHold) =>
  workloads.get(jobKey)?.pending.find(({ task }) => task.instance === instance)?.task.group;

/**
 * Stands in for an instance that is not pending yet, as in an update or after a change of the
 * leader. It has the Pod rules of the workload's pending instances, if there are any.
 */
function groupOfHold(
  workloads: Workloads,
  { jobKey, role, resources }: Pick<CapacityHold, 'jobKey' | 'role' | 'resources'>,
): TaskGroup {
  const { uid = '', tier = 'preemptible', priority = 0, pending } = workloads.get(jobKey) ?? {};
  const like = pending?.[0]?.task.group ?? { jobUid: uid, constraints: [] };
  return { ...like, jobKey, role, tier, priority, resources, revocable: NO_RESOURCES };
}
