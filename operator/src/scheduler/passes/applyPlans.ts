import type { OfferId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { within } from '../../../../common/ports/clock.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { isWhole, PURPOSES } from '../../capacity/hold.ts';
import { isLaunchCached } from '../../capacity/ledger.ts';
import { refusalCause } from '../../placement/preemption/budgets.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { Forecast } from '../../placement/preemption/forecast.ts';
import { MAX_VICTIMS } from '../../placement/preemption/searchVictims.ts';
import type { PreemptionState } from '../../placement/preemption/state.ts';
import { logIfBug } from '../../runtime/tryEach.ts';
import { MAX_WAIT_MS } from '../../tasks/dryRunTimes.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { dryRunEvictions } from '../evictions/evictVictims.ts';
import type { ReclaimPace } from '../evictions/reclaimPace.ts';
import type { RefusedEvictions } from '../evictions/refusedEvictions.ts';
import type { FrameworkWorkloads } from '../frameworks/frameworkWorkloads.ts';
import { graceMsOf } from '../goneByMs.ts';
import { guardOf } from '../holds/guardOf.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { BacklogReasons } from '../obstacles/backlogReasons.ts';
import type { Obstacles } from '../obstacles/obstacles.ts';
import type { WorkloadScheduler } from '../queue/workloadScheduler.ts';
import { attemptOf, podNameOf } from '../records/decidePause.ts';
import { subjectOf } from '../records/decideStep.ts';
import { withGround } from '../records/describeGround.ts';
import { recordPlaces } from '../records/gatheringRecords.ts';
import { isOpen, MAX_OPEN, withRecords } from '../records/preemptionRecords.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { taskShareOf } from '../shares/taskShare.ts';
import type { Gathering, Preemption, Workload } from '../workload.ts';
import { warningMsOf } from './frameworks/evictionWarnings.ts';
import { PROGRESS_MS } from './gathering/decideReview.ts';
import { dropTakenPlaces } from './gathering/dropTakenPlaces.ts';
import type { GatheredState, PreemptionSources } from './gatherPreemption.ts';
import { watchRoom } from './watchRoom.ts';

/** What the manager gives to the passes. */
export interface PlanOptions extends SchedulerTools {
  readonly allocation: PreemptionSources['allocation'];
  readonly holds: PreemptionSources['holds'];
  readonly rescind: (offers: readonly OfferId[]) => void;
  readonly scheduler: WorkloadScheduler;
  /** Minimum time that a task waits before it may preempt. Its role may require a longer wait. */
  readonly delayMs: number;
  /** Returns a test of whether kube-scheduler may yet make room for a task, at no task's cost. */
  readonly awaitingScheduler?: (nowMs: number) => (task: PendingTask) => boolean;
  /** The longest time that a pass should run without letting other work run. Default: no limit. */
  readonly sliceMs?: number | undefined;
  /**
   * Creates stand-ins, so that kube-scheduler leaves the agents' held room free. The controller
   * awaits this call before it evicts victims.
   */
  readonly protectHolds?: (...agents: readonly string[]) => Promise<void>;
}

/** In `waiting`, `front` and `nudge`, the tasks of frameworks wait beside those of the scheduler. */
export interface PlanTools extends PlanOptions, PreemptionSources {
  readonly waiting: () => readonly PendingTask[];
  readonly front: () => readonly PendingTask[];
  readonly nudge: WorkloadScheduler['nudge'];
  /** What each external framework waits for. */
  readonly demands: FrameworkWorkloads['demands'];
  readonly refusedEvictions: RefusedEvictions;
  readonly obstacles: Obstacles;
  readonly backlogReasons: BacklogReasons;
  readonly pace: ReclaimPace;
}

export interface PlannedTask {
  readonly task: PendingTask;
  readonly plan: PreemptionPlan;
  /** The victims whose dry run can succeed only once their replacements are ready. */
  readonly askedLater?: readonly TaskView[];
  /** Set if the victims move: the fields in which the record differs from a preemption's. */
  readonly move?: Pick<
    Preemption,
    'rule' | 'victims' | 'moves' | 'readyBy' | 'graceDeadline' | 'message'
  >;
}

/**
 * Carries out the preemption plans of one workload, as far as the API server accepts them in a dry
 * run. The function records the preemptions in one write and changes no Pod. The preemption
 * controller evicts the victims later.
 * Input: `mayStore` gets the number of accepted plans, and may delay or cancel the write.
 * Output: the reason, if the API server has refused an eviction.
 */
export async function applyPlans(
  tools: PlanTools,
  planned: readonly PlannedTask[],
  { forecast }: PreemptionState,
  mayStore?: (agreed: number) => Promise<boolean>,
): Promise<string | undefined> {
  const key = planned[0]?.task.group.jobKey ?? '';
  const evicts = planned.some(({ plan }) => plan.victims.length > 0);
  const { agreed, refusal } = evicts ? await askServer(tools, key, planned) : { agreed: planned };
  if (mayStore && !(await mayStore(agreed.length))) return refusal;
  const workload = tools.workloads.get(key);
  if (workload === undefined || agreed.length === 0) return refusal;
  const { holds } = tools;
  const evicting = agreed.filter(({ plan }) => plan.victims.length > 0);
  holds.expect(
    agreed.map((entry) => ({
      target: requestFor(tools, entry),
      state: entry.plan.awaitsQuota ? 'waiting' : 'usable',
    })),
  );
  if (evicting.length > 0) await record(tools, workload, { planned: evicting }, forecast);
  for (const entry of agreed)
    if (entry.plan.victims.length === 0) holds.comingRoom.add(requestFor(tools, entry));
  tools.rescind(agreed.flatMap(({ plan }) => plan.rescind));
  tools.nudge(workload.role);
  return refusal;
}

/**
 * Carries out the plans for the missing members of a gang. Either all plans are recorded in one
 * write, or none is. The agent of each member is stored too, so that a new leader can start the
 * rest of a half-started gang.
 */
export async function applyWhole(
  tools: PlanTools,
  planned: readonly PlannedTask[],
  state: GatheredState,
): Promise<string | undefined> {
  const { jobKey } = (planned[0] as PlannedTask).task.group;
  const isRoomTaken = watchRoom(tools, planned, state.forecast);
  const { agreed, refusal } = await askServer(tools, jobKey, planned);
  const workload = tools.workloads.get(jobKey);
  if (workload === undefined || agreed.length < planned.length) return refusal;
  const free = MAX_OPEN - workload.records.preemptions.filter(isOpen).length;
  const evicting = inFewRecords(
    agreed.filter(({ plan }) => plan.victims.length > 0),
    free,
  );
  if (evicting.length > free)
    return `by its size: the gang needs more than ${free} records of ${MAX_VICTIMS} victims`;
  // The room is held only from here on. If one member has lost it, all victims would stop in vain.
  if (evicting.length > 0 && isRoomTaken()) return undefined;
  const { holds, clock } = tools;
  holds.expect(evicting.map((entry) => ({ target: requestFor(tools, entry), state: 'waiting' })));
  const gathering: Gathering = {
    phase: 'Starting',
    ...recordPlaces(
      planned.map(({ task }) => task),
      planned.map(({ plan }) => plan.agent),
    ),
    since: isoTime(clock.nowMs()),
    until: isoTime(clock.nowMs() + PROGRESS_MS),
  };
  await record(tools, workload, { planned: evicting, gathering }, state.forecast);
  tools.rescind(planned.flatMap(({ plan }) => plan.rescind));
  const agents = new Set(planned.map(({ plan }) => plan.agent.id));
  await dropTakenPlaces(tools, state, { jobKey, agents });
  return undefined;
}

/**
 * Merges the plans of a gang if their number exceeds `most`. Each resulting plan becomes one
 * preemption record, and may evict victims for several members. A member without its own record
 * still has a hold, because `status.gathering` stores the member's agent.
 */
function inFewRecords(planned: readonly PlannedTask[], most: number): readonly PlannedTask[] {
  if (planned.length <= most) return planned;
  const merged: PlannedTask[] = [];
  for (const next of planned) {
    const last = merged.at(-1);
    const victims = [...(last?.plan.victims ?? []), ...next.plan.victims];
    const rules = [...new Set([...(last?.plan.rules ?? []), ...next.plan.rules])];
    if (last === undefined || victims.length > MAX_VICTIMS) merged.push(next);
    else merged.splice(-1, 1, { ...last, plan: { ...last.plan, victims, rules } });
  }
  return merged;
}

/**
 * Asks the API server, with dry runs, whether it would admit the new Pods and evict the victims.
 * Returns the plans up to the first that is refused, or has a victim whose Pod does not exist yet.
 * Later plans are dropped too, because they may count on the room that this plan would have made.
 */
export async function askServer(
  tools: PlanTools,
  key: string,
  planned: readonly PlannedTask[],
): Promise<{ readonly agreed: readonly PlannedTask[]; readonly refusal?: string | undefined }> {
  const workload = tools.workloads.get(key);
  if (workload === undefined) return { agreed: [] };
  const holds = tools.allocation.unspent(tools.holds.requests().filter(isWhole));
  const held = holds.filter(({ jobKey }) => jobKey === key).length;
  const tasks = planned.map(({ task }) => task);
  const admitted = planned.slice(0, await tools.scheduler.admittedCount(workload, tasks, held));
  const victims = admitted.flatMap(({ plan, askedLater }) =>
    plan.victims.filter((victim) => !askedLater?.includes(victim)),
  );
  const refusals = victims.length === 0 ? undefined : await refusalsAmong(tools, victims);
  const refused = victims.find((victim) => refusals?.has(victim));
  if (refused === undefined) return { agreed: withCreatedVictims(tools, admitted) };
  const count = admitted.findIndex(({ plan }) => plan.victims.includes(refused));
  const agreed = withCreatedVictims(tools, admitted.slice(0, count));
  return { agreed, refusal: refusals?.get(refused) };
}

/**
 * Gives each victim that was chosen during its launch the Pod that has been created since. The result
 * ends before the first plan that still lacks one: a record names its victims by uid, so that task
 * would never be evicted. The next pass decides again.
 */
function withCreatedVictims(
  { world: { pods } }: PlanTools,
  planned: readonly PlannedTask[],
): readonly PlannedTask[] {
  const hasUid = ({ pod }: TaskView): boolean => pod.metadata.uid !== undefined;
  const created = (victim: TaskView): TaskView => {
    const isNew = !hasUid(victim) && isLaunchCached(pods, victim.pod);
    const pod = isNew ? pods.get(keyOf(victim.pod)) : undefined;
    return pod ? taskViewOf(pod) : victim;
  };
  const current = planned.map((entry) => ({
    ...entry,
    plan: { ...entry.plan, victims: entry.plan.victims.map(created) },
  }));
  const count = current.findIndex(({ plan }) => !plan.victims.every(hasUid));
  return count < 0 ? current : current.slice(0, count);
}

/**
 * Returns the refusals that arrive while a pass may wait. The other victims need no answer yet,
 * because all are asked for again before the first is evicted.
 */
async function refusalsAmong(
  { kube, clock, log, refusedEvictions }: PlanTools,
  victims: readonly TaskView[],
): Promise<ReadonlyMap<TaskView, string>> {
  const refusals = new Map<TaskView, string>();
  let isLate = false;
  function* inTime() {
    for (const victim of victims) if (!isLate) yield victim;
  }
  const asking = dryRunEvictions(kube, inTime(), (victim, answer) => {
    if (answer === undefined) return;
    refusedEvictions.add(victim, answer);
    refusals.set(victim, refusalCause(victim.pod, answer));
  });
  await within(clock, MAX_WAIT_MS, asking);
  isLate = true;
  asking.catch(logIfBug(log));
  return refusals;
}

export function requestFor(
  { world }: PlanTools,
  { task: { group, instance }, plan }: PlannedTask,
): HoldRequest {
  const { role, tier, jobKey, resources, offer } = group;
  const guard = guardOf(world, group, { agent: plan.agent.id, quotaRole: plan.quotaRole });
  const victims = plan.victims;
  const purpose = victims.length > 0 ? PURPOSES.plannedPreemption : PURPOSES.comingRoom;
  const holder = { role, tier, jobKey, instance, ...(offer && { framework: offer.framework }) };
  return { ...holder, purpose, agent: plan.agent.id, resources, guard, victims };
}

/** Returns the time by which a task will have ended if it is evicted now. */
export const endOf = ({ pod }: TaskView, nowMs: number): number =>
  timeOf(pod.metadata.deletionTimestamp) ?? nowMs + graceMsOf(pod);

/** Stores the plans on the workload in one write. */
export async function record(
  tools: PlanTools,
  workload: Workload,
  {
    planned,
    gathering,
  }: { readonly planned: readonly PlannedTask[]; readonly gathering?: Gathering },
  forecast: Forecast,
) {
  const held = tools.index.kinds().map(({ rank, resources }) => ({ role: rank.role, resources }));
  const shareBefore = taskShareOf(planned[0]?.task.group.role ?? workload.role, held, [
    ...forecast.agents.values(),
  ]);
  const nowMs = tools.clock.nowMs();
  const records = planned.map((entry) => ({
    ...newRecord(workload, entry, forecast, nowMs),
    ...entry.move,
    shareBefore,
  }));
  await tools.holds.gathered.save(workload, {
    ...(records.length > 0 && { preemptions: withRecords(workload.records.preemptions, records) }),
    ...(gathering && { gathering }),
  });
  for (const { id, preemptor, agent, victims, rule, moves, message = '' } of records) {
    if (moves !== undefined) {
      tools.metrics.move('Intended');
      tools.recorder.event(workload.object, 'Normal', 'MoveStarted', message);
      continue;
    }
    if (rule === 'ReclaimFairShare') tools.pace.note(victims.length);
    tools.metrics.preemption('Intended');
    const pods = victims.map(({ pod }) => pod);
    tools.log.info('preemption intended', { id, preemptor, agent, victims: pods });
  }
}

/**
 * True if `task` is a gated Pod, and the record is an abandoned preemption for the same instance.
 * Such a record counts as an earlier attempt for `task`. The Pod names may differ, because the
 * owner may have replaced the Pod since.
 */
const isForPredecessor = ({ phase, instance }: Preemption, task: PendingTask): boolean =>
  task.gatedUid !== undefined && phase === 'Abandoned' && instance === task.instance;

function newRecord(
  workload: Workload,
  { task, plan }: PlannedTask,
  forecast: Forecast,
  nowMs: number,
): Preemption {
  const { agent, victims, rule = victims.length > 0 ? 'TierAboveVictims' : 'NoVictims' } = plan;
  // A record's id is `<podName>.<attempt>` and may have at most 253 characters, so leave room for
  // the suffix.
  const podName = task.podName.slice(0, 245);
  // The next attempt number follows the highest one in the stored ids. Counting the records would
  // be wrong, because older records may have been dropped.
  const attempts = workload.records.preemptions
    .filter((former) => podNameOf(former) === podName || isForPredecessor(former, task))
    .map(attemptOf);
  const awaited = plan.awaitsQuota
    ? forecast.leaving()
    : [...victims, ...forecast.leavingFrom(agent.id)];
  const where = victims.every((victim) => victim.agent === agent.id) ? 'on' : 'to make room on';
  const what = victims.length === 0 ? 'holds room' : `evicts ${victims.length} task(s)`;
  return {
    id: `${podName}.${Math.max(0, ...attempts) + 1}`,
    phase: 'Intended',
    preemptor: task.group.jobKey,
    instance: task.instance,
    rule,
    agent: agent.id,
    victims: victims
      .toSorted((left, right) => (left.key < right.key ? -1 : 1))
      .map(({ key, pod, jobKey, framework, role }) => ({
        pod: key,
        uid: pod.metadata.uid ?? '',
        job: jobKey ?? `Framework//${framework}`,
        role,
      })),
    resources: formatResources(task.group.resources),
    ...(plan.quotaRole && { quotaRole: plan.quotaRole }),
    graceDeadline: isoTime(
      awaited.reduce(
        (latest, other) => Math.max(latest, endOf(other, nowMs + warningMsOf(rule, other))),
        nowMs,
      ),
    ),
    startedAt: isoTime(nowMs),
    message: withGround(
      `${what} ${where} ${agent.id} for ${subjectOf(workload.key, task.instance)}`,
      plan.rules,
    ),
  };
}
