import { isoTime } from '../../../../common/model/timestamps.ts';
import { PURPOSES } from '../../capacity/hold.ts';
import { MAX_VICTIMS } from '../../placement/preemption/searchVictims.ts';
import { type PlannedRoom, roomOfSuccessor } from '../holds/assumedHolds.ts';
import { guardOf } from '../holds/guardOf.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { destinationOf } from '../holds/moveHolds.ts';
import { encodePlaces, placesOf, recordPlaces } from '../records/accumulationRecords.ts';
import { isOpen, MAX_OPEN, withRecords } from '../records/preemptionRecords.ts';
import { taskShareOf } from '../shares/taskShare.ts';
import type { StoredAccumulation, Workload } from '../workload.ts';
import { PROGRESS_MS } from './accumulation/decideReview.ts';
import { askServer } from './askServer.ts';
import { newRecord } from './newRecord.ts';
import type { Pass } from './pass.ts';
import type { Committed, Plan, PlannedTask } from './plan.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Makes the plans for the tasks of one workload take effect. The pass need not await the result.
 *
 * 1. Hold the room at once, in memory, so that later searches and new tasks leave it alone.
 * 2. Ask the API server in dry runs whether it would allow the new Pods and the evictions.
 * 3. Store what it allows in the workload's status, in one write. A gang is stored whole or not at all.
 *
 * It changes no Pod: the preemption controller evicts the victims later.
 */
export async function commitPlan(tools: PlanTools, pass: Pass, plan: Plan): Promise<Committed> {
  const { openPlans, holds, pace } = tools;
  const rooms = plan.planned.flatMap((entry) => roomsOf(tools, entry));
  if (rooms[0] === undefined) return { stored: [] };
  // With a hold, the workload is no longer equal to the others of its backlog.
  tools.scheduler.backlogs.leave(rooms[0].jobKey);
  // All victims count against the limit of reclaims per minute, until it is known which are stored.
  const withdrawEstimate = pace.note(reclaimedBy(plan.planned));
  pass.dropState();
  return await openPlans.track(plan, rooms, async (isValid) => {
    const storing = holds.assumed.during(rooms, () => checkAndStore(tools, plan, isValid));
    const committed = await pass.call(storing.finally(withdrawEstimate));
    pace.note(reclaimedBy(committed.stored));
    if (plan.onStored && committed.stored.length > 0)
      await pass.call(plan.onStored(committed.stored));
    return committed;
  });
}

const reclaimedBy = (planned: readonly PlannedTask[]) =>
  planned.flatMap(({ plan: { rule, victims } }) =>
    rule === 'ReclaimFairShare' ? victims.map(({ pod }) => pod.metadata) : [],
  );

async function checkAndStore(
  tools: PlanTools,
  plan: Plan,
  isValid: Promise<boolean>,
): Promise<Committed> {
  const { workloads, clock } = tools;
  const { planned, state, isWhole: isGang } = plan;
  const jobKey = planned[0]?.task.group.jobKey ?? '';
  const { agreed, refusal } =
    isGang || planned.some(needsRecord)
      ? await askServer(tools, jobKey, planned)
      : { agreed: planned };
  const minAgreed = isGang ? planned.length : 1;
  if (agreed.length < minAgreed) return { stored: [], refusal };
  // The plan may count on earlier plans, and is valid only once they have been stored.
  if (!(await isValid)) return { stored: [], isOutdated: true };
  const workload = workloads.get(jobKey);
  if (workload === undefined) return { stored: [] };
  const maxRecords = isGang
    ? MAX_OPEN - workload.records.preemptions.filter(isOpen).length
    : Infinity;
  const recorded = inFewRecords(agreed.filter(needsRecord), maxRecords);
  if (recorded.length > maxRecords) {
    const size = `the gang needs more than ${maxRecords} records of ${MAX_VICTIMS} victims`;
    return { stored: [], refusal: `by its size: ${size}` };
  }
  expectHolds(tools, recorded, isGang);
  const gathering = isGang ? startingGang(planned, clock.nowMs()) : undefined;
  if (gathering || recorded.length > 0)
    await storeRecords(tools, workload, { planned: recorded, state }, gathering);
  const unrecorded = agreed.filter((entry) => !needsRecord(entry));
  // The other members of a gang get their holds from `status.gathering`.
  if (!isGang) holdComingRoom(tools, unrecorded);
  tools.rescind(agreed.flatMap((entry) => entry.plan.rescind));
  tools.nudge(workload.role);
  if (isGang) await dropTakenPlaces(tools, plan, jobKey);
  return { stored: agreed, refusal };
}

/**
 * Another gang may keep places for members whose Pods do not exist yet. If the gang `jobKey` has just
 * taken that room, removes those places from the other gang's record. It would otherwise get the
 * room back as soon as its Pods exist.
 * Assumes: the forecast contains the members of the gang.
 */
async function dropTakenPlaces(tools: PlanTools, { planned, state }: Plan, jobKey: string) {
  const agents = new Set(planned.map(({ plan }) => plan.agent.id));
  const takenByJob = Map.groupBy(state.accumulated.takenOn(agents), (hold) => hold.jobKey);
  for (const [key, taken] of takenByJob) {
    const workload = tools.workloads.get(key);
    const former = workload?.records.gathering;
    if (key === jobKey || workload === undefined || former === undefined) continue;
    const instances = new Set(taken.map(({ instance }) => instance));
    const places = encodePlaces(placesOf(former).filter((place) => !instances.has(place.instance)));
    const gathering = places.length > 0 ? { ...former, places } : undefined;
    await tools.holds.accumulated.save(workload, { gathering });
  }
}

