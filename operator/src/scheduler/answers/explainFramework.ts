import { describeFrameworkNote, describeNeeds } from '../../../../common/explain/frameworkNotes.ts';
import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { storeCauses } from '../../../../common/explain/waits/storeCauses.ts';
import type { FrameworkNote, TaskNeeds } from '../../../../common/model/causes/frameworkNote.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { type FrameworkId, type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { amountOf, fits } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type {
  FrameworkWaits,
  RequestedTasks,
} from '../../../../common/schema/http/frameworkWaits.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { tierFault } from '../../capacity/rolePermissions.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { type RoleReasons } from '../../offers/decideOfferReasons.ts';
import { ANSWER_WAIT_MS } from '../../offers/types.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import { hasGivenUpAnywhere } from '../frameworks/decideBackOff.ts';
import { countTasks, type FrameworkDemand, requestedLines } from '../frameworks/frameworkDemand.ts';
import type { FrameworkWorkloads } from '../frameworks/frameworkWorkloads.ts';
import { SMALLEST_TASK } from '../frameworks/offerUse.ts';
import { adviseTaskSize } from '../frameworks/taskSizeAdvice.ts';
import type { WaitingLine } from '../frameworks/waitingTasks.ts';
import type { PreemptionAnswers } from '../passes/preemptionController.ts';
import { placesOf } from '../records/accumulationRecords.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { explainWaiting } from './explainWaiting.ts';

export type FrameworkReasons = RoleReasons & Partial<FrameworkWaits>;

interface Sources extends Pick<SchedulerTools, 'world' | 'clock'> {
  readonly allocation: AllocationState;
  readonly frameworks: Pick<FrameworkWorkloads, 'demands' | 'get'>;
  readonly preemption: PreemptionAnswers;
}

/** One connected framework. */
interface Subject extends Sources {
  readonly member: AllocatorFramework;
  readonly demand: FrameworkDemand;
}

/** One answer explains at most so many *lines* of equal tasks. Each may evaluate every agent. */
const MAX_EXPLAINED = 5;

/** Explains, by role, why a framework gets no offers and why its tasks wait; undefined if it is not connected. */
export function explainFramework(
  sources: Sources,
  id: FrameworkId,
): readonly FrameworkReasons[] | undefined {
  const roles = sources.allocation.whyNoOffers(id);
  const member = sources.allocation.member(id);
  const demand = sources.frameworks.demands.get(id);
  if (member === undefined || demand === undefined) return roles;
  const subject = { ...sources, member, demand };
  const requested = requestedLines(demand);
  const assumed = assumedLines(subject);
  const explained = new Set([...requested, ...assumed.values()].slice(0, MAX_EXPLAINED));
  const byRole = Map.groupBy(requested, ({ need }) => need.role);
  // A framework wants no offers for the roles that it has suppressed.
  const wanted = new Set(member.roles);
  for (const role of member.suppressedRoles ?? []) wanted.delete(role);
  return roles?.map((reasons) => {
    const role = rolePath(reasons.role);
    if (!wanted.has(role)) return { ...reasons, waitingTasks: 0, waiting: [], notes: [] };
    const lines = byRole.get(role) ?? [];
    const assumedLine = assumed.get(role);
    const leftOut = countTasks(lines.filter((line) => !explained.has(line)));
    const notes: FrameworkNote[] = leftOut > 0 ? [{ code: 'TasksLeftOut', count: leftOut }] : [];
    if (!demand.hasRequested()) notes.push(...notesOnAssumption(subject, role, assumedLine));
    else if (lines.length === 0) notes.push({ code: 'NothingRequested' });
    if (assumedLine && explained.has(assumedLine))
      notes.push({ code: 'AssumedTaskWaits', causes: reportOnLine(subject, assumedLine).causes });
    notes.push(...notesOnBackOff(demand, role), ...notesOnOffers(subject, role));
    return {
      ...reasons,
      waitingTasks: countTasks(lines),
      waiting: lines
        .filter((line) => explained.has(line))
        .map((line) => explainLine(subject, line)),
      notes: notes.map(describeFrameworkNote),
    };
  });
}

/** Returns one line per role of tasks that no REQUEST lists, preferably one with held room. */
function assumedLines({ demand: { lines, held } }: Subject): ReadonlyMap<RolePath, WaitingLine> {
  const served = new Set(held.list().map(({ instance }) => instance));
  const assumed = lines.filter(({ group }) => group.offer?.isAssumed);
  const withRoom = assumed.filter(({ tasks }) =>
    tasks.some(({ instance }) => served.has(instance)),
  );
  // Later entries replace earlier ones.
  return new Map([...assumed, ...withRoom].map((line) => [line.need.role, line]));
}

function explainLine(subject: Subject, line: WaitingLine): RequestedTasks {
  const { group, tasks, sinceMs } = line;
  const { causes, heldBack } = reportOnLine(subject, line);
  return {
    tasks: tasks.length,
    needs: describeNeeds(needsOf(line)),
    resources: formatResources(group.resources),
    revocable: formatResources(group.revocable),
    since: isoTime(sinceMs),
    summary: describeWait(causes, 'framework'),
    causes: storeCauses(causes),
    heldBack,
  };
}

const needsOf = ({ need: { agent, template }, group }: WaitingLine): TaskNeeds => ({
  resources: group.resources,
  revocable: group.revocable,
  template,
  agent,
});

