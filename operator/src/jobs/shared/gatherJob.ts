import { shortHash } from '../../../../common/model/hash.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { JobFault, JobKind } from '../../../../common/model/job.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { emptiedAgents } from '../../capacity/emptiedAgents.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { type GatheredSnapshot } from '../../capacity/snapshot.ts';
import { FIRST_PENDING_REPORT_MS } from '../../placement/decidePendingReport.ts';
import { decideReplaceable } from '../../placement/decideReplaceable.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import type { World } from '../../runtime/world.ts';
import { explainWaiting, simulateWithoutVictims } from '../../scheduler/explainWaiting.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import {
  type ClaimStarts,
  type ClaimsVerdict,
  claimFacts,
  startsOf,
  withClaims,
  withFreedClaims,
} from '../claims/decideClaims.ts';
import type { ChosenTemplates } from '../service/chooseTemplate.ts';
import type { ConfigFacts } from '../service/followedConfig.ts';
import type { MeasuredUsage } from '../sizing/sizingStatus.ts';
import { decideJobFault } from './decideJobFault.ts';
import { groupOf } from './groupOf.ts';
import { isLeftToScheduler } from './leftToScheduler.ts';
import type { Trial } from './podTrials.ts';
import { type Revision, type RevisionSpec, templateHashOf } from './revision.ts';
import type { JobFacts, JobTemplate, StepAnswer } from './types.ts';

export interface GatherOptions {
  readonly world: World;
  readonly snapshot: () => GatheredSnapshot;
  readonly rejectionOf: (jobKey: string) => JobFault | undefined;
  readonly nowMs: number;
  /** Time since which instances have been pending. Used until the status records it. */
  readonly pendingSinceMs?: number | undefined;
  /** True if the pending period recorded in the status has ended. */
  readonly isWaitOver?: boolean;
  readonly retentionMs: number;
  readonly lateCreates: LateCreates;
  readonly standsSinceMs: JobFacts<unknown, unknown>['standsSinceMs'];
}

/** Creates in flight, whose Pods the cache does not show yet. */
export interface LateCreates {
  /** Pods of this process that may still appear. */
  readonly coming: () => readonly Pod[];
  /**
   * Time until which Pod creations by the previous leader may still arrive. Undefined if there was
   * no previous leader.
   */
  readonly previousLeaderWritesUntilMs: () => number | undefined;
}

/** What was read from the API server before the decision about a job. */
export interface Prepared {
  readonly templates?: ChosenTemplates;
  /** Why the requested template cannot start: see `checkTemplates`. */
  readonly refusal?: JobFault;
  readonly discoverable?: ConditionValue;
  readonly config?: ConfigFacts;
  readonly stepAnswer?: StepAnswer;
  /** Measured resource usage of the job's instances. */
  readonly measured?: MeasuredUsage;
  /** The claims of the template of new instances. */
  readonly claims?: ClaimsVerdict;
  readonly formerClaims?: ClaimsVerdict;
  /** The result of a dry run with the template of new instances. */
  readonly trial?: Trial;
  readonly formerTrial?: Trial;
}

/** Reads everything the decision about one job needs. */
export function gatherJob<T extends JobObject>(
  kind: JobKind,
  stored: T,
  options: GatherOptions,
  prepared: Prepared = {},
): JobFacts<T['spec'], NonNullable<T['status']>> {
  const { templates, claims, formerClaims, trial, formerTrial, ...rest } = prepared;
  const object = templates === undefined ? stored : withTemplate(stored, templates.target.spec);
  const former = templates?.former;
  const templateHash = templates?.target.hash ?? templateHashOf(object);
  const unclaimed = groupOf(kind, object, { hash: templateHash, trial });
  const group = withClaims(unclaimed, claims);
  const claimHolds = claims?.fault ?? claims?.busy;
  const tasks = tasksOf(options.world, group.jobUid);
  const status = (object.status ?? {}) as NonNullable<T['status']>;
  const roles = roleTableOf(options.world.roles.list(), options.world.quotas.list());
  const ownFault = decideJobFault(object, group, roles) ?? refusalBy(trial);
  // If neither template can start, the user has to correct the requested template.
  const fault = ownFault && { ...ownFault, ...rest.refusal };
  const storedSince = options.isWaitOver === true ? undefined : status.pending?.since;
  const pendingSinceMs = timeOf(storedSince) ?? options.pendingSinceMs ?? options.nowMs;
  const { world, snapshot, nowMs } = options;
  const cluster = { world, snapshot, nowMs, coming: options.lateCreates.coming };
  const waiting = { group, sinceMs: pendingSinceMs, preemptions: status.preemptions ?? [] };
  const late = comingOf(options.lateCreates, group.jobUid);
  const placed = [...tasks, ...late.coming];
  const mayWait = fault === undefined && mayExplain(object, placed, options.nowMs - pendingSinceMs);
  return {
    kind,
    key: group.jobKey,
    namespace: object.metadata.namespace ?? '',
    name: object.metadata.name,
    uid: group.jobUid,
    uidHash: shortHash(group.jobUid),
    generation: object.metadata.generation ?? 0,
    stopping: object.metadata.deletionTimestamp !== undefined,
    spec: object.spec,
    status,
    group,
    templateHash,
    ...(templates === undefined ? {} : { templates }),
    ...rest,
    ...startFacts(object.spec, claims, trial),
    ...(former === undefined
      ? {}
      : { former: templateOf(kind, stored, former, { claims: formerClaims, trial: formerTrial }) }),
    tasks,
    emptied: emptiedAgents(options.world),
    fault,
    ...obstacles(options.rejectionOf(group.jobKey), claims, templateHash),
    pendingReport: !mayWait
      ? undefined
      : claimHolds !== undefined
        ? { fits: false, summary: claimHolds, heldBack: [] }
        : explainWaiting(cluster, waiting),
    replaceable: (wish) =>
      claims?.fault !== undefined
        ? { tasks: [], held: claims.fault }
        : decideReplaceable(
            simulateWithoutVictims(cluster, group),
            withFreedClaims(unclaimed, claims),
            wish,
          ),
    standsSinceMs: options.standsSinceMs,
    pendingSinceMs,
    nowMs: options.nowMs,
    retentionMs: options.retentionMs,
    ...late,
  };
}

