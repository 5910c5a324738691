import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { JobFault, JobKind, TaskGroup } from '../../../../common/model/job.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type GatheredSnapshot } from '../../capacity/snapshot.ts';
import {
  FIRST_PENDING_REPORT_MS,
  type PendingReport,
} from '../../placement/decidePendingReport.ts';
import { withBudget } from '../../placement/protectingBudget.ts';
import type { World } from '../../runtime/world.ts';
import { explainWaiting, type WaitingGroup } from '../../scheduler/answers/explainWaiting.ts';
import { ownerOf } from '../../tasks/jobOfPod.ts';
import { type ProbeReport, withProbeResult } from '../../tasks/probeResults.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import {
  type ClaimStarts,
  type ClaimsVerdict,
  startsOf,
  withClaims,
} from '../../workloads/claims/decideClaims.ts';
import { withRecheck } from '../../workloads/decideGangFault.ts';
import { decideJobFault } from '../../workloads/decideJobFault.ts';
import { besideMembers } from '../../workloads/gangDomain.ts';
import { gatherJobPolicy } from '../../workloads/gatherJobPolicy.ts';
import { isLeftToScheduler } from '../../workloads/leftToScheduler.ts';
import { refusalBy, type Trial } from '../../workloads/podTrials.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { decideGang } from '../gang/decideGang.ts';
import { gatherWait, type WaitOptions } from './gatherWait.ts';
import { groupOf } from './groupOf.ts';
import { gatherRoleReport, keptRoleOf, withoutGrowth } from './jobRole.ts';
import { type Revision, templateHashOf } from './revision.ts';
import type { JobFacts, JobPart, JobStatus, JobTemplate } from './types.ts';
import { uidHashOf } from './uidHashOf.ts';
import { withStoppedInstances } from './unwritten.ts';

export interface GatherOptions extends WaitOptions {
  readonly world: World;
  readonly snapshot: () => GatheredSnapshot;
  readonly rejectionOf: (jobKey: string) => JobFault | undefined;
  readonly preemption?: WaitingGroup['preemption'];
  /**
   * Set for a steady AdhocJob: since when its next instance has been free to start. Its pending
   * period also covers the wait for `spec.parallelism`, which needs no report.
   */
  readonly queuedSinceMs?: number | undefined;
  readonly retentionMs: number;
  readonly lateCreates: LateCreates;
}

/** Creates in flight, whose Pods the cache does not show yet. */
export interface LateCreates {
  /** Pods that this process is creating, which may still appear in the cache: all, or one job's. */
  readonly coming: (jobUid?: string) => readonly Pod[];
  /**
   * Time until which Pod creations by the previous leader may still arrive. Undefined if there was
   * no previous leader.
   */
  readonly previousLeaderWritesUntilMs: () => number | undefined;
}

/** Data read from the API server before the decision about a job. */
export interface Prepared {
  /**
   * The template for new instances, and the previous template. If unset, the spec's template
   * applies.
   */
  readonly templates?: {
    readonly target: Pick<Revision, 'hash' | 'spec'>;
    readonly former?: Revision;
  };
  /** Why the requested template cannot start: see `checkTemplates`. */
  readonly refusal?: JobFault | undefined;
  /** The claims of the template of new instances. */
  readonly claims?: ClaimsVerdict;
  readonly formerClaims?: ClaimsVerdict;
  /** The result of a dry run with the template of new instances. */
  readonly trial?: Trial;
  readonly formerTrial?: Trial;
  /** True for a gang without tasks whose former template has never worked, and so is no substitute. */
  readonly isUntriedGang?: boolean;
  /** The claims of the instance that the pending report explains, and sentences to add to it. */
  readonly waiting?:
    | { readonly claims: ClaimsVerdict; readonly notes: readonly string[] }
    | undefined;
  readonly probes?: ProbeReport;
  /** True if the start of the job may stay unwritten: see `standsAlone`. */
  readonly isAlone?: boolean;
  /** Set if only some of the job's slots are decided. */
  readonly part?: JobPart | undefined;
}

