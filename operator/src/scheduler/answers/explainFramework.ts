import { inFrameworkWords } from '../../../../common/model/frameworkWords.ts';
import { type FrameworkId, type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { amountOf, fits, type Resources } from '../../../../common/model/resources.ts';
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
import { countOf, type RoleReasons } from '../../offers/decideOfferReasons.ts';
import { ANSWER_WAIT_MS } from '../../offers/types.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import { hasSearched } from '../frameworks/decideBackOff.ts';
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

/** Maximum number of lines that one answer explains. Each explanation may evaluate every agent. */
const MAX_EXPLAINED = 5;

const IN_TIME = `within ${ANSWER_WAIT_MS / 1000} s`;
const HAS_ROOM =
  'there is capacity for such a task, which starts when the framework accepts an offer';
const PASSED_OVER = `the framework did not use a fitting offer ${IN_TIME}, so other work may rescind its offers: accept the next one in time, or remove the tasks from the REQUEST`;
const LEFT_UNUSED = `it recently declined offered capacity or did not use it ${IN_TIME}, so other work may rescind offers up to that size: call REVIVE when there is new work`;
const NO_TIER =
  'tasks of lower tiers could free capacity, but the Framework has no spec.tier: set it to production to preempt them';
const NOTHING_WAITS = 'its REQUEST lists no waiting task';

/**
 * Explains, by role, why a framework gets no more offers and why its tasks wait. Returns undefined
 * if it is not connected.
 */
export function explainFramework(
  sources: Sources,
  id: FrameworkId,
): readonly FrameworkReasons[] | undefined {
  const roles = sources.allocation.whyNoOffers(id);
  const [member, demand] = [sources.allocation.member(id), sources.frameworks.demands.get(id)];
  if (member === undefined || demand === undefined) return roles;
  const subject = { ...sources, member, demand };
  const [requested, assumed] = [requestedLines(demand), assumedLines(subject)];
  const explained = new Set([...requested, ...assumed.values()].slice(0, MAX_EXPLAINED));
  const byRole = Map.groupBy(requested, ({ need }) => need.role);
  const wanted = new Set(member.roles);
  for (const role of member.suppressedRoles ?? []) wanted.delete(role);
  return roles?.map((reasons) => {
    const role = rolePath(reasons.role);
    if (!wanted.has(role)) return { ...reasons, waitingTasks: 0, waiting: [], notes: [] };
    const [lines = [], next] = [byRole.get(role), assumed.get(role)];
    const others = countTasks(lines.filter((line) => !explained.has(line)));
    const notes = [
      others > 0 && `this answer leaves out ${countOf(others, 'waiting task')} with other needs`,
      ...(demand.hasRequested()
        ? [lines.length === 0 && NOTHING_WAITS]
        : describeAssumed(subject, role, next)),
      next && explained.has(next) && `if it has such a task: ${explainLine(subject, next).summary}`,
      describeBackOff(demand, role),
      describeLateOffers(subject, role) ??
        (!demand.hasRequested() && hasLeftRoomUnused(subject, role) && LEFT_UNUSED),
    ];
    return {
      ...reasons,
      waitingTasks: countTasks(lines),
      waiting: lines
        .filter((line) => explained.has(line))
        .map((line) => explainLine(subject, line)),
      notes: notes.filter((note) => typeof note === 'string'),
    };
  });
}

/** Returns one assumed line per role, preferably one with held room. */
function assumedLines({ demand: { lines, held } }: Subject): ReadonlyMap<RolePath, WaitingLine> {
  const served = new Set(held.list().map(({ instance }) => instance));
  const assumed = lines.filter(({ group }) => group.offer?.isAssumed);
  const withRoom = assumed.filter(({ tasks }) =>
    tasks.some(({ instance }) => served.has(instance)),
  );
  return new Map([...assumed, ...withRoom].map((line) => [line.need.role, line]));
}

function explainLine(subject: Subject, line: WaitingLine): RequestedTasks {
  const { need, group, tasks, sinceMs } = line;
  const { fits: hasRoom, summary, heldBack } = reportOn(subject, line);
  const causes = [
    summary,
    ...(hasRoom ? [] : describeRestraints(subject, line)),
    subject.demand.historyOf(need.role).isPassedOver(need) && PASSED_OVER,
  ];
  return {
    tasks: tasks.length,
    needs: describeNeeds(line),
    resources: formatResources(group.resources),
    revocable: formatResources(group.revocable),
    since: isoTime(sinceMs),
    summary: causes.filter(Boolean).join('; '),
    heldBack,
  };
}

/** Says what keeps Mezzo from making room that it would make for a job. */
function describeRestraints(subject: Subject, line: WaitingLine) {
  if (line.group.offer?.isGuess) return [];
  return [describePace(subject, line), wouldPreemptByTier(subject, line.group) && NO_TIER];
}

/** Returns the report that a job with these tasks would get. */
function reportOn(subject: Subject, { group, tasks, sinceMs }: WaitingLine): PendingReport {
  const { world, frameworks, demand, preemption } = subject;
  const role = gatherRoles(world).get(group.role);
  const fault = tierFault(role, group.tier, 'tier')?.message ?? group.neverPreempts;
  if (fault !== undefined) return { fits: false, summary: fault, heldBack: [] };
  const { preemptions = [], gathering } = frameworks.get(group.jobKey)?.records ?? {};
  const instances = new Set(tasks.map(({ instance }) => instance));
  const isOwn = ({ instance }: { readonly instance: number }) => instances.has(instance);
  const report = explainWaiting(preemption.obstacles.refresh(), {
    group,
    sinceMs,
    count: tasks.length,
    preemptions: preemptions.filter(isOwn),
    gathering: gathering && placesOf(gathering).some(isOwn) ? gathering : undefined,
    // During a back-off the tasks count in no share, and no pass looks for their room.
    preemption: demand.historyOf(group.role).pausedUntilMs === undefined ? preemption : undefined,
  });
  return { ...report, summary: report.fits ? HAS_ROOM : inFrameworkWords(report.summary) };
}

const describeAmounts = (amounts: Resources, prefix = ''): readonly string[] =>
  Object.entries(formatResources(amounts)).map(([name, size]) => `${size} ${prefix}${name}`);

const describeNeeds = ({ need: { agent, template }, group }: WaitingLine): string =>
  [
    [...describeAmounts(group.revocable, 'revocable '), ...describeAmounts(group.resources)].join(
      ', ',
    ),
    template && `with template ${template}`,
    agent && `on ${agent}`,
  ]
    .filter(Boolean)
    .join(' ');

/** Says what Mezzo takes a framework without a REQUEST to wait for. */
function describeAssumed(subject: Subject, role: RolePath, line: WaitingLine | undefined) {
  const { statedSize, historyOf } = subject.demand;
  const { backOff, lastTask } = historyOf(role);
  if (statedSize === undefined)
    return [
      adviseTaskSize(lastTask),
      hasSearched(backOff) &&
        'it left capacity of that size unused twice, so no more is freed until it launches a task or calls REVIVE',
    ];
  const unused = hasSearched(backOff)
    ? 'it left capacity of its spec.taskSize unused twice, so no more is freed until it launches a task, calls REVIVE or gets another spec.taskSize'
    : hasLeftRoomUnused(subject, role)
      ? 'it recently left an offer unused in which spec.taskSize fits, so Mezzo assumes no such task until that is five minutes or refuse_seconds ago'
      : 'Mezzo assumes its next task of spec.taskSize a few seconds after its last launch';
  return [
    line
      ? `it asks for offers, so Mezzo assumes that it can use a task of ${describeNeeds(line)} (spec.taskSize)`
      : unused,
    lastTask === undefined
      ? backOff?.search && 'if its tasks are larger than spec.taskSize, raise that field'
      : !fits(lastTask, statedSize) &&
        `its last task needed ${describeAmounts(lastTask).join(', ')}, which is more than spec.taskSize: raise that field`,
    amountOf(statedSize, 'gpus') > 0 &&
      !subject.member.capabilities.gpu &&
      'spec.taskSize has gpus, but it is offered none: subscribe with the capability GPU_RESOURCES',
  ];
}

function describeBackOff(demand: FrameworkDemand, role: RolePath): string | undefined {
  const { pausedUntilMs, backOff } = demand.historyOf(role);
  if (pausedUntilMs === undefined) return undefined;
  const until = isoTime(pausedUntilMs);
  const advice = until === backOff?.until ? 'REVIVE shortens' : 'its REVIVE has shortened';
  return `no capacity is freed for it until ${until}, because it left capacity unused: ${advice} this back-off`;
}

function describePace({ frameworks, demand }: Subject, { group, tasks }: WaitingLine) {
  const open = frameworks.get(group.jobKey)?.records.preemptions.filter(isOpen) ?? [];
  const served = new Set(open.map(({ instance }) => instance));
  const { maxOpen } = demand.held;
  return open.length >= maxOpen && tasks.some(({ instance }) => !served.has(instance))
    ? `capacity is freed for ${countOf(maxOpen, 'task')} at a time, and for more as the framework launches them`
    : undefined;
}

const wouldPreemptByTier = ({ preemption, demand }: Subject, group: TaskGroup): boolean =>
  demand.historyOf(group.role).pausedUntilMs === undefined &&
  group.tier === 'production' &&
  group.onlyReclaims === true &&
  group.neverPreempts === undefined &&
  Boolean(preemption.propose({ ...group, onlyReclaims: false }, []).plans[0]?.victims.length);

function describeLateOffers({ allocation, clock, member }: Subject, role: RolePath) {
  const { length } = [...allocation.offersOf(member.id)].filter(
    (offer) => offer.role === role && clock.monotonicMs() - offer.issuedAtMs >= ANSWER_WAIT_MS,
  );
  return length > 0
    ? `other work may rescind ${countOf(length, 'offer')} that it has not answered ${IN_TIME}: accept or decline sooner`
    : undefined;
}

/** Leaves out the remainders of offers in which none of its tasks would fit. */
function hasLeftRoomUnused({ allocation, demand }: Subject, role: RolePath): boolean {
  const history = demand.historyOf(role);
  const pools = [...(allocation.lastTotals().pools?.keys() ?? [DEFAULT_POOL.name])];
  const size = demand.statedSize ?? history.lastTask ?? SMALLEST_TASK;
  return pools.some((pool) => history.hasLeftUnused(pool, size));
}