/** Holds room that needs no victims, such as that of terminating tasks. These holds are not stored. */
export function holdComingRoom(tools: PlanTools, planned: readonly PlannedTask[]): void {
  expectHolds(tools, planned);
  for (const entry of planned) tools.holds.comingRoom.add(requestFor(tools, entry));
  tools.rescind(planned.flatMap(({ plan }) => plan.rescind));
}

/**
 * Sets the first state of the new holds, so that a task need not wait for a pass to make its hold
 * usable. A `waiting` hold keeps its room, but does not let the task start there yet.
 */
function expectHolds(tools: PlanTools, planned: readonly PlannedTask[], isGang = false): void {
  tools.holds.expect(
    planned.map((entry) => ({
      target: requestFor(tools, entry),
      state: isGang || entry.old || entry.plan.awaitsQuota ? 'waiting' : 'usable',
    })),
  );
}

/** A successor (`old` is set) needs one even without victims: nothing else would hold its room. */
const needsRecord = ({ plan, old }: PlannedTask): boolean =>
  plan.victims.length > 0 || old !== undefined;

/** The agent of each member is stored, so that a new leader can start the rest of a half-started gang. */
const startingGang = (planned: readonly PlannedTask[], nowMs: number): StoredAccumulation => ({
  phase: 'Starting',
  ...recordPlaces(
    planned.map(({ task }) => task),
    planned.map(({ plan }) => plan.agent),
  ),
  since: isoTime(nowMs),
  until: isoTime(nowMs + PROGRESS_MS),
});

/**
 * Merges the plans of a gang if their number exceeds `max`. Each resulting plan becomes one
 * preemption record, and may evict victims for several members. A member without its own record
 * still has a hold, because `status.gathering` stores the member's agent.
 */
function inFewRecords(planned: readonly PlannedTask[], max: number): readonly PlannedTask[] {
  if (planned.length <= max) return planned;
  const merged: PlannedTask[] = [];
  for (const next of planned) {
    const last = merged.at(-1);
    const victims = [...(last?.plan.victims ?? []), ...next.plan.victims];
    const rules = [...new Set([...(last?.plan.rules ?? []), ...next.plan.rules])];
    if (last === undefined || victims.length > MAX_VICTIMS) merged.push(next);
    else merged[merged.length - 1] = { ...last, plan: { ...last.plan, victims, rules } };
  }
  return merged;
}

/** Returns the room to hold for a task, and for the running tasks that move to other agents for it. */
function roomsOf(tools: PlanTools, entry: PlannedTask): readonly PlannedRoom[] {
  const { task, plan, old, move } = entry;
  const own = requestFor(tools, entry);
  const successor = old && roomOfSuccessor(old, task.group, plan.agent.id);
  const movesFor = { jobKey: own.jobKey, instance: own.instance };
  return [
    successor ? { ...own, ...successor, victims: [...plan.victims, old] } : own,
    ...(move?.moves ?? []).map((each) => destinationOf(tools, each, movesFor)),
  ];
}

function requestFor({ world }: PlanTools, entry: PlannedTask): HoldRequest {
  const { group, instance } = entry.task;
  const { agent, quotaRole, victims } = entry.plan;
  const { role, tier, jobKey, resources, offer } = group;
  const guard = guardOf(world, group, { agent: agent.id, quotaRole });
  const purpose = needsRecord(entry) ? PURPOSES.plannedPreemption : PURPOSES.comingRoom;
  const holder = { role, tier, jobKey, instance, ...(offer && { framework: offer.framework }) };
  return { ...holder, purpose, agent: agent.id, resources, guard, victims };
}

async function storeRecords(
  tools: PlanTools,
  workload: Workload,
  plan: Plan,
  gathering?: StoredAccumulation,
) {
  const { planned } = plan;
  const { forecast } = plan.state;
  const role = planned[0]?.task.group.role ?? workload.role;
  const held = tools.index.kinds().map(({ rank, resources }) => ({ role: rank.role, resources }));
  const shareBefore = taskShareOf(role, held, [...forecast.agents.values()]);
  const nowMs = tools.clock.nowMs();
  const records = planned.map((entry) => ({
    ...newRecord(workload, entry, forecast, { world: tools.world, nowMs }),
    ...entry.move,
    shareBefore,
  }));
  await tools.holds.accumulated.save(workload, {
    ...(records.length > 0 && { preemptions: withRecords(workload.records.preemptions, records) }),
    ...(gathering && { gathering }),
  });
  for (const { id, preemptor, agent, victims, moves, message = '' } of records) {
    if (moves !== undefined) {
      tools.metrics.move('Intended');
      tools.recorder.event(workload.object, 'Normal', 'MoveStarted', message);
      continue;
    }
    tools.metrics.preemption('Intended');
    const pods = victims.map(({ pod }) => pod);
    tools.log.info('preemption intended', { id, preemptor, agent, victims: pods });
  }
}