/** Adds the causes that only a framework can have to the report that a job would get. */
function reportOnLine(subject: Subject, line: WaitingLine): PendingReport {
  const { need, group } = line;
  const report = reportAsForJob(subject, line);
  const causes: WaitCause[] = report.fits ? [{ code: 'AwaitsOffer' }] : [...report.causes];
  if (!report.fits && !group.offer?.isGuess) {
    if (awaitsNextBatch(subject, line))
      causes.push({ code: 'FreedInBatches', count: subject.demand.held.maxOpen });
    if (wouldPreemptByTier(subject, group)) causes.push({ code: 'FrameworkHasNoTier' });
  }
  if (subject.demand.historyOf(need.role).isPassedOver(need))
    causes.push({ code: 'OfferPassedOver', answerMs: ANSWER_WAIT_MS });
  return { ...report, causes };
}

/** Returns the report that a job with these tasks would get. */
function reportAsForJob(subject: Subject, { group, tasks, sinceMs }: WaitingLine): PendingReport {
  const { world, frameworks, demand, preemption } = subject;
  const role = gatherRoles(world).get(group.role);
  const fault = tierFault(role, group.tier, 'tier')?.message ?? group.neverPreempts;
  if (fault !== undefined)
    return { fits: false, causes: [{ code: 'Fault', message: fault }], heldBack: [] };
  const { preemptions = [], gathering } = frameworks.get(group.jobKey)?.records ?? {};
  const instances = new Set(tasks.map(({ instance }) => instance));
  const isOwn = ({ instance }: { readonly instance: number }) => instances.has(instance);
  return explainWaiting(preemption.obstacles.refresh(), {
    group,
    sinceMs,
    count: tasks.length,
    preemptions: preemptions.filter(isOwn),
    gathering: gathering && placesOf(gathering).some(isOwn) ? gathering : undefined,
    // During a back-off the tasks count in no share, and no pass looks for their room.
    preemption: demand.historyOf(group.role).pausedUntilMs === undefined ? preemption : undefined,
  });
}

/** Says what Mezzo takes a framework without a REQUEST to wait for. */
function* notesOnAssumption(
  subject: Subject,
  role: RolePath,
  line: WaitingLine | undefined,
): Generator<FrameworkNote> {
  const { statedSize, historyOf } = subject.demand;
  const { backOff, lastTask } = historyOf(role);
  if (statedSize === undefined) {
    yield { code: 'TaskSizeUnset', advice: adviseTaskSize(lastTask) };
    if (hasGivenUpAnywhere(backOff)) yield { code: 'GuessLeftUnusedTwice' };
    return;
  }
  if (line) yield { code: 'TaskSizeAssumed', needs: needsOf(line) };
  else if (hasGivenUpAnywhere(backOff)) yield { code: 'TaskSizeLeftUnusedTwice' };
  else if (hasLeftRoomUnused(subject, role)) yield { code: 'TaskSizeLeftUnused' };
  else yield { code: 'TaskSizeAssumedSoon' };
  if (lastTask === undefined && backOff?.search) yield { code: 'TaskSizeMayBeTooSmall' };
  if (lastTask && !fits(lastTask, statedSize)) yield { code: 'TaskSizeTooSmall', lastTask };
  if (amountOf(statedSize, 'gpus') > 0 && !subject.member.capabilities.gpu)
    yield { code: 'NoGpuCapability' };
}

/** If a framework leaves room unused that was made for it, a *back-off* pauses further evictions for it. */
function notesOnBackOff(demand: FrameworkDemand, role: RolePath): readonly FrameworkNote[] {
  const { pausedUntilMs: untilMs, backOff } = demand.historyOf(role);
  if (untilMs === undefined) return [];
  return [{ code: 'BackingOff', untilMs, isShortened: isoTime(untilMs) !== backOff?.until }];
}

/** True if some of the line's tasks get no preemption before the framework has launched others. */
function awaitsNextBatch({ frameworks, demand }: Subject, { group, tasks }: WaitingLine): boolean {
  const open = frameworks.get(group.jobKey)?.records.preemptions.filter(isOpen) ?? [];
  const served = new Set(open.map(({ instance }) => instance));
  return open.length >= demand.held.maxOpen && tasks.some(({ instance }) => !served.has(instance));
}

/** True if the framework may only reclaim because it names no tier, and naming one would find victims. */
const wouldPreemptByTier = ({ preemption, demand }: Subject, group: TaskGroup): boolean =>
  demand.historyOf(group.role).pausedUntilMs === undefined &&
  group.tier === 'production' &&
  group.onlyReclaims === true &&
  group.neverPreempts === undefined &&
  Boolean(preemption.propose({ ...group, onlyReclaims: false }, []).plans[0]?.victims.length);

/** Says why other work may rescind the framework's offers. */
function notesOnOffers(subject: Subject, role: RolePath): readonly FrameworkNote[] {
  const { allocation, clock, member, demand } = subject;
  const { length: count } = [...allocation.offersOf(member.id)].filter(
    (offer) => offer.role === role && clock.monotonicMs() - offer.issuedAtMs >= ANSWER_WAIT_MS,
  );
  if (count > 0) return [{ code: 'OffersUnanswered', count, answerMs: ANSWER_WAIT_MS }];
  if (demand.hasRequested() || !hasLeftRoomUnused(subject, role)) return [];
  return [{ code: 'OffersLeftUnused', answerMs: ANSWER_WAIT_MS }];
}

/** Whether the framework has left offered room unused that was large enough for one of its tasks. */
function hasLeftRoomUnused({ allocation, demand }: Subject, role: RolePath): boolean {
  const history = demand.historyOf(role);
  const pools = [...(allocation.lastTotals().pools?.keys() ?? [DEFAULT_POOL.name])];
  const size = demand.statedSize ?? history.lastTask ?? SMALLEST_TASK;
  return pools.some((pool) => history.hasLeftUnused(pool, size));
}