/** Reads everything the decision about one job needs. */
export function gatherJob<T extends JobObject>(
  kind: JobKind,
  stored: T,
  options: GatherOptions,
  prepared: Prepared = {},
): JobFacts<T['spec'], NonNullable<T['status']>> {
  const { world, snapshot, nowMs } = options;
  const { templates, claims, formerClaims, trial, formerTrial, refusal, part } = prepared;
  const object = templates === undefined ? stored : withTemplate(stored, templates.target.spec);
  const formerAnywhere =
    templates?.former &&
    templateOf(kind, stored, templates.former, { world, claims: formerClaims, trial: formerTrial });
  const templateHash = templates?.target.hash ?? templateHashOf(object);
  const unclaimed = withBudget(world, groupOf(kind, object, { world, hash: templateHash, trial }));
  const anywhere = withClaims(unclaimed, claims);
  const own = prepared.waiting?.claims;
  const stopping = object.metadata.deletionTimestamp !== undefined;
  const tasks = tasksOf(options.world, anywhere.jobUid, part)
    // A deletion with `--cascade=orphan` has taken the owner from the other Pods.
    .filter(({ pod }) => !stopping || ownerOf(pod) !== undefined)
    .map((task) => withProbeResult(task, prepared.probes));
  const status = withStoppedInstances(object, tasks) as NonNullable<T['status']>;
  const late = comingOf(options.lateCreates, anywhere.jobUid);
  const placed = withComing(tasks, late.coming);
  const members = { spec: object.spec, status, tasks: placed, nowMs };
  const group = besideMembers(world, anywhere, members);
  const uncached = placed.length - tasks.length;
  const roles = gatherRoleFacts(world, { kind, object, group, former: formerAnywhere }, uncached);
  const hold = whyClaimsHold(claims, own) ?? roles.facts.growthFault;
  const former = formerAnywhere && {
    ...formerAnywhere,
    group: besideMembers(world, formerAnywhere.group, members),
  };
  const { generation = 0 } = object.metadata;
  const gang = decideGang({ spec: object.spec, status, generation, tasks: placed, nowMs });
  const ownFault = withRecheck(roles.fault, nowMs) ?? refusalBy(trial);
  // If neither template can start, the user has to correct the requested template.
  const fault = ownFault ? { ...ownFault, ...refusal } : gang.fault;
  const wait = gatherWait(options, object, { ...roles.facts, tasks, isAlone: prepared.isAlone });
  const cluster = { world, snapshot, nowMs, coming: options.lateCreates.coming };
  const waiting = {
    group: withClaims(waitingGroupOf(object, group, former), own),
    sinceMs: wait.sinceMs,
    ...servedOf(status),
    preemption: options.preemption,
  };
  const report = () => withNotes(explainWaiting(cluster, waiting), prepared.waiting?.notes);
  const isReplacing = isUpdating(object) || (hold === undefined && hadAllPlaced(object));
  const briefSinceMs = isReplacing ? wait.sinceMs : hold ? undefined : options.queuedSinceMs;
  const isBrief = wait.isMerged || nowMs - (briefSinceMs ?? -Infinity) < FIRST_PENDING_REPORT_MS;
  const mayWait = fault === undefined && !isBrief && lacksTasks(kind, object, { placed, part });
  return {
    kind,
    key: group.jobKey,
    namespace: object.metadata.namespace ?? '',
    name: object.metadata.name,
    uid: group.jobUid,
    uidHash: uidHashOf(object),
    generation,
    stopping,
    spec: object.spec,
    status,
    group,
    templateHash,
    ...roles.facts,
    ...startsOf(claims),
    ...boundLater(object.spec, trial),
    ...(former === undefined ? {} : { former }),
    tasks,
    gang,
    fault,
    rejection: options.rejectionOf(group.jobKey),
    pendingReport: mayWait ? (reportOfHold(hold) ?? reportOf(kind, object, report)) : undefined,
    pendingSinceMs: wait.sinceMs,
    isAlone: wait.isAlone,
    nowMs: options.nowMs,
    ...retentionOf(options, object),
    ...late,
  };
}

const retentionOf = ({ world, retentionMs }: GatherOptions, { metadata }: JobObject) => ({
  retentionMs,
  keptInstances: world.keptPods
    .byIndex('owner', `${metadata.namespace}/${metadata.uid}`)
    .map((pod) => taskViewOf(pod).instance),
});

/** Adds the tasks that are being created, unless the cache already shows them. */
function withComing(tasks: readonly TaskView[], coming: readonly TaskView[]): readonly TaskView[] {
  if (coming.length === 0) return tasks;
  const cached = new Set(tasks.map(({ key }) => key));
  return [...tasks, ...coming.filter(({ key }) => !cached.has(key))];
}

/** `uncached` counts the tasks that are being created. They may use the allowance too. */
function gatherRoleFacts(
  world: World,
  {
    kind,
    object,
    group,
    former,
  }: { kind: JobKind; object: JobObject; group: TaskGroup; former: JobTemplate | undefined },
  uncached: number,
) {
  const roleReport = gatherRoleReport(world, kind, object);
  const starts =
    roleReport.starts ??
    (former && gatherRoleReport(world, kind, withTemplate(object, former.spec)).starts);
  const policy = gatherJobPolicy(world, keptRoleOf(roleReport));
  const replaced = former || isUpdating(object) ? tasksOf(world, group.jobUid) : [];
  const fault = decideJobFault(object, withoutGrowth(group, roleReport), { ...policy, replaced });
  const isFull = roleReport.excess === 'instances';
  const growthFault = isFull
    ? decideJobFault(object, group, gatherJobPolicy(world))?.message
    : undefined;
  const allowedStarts = starts && Math.max(0, starts - uncached);
  return { fault, facts: { roleReport, allowedStarts, growthFault } };
}