/**
 * True if instances may have been pending long enough to need a pending report. The report is
 * skipped otherwise, because it evaluates all agents and every instance that an update replaces is
 * briefly pending.
 * `placed`: the job's tasks, including tasks whose Pods are being created.
 */
function mayExplain(job: JobObject, placed: readonly TaskView[], waitedMs: number): boolean {
  const isBrief = isUpdating(job) && waitedMs < FIRST_PENDING_REPORT_MS;
  const hasEnded = job.status !== undefined && 'result' in job.status;
  const live = new Set(placed.filter((task) => !task.terminal).map(({ pod }) => pod.metadata.name));
  return !isBrief && !hasEnded && live.size < instancesOf(job);
}

const isUpdating = ({ status = {} }: JobObject): boolean =>
  'update' in status && status.update !== undefined && status.update.finishedAt === undefined;

/** Returns the number of instances currently wanted, including extra instances. */
function instancesOf({ spec, status = {} }: JobObject): number {
  const numbers = 'numbers' in status ? decodeIndexRanges(status.numbers ?? '') : new Set();
  return Math.max(spec.instances ?? 1, numbers.size);
}

const boundLater = (template: RevisionSpec, trial: Trial | undefined): ClaimStarts =>
  isLeftToScheduler(template, trial) ? { boundLater: true } : {};

/** Returns the limits that claims and kube-scheduler put on starting tasks with this template. */
const startFacts = (
  template: RevisionSpec,
  claims: ClaimsVerdict | undefined,
  trial: Trial | undefined,
): ReturnType<typeof claimFacts> => ({ ...claimFacts(claims), ...boundLater(template, trial) });

const obstacles = (
  rejection: JobFault | undefined,
  claims: ClaimsVerdict | undefined,
  templateHash: string,
): Pick<JobFacts<unknown, unknown>, 'rejection' | 'isTargetBlocked'> => ({
  rejection,
  isTargetBlocked: claims?.fault !== undefined || rejection?.templateHash === templateHash,
});

const refusalBy = (trial: Trial | undefined): JobFault | undefined =>
  trial?.kind === 'refused' ? trial.fault : undefined;

const comingOf = (
  { coming, previousLeaderWritesUntilMs }: LateCreates,
  jobUid: string,
): {
  readonly coming: readonly TaskView[];
  readonly previousLeaderWritesUntilMs: number | undefined;
} => ({
  coming: coming()
    .filter((pod) => pod.metadata.labels?.[LABEL.jobUid] === jobUid)
    .map(taskViewOf),
  previousLeaderWritesUntilMs: previousLeaderWritesUntilMs(),
});

/** The job as it would be with this template. */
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
    claims,
    trial,
  }: { readonly claims: ClaimsVerdict | undefined; readonly trial: Trial | undefined },
): JobTemplate => ({
  hash,
  group: withClaims(groupOf(kind, withTemplate(job, spec), { hash, trial }), claims),
  spec,
  ...startsOf(claims),
  ...boundLater(spec, trial),
});

export function tasksOf(world: World, jobUid: string): readonly TaskView[] {
  return world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
}