const servedOf = ({ pending, preemptions = [], gathering }: NonNullable<JobObject['status']>) => ({
  count: pending?.instances ?? 0,
  preemptions,
  gathering,
});

const whyClaimsHold = (shared?: ClaimsVerdict, own?: ClaimsVerdict): string | undefined =>
  shared?.fault ?? own?.fault ?? shared?.busy ?? own?.busy;

const reportOfHold = (message: string | undefined): PendingReport | undefined =>
  message === undefined
    ? undefined
    : { fits: false, causes: [{ code: 'Blocked', message }], heldBack: [] };

/** Each instance of an AdhocJob with `perAgent` waits for another agent: see `decideAgentStarts`. */
const reportOf = (kind: JobKind, job: JobObject, report: () => PendingReport) =>
  kind === 'AdhocJob' && isPerAgent(job) ? undefined : report();

function withNotes(report: PendingReport, notes: readonly string[] = []): PendingReport {
  const causes = notes.map((message) => ({ code: 'Note', message }) as const);
  return notes.length === 0 ? report : { ...report, causes: [...report.causes, ...causes] };
}

/**
 * True if the status shows a running job without waiting instances. Each replaced instance of such a
 * job is briefly pending, which is not worth a report.
 */
const hadAllPlaced = (job: JobObject): boolean =>
  isRunning(job) && job.status?.pending === undefined;

const isRunning = ({ metadata, status = {} }: JobObject): boolean =>
  status.observedGeneration === metadata.generation && (status.counts?.running ?? 0) > 0;

/**
 * True if instances may be pending.
 * `placed`: the job's tasks, including tasks whose Pods are being created.
 */
function lacksTasks(
  kind: JobKind,
  job: JobObject,
  { placed, part }: { placed: readonly TaskView[]; part: JobPart | undefined },
): boolean {
  const hasEnded = job.status !== undefined && 'result' in job.status;
  // A finished instance of an AdhocJob needs no further task.
  const serving = placed.filter(
    ({ terminal, state }) => !terminal || (kind === 'AdhocJob' && state.state === 'FINISHED'),
  );
  const served = new Set(serving.map(({ pod }) => pod.metadata.name));
  const wanted = part ? (job.spec.instances ?? 1) - part.others.size : instancesOf(job);
  return !hasEnded && served.size < wanted;
}

/**
 * Returns the group of the waiting instances: the former template's while their update has stopped.
 */
function waitingGroupOf(
  { status = {} }: JobObject,
  group: TaskGroup,
  former?: JobTemplate,
): TaskGroup {
  const { behind, state = '' } = ('update' in status ? status.update : undefined) ?? {};
  return behind === undefined || state.startsWith('ROLLING') ? group : (former?.group ?? group);
}

export const isUpdating = ({ status = {} }: { readonly status?: JobStatus | undefined }): boolean =>
  status.update !== undefined && status.update.finishedAt === undefined;

/** Returns the number of instances currently wanted, including extra instances. */
function instancesOf({ spec, status = {} }: JobObject): number {
  const numbers = 'numbers' in status ? decodeIndexRanges(status.numbers ?? '') : new Set();
  return Math.max(desiredInstances({ spec, status }), numbers.size);
}

const boundLater = (template: RevisionSpec, trial: Trial | undefined): ClaimStarts =>
  isLeftToScheduler(template, trial) ? { boundLater: true } : {};

const comingOf = (
  { coming, previousLeaderWritesUntilMs }: LateCreates,
  jobUid: string,
): {
  readonly coming: readonly TaskView[];
  readonly previousLeaderWritesUntilMs: number | undefined;
} => ({
  coming: coming(jobUid).map(taskViewOf),
  previousLeaderWritesUntilMs: previousLeaderWritesUntilMs(),
});

/** Returns the job with its template replaced by `template`. */
export function withTemplate<T extends JobObject>(job: T, template: RevisionSpec): T {
  if (template === job.spec) return job;
  const {
    template: _template,
    podTemplate: _podTemplate,
    tier: _tier,
    constraints: _constraints,
    ...spec
  } = job.spec;
  return { ...job, spec: { ...spec, ...template } };
}

const templateOf = (
  kind: JobKind,
  job: JobObject,
  { hash, spec }: Revision,
  {
    world,
    claims,
    trial,
  }: { world: World; claims: ClaimsVerdict | undefined; trial: Trial | undefined },
): JobTemplate => ({
  hash,
  group: withClaims(
    withBudget(world, groupOf(kind, withTemplate(job, spec), { world, hash, trial })),
    claims,
  ),
  spec,
  ...startsOf(claims),
  ...boundLater(spec, trial),
});

export function tasksOf(world: World, jobUid: string, part?: JobPart): readonly TaskView[] {
  return part?.tasks ?? world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
}
