import type { JobFault } from '../../../../common/model/job.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { claimedVolumesOf } from '../../../../common/schema/instanceClaims.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../common/system/errors.ts';
import { owesNotices } from '../../notices/owesNotices.ts';
import { FIRST_PENDING_REPORT_MS } from '../../placement/decidePendingReport.ts';
import { nextSlice } from '../../runtime/inSlices.ts';
import { stallsAtMs } from '../../runtime/rules/progressConditions.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { turnBudgetOf } from '../../runtime/turnBudget.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { graceSecondsOf } from '../../tasks/buildTaskPod.ts';
import { isStoppedByDeadline } from '../../tasks/containerFacts.ts';
import { isUnexplainedDeletion } from '../../tasks/endCause.ts';
import { handOver } from '../../tasks/handOver.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { isLingering } from '../../tasks/program.ts';
import { isEndingSlowerThan, type TaskView } from '../../tasks/taskView.ts';
import {
  explainDeletion,
  relabelTask,
  releaseTask,
  shortenGracePeriod,
  spareTask,
  stopSidecars,
} from '../../tasks/taskWrites.ts';
import { bindingPlanOf } from '../claims/bindingPlan.ts';
import { withGangStatus } from '../gang/decideGang.ts';
import { checkTemplates } from './checkTemplates.ts';
import { closureRemark, withAllowance } from './decideClosure.ts';
import { droppedCondition, withDropped } from './decideDropped.ts';
import { withRemarks } from './decideKept.ts';
import { executeKill } from './executeKill.ts';
import { type GatherOptions, gatherJob, type Prepared, tasksOf } from './gatherJob.ts';
import type { FactsOf, JobContext, JobControllerOptions } from './jobContext.ts';
import { demandOf, isCalled, setPending } from './jobDemand.ts';
import { CONCURRENT_STOPS } from './orphanedTasks.ts';
import { recordClosure } from './recordClosure.ts';
import type { JobFacts, JobPlan, KillOrder } from './types.ts';
import { updateJobStatus } from './updateJobStatus.ts';
import { withPosition } from './withPosition.ts';

/**
 * Pause between two reconciles of a job, as a multiple of the reconcile's duration. Each reconcile
 * covers all instances, and every instance change triggers a reconcile, so without a pause a
 * starting job with thousands of instances would use a whole core.
 */
const REST_FACTOR = 4;

/** An expired job stays until its notices are delivered or dropped. */
const AWAIT_NOTICES: WorkResult = { kind: 'requeueAfter', delayMs: 30_000 };

function gatherOptions(
  options: JobContext,
  jobKey: string,
  forbidden: JobFault | undefined,
): GatherOptions {
  return {
    world: options.world,
    snapshot: options.snapshot,
    preemption: options.preemption,
    rejectionOf: (key: string) => options.scheduler.rejectionOf(key) ?? forbidden,
    nowMs: options.clock.nowMs(),
    isOverloaded: turnBudgetOf(options.clock).isOverloaded(),
    // The status may be written seconds later.
    pendingSinceMs: options.scheduler.pendingSinceMs(jobKey),
    isWaitOver: options.pace.isWaitOver(jobKey),
    retentionMs: options.retentionMs,
    lateCreates: options.lateCreates,
  };
}

/** Reconciles a job that exists: gathers its facts, decides on a plan and applies it. */
export async function reconcileJob<T extends JobObject>(
  options: JobControllerOptions<T>,
  object: T,
  forbidden: JobFault | undefined,
  kept: string | undefined,
): Promise<WorkResult> {
  const prepared = await prepare(options, object, forbidden);
  // The queue starts many reconciles together, and they would all decide without a break.
  if (turnBudgetOf(options.clock).isOverdrawn()) await nextSlice(options.clock);
  const jobKey = jobKeyOf(options.kind, object.metadata.namespace ?? '', object.metadata.name);
  const gather = gatherOptions(options, jobKey, forbidden);
  const fromMs = options.clock.monotonicMs();
  const facts = gatherJob<T>(options.kind, object, gather, prepared);
  const decided = options.decide(facts, object, prepared);
  const checked = withDropped(withGangStatus(decided.status, facts.gang), facts, prepared?.trial);
  // An AdhocJob cannot grow, so its status needs no record of its size.
  const status = options.kind === 'ServiceJob' ? withAllowance(checked, facts.closure) : checked;
  const closed = closureRemark(facts.closure, decided.condition);
  const remarks = [kept, facts.gang?.warning, droppedCondition(status)?.message, closed];
  const plan = withRemarks({ ...decided, status }, remarks);
  // Must come before the first await, because the plan does not include launches that begin during
  // the wait.
  setPending(
    options,
    facts.key,
    plan.demand.map((slot) => demandOf(options, { object, facts }, slot)),
  );
  const decidedInMs = options.clock.monotonicMs() - fromMs;
  const reported = withPosition(plan, () => options.scheduler.positionOf(facts.key));
  const statusMs = await updateJobStatus(options, object, facts.key, reported);
  if (statusMs === undefined && options.kind === 'ServiceJob')
    recordClosure(options.recorder, object, facts.closure);
  const awaitsTurn = plan.kills.some(beginsRestart) && !options.turns.take(jobKey);
  const writtenMs = await applyPlan(options, { object, facts, prepared }, plan, awaitsTurn).finally(
    () => {
      if (!awaitsTurn) options.turns.end(jobKey);
    },
  );
  if (plan.isExpired === true && object.metadata.deletionTimestamp === undefined) {
    if (owesNotices(options.world, object, facts.nowMs)) return AWAIT_NOTICES;
    await options.kube.delete(
      options.ref,
      { name: facts.name, namespace: facts.namespace },
      { uid: facts.uid, propagationPolicy: 'Background' },
    );
  }
  // The rest of the reconcile is done. Throw anyway: otherwise the permission would count as
  // granted, and the job would retry immediately.
  if (prepared === undefined)
    throw new OperatorError(
      'forbidden',
      forbidden?.message ?? 'missing permission to read an object',
    );
  const checkMs = plan.demand.length === 0 ? undefined : pendingReportMs(facts, options.world);
  const retryMs = (facts.fault ?? prepared.refusal)?.retryAtMs;
  const stallMs = stallsAtMs(options.kind, plan.status.conditions);
  const probeMs = prepared.probes?.dueAtMs;
  const wakes = [plan.wakeAtMs, statusMs, checkMs, retryMs, stallMs, probeMs, writtenMs];
  // A job that rested during its turn would delay all jobs behind it.
  const restMs = awaitsTurn ? 0 : Math.max(REST_FACTOR * decidedInMs, options.pace.restMs());
  return { ...nextCheck(options, wakes.reduce(earliest, undefined)), restMs };
}

const beginsRestart = ({ intent, task }: KillOrder): boolean =>
  intent === 'restart' && task.pod.metadata.annotations?.[ANNOTATION.intent] === undefined;

interface ReconciledJob<T extends JobObject> {
  readonly object: T;
  readonly facts: FactsOf<T>;
  readonly prepared: Prepared | undefined;
}

/**
 * Writes a plan to the job's tasks, and returns when to reconcile again. No restart begins while
 * the job waits for its turn, or if the successors count on an eviction that would be refused.
 */
async function applyPlan<T extends JobObject>(
  options: JobControllerOptions<T>,
  job: ReconciledJob<T>,
  plan: JobPlan<NonNullable<T['status']>>,
  awaitsTurn: boolean,
): Promise<number | undefined> {
  const needsVictims =
    !awaitsTurn && (plan.victims?.length ?? 0) > 0 && plan.kills.some(beginsRestart);
  const isRefused = needsVictims && (await options.mayRestart?.(job.facts, plan)) === false;
  const kills = plan.kills.filter((kill) => !((awaitsTurn || isRefused) && beginsRestart(kill)));
  const bindingMs = await writeTasks(options, job, { ...plan, kills });
  return isRefused ? job.facts.nowMs : bindingMs;
}

/** Stops, releases and hands over a job's tasks. Returns when to check its unbound Pods again. */
async function writeTasks<T extends JobObject>(
  options: JobControllerOptions<T>,
  { object, facts, prepared }: ReconciledJob<T>,
  plan: Pick<JobPlan<unknown>, 'kills' | 'spared' | 'relabels' | 'releases'>,
): Promise<number | undefined> {
  // The reason for a deletion can be recorded only until the kubelet's final update.
  const unexplained = facts.tasks.filter(({ pod }) => isUnexplainedDeletion(pod));
  const explain = async ({ pod }: TaskView): Promise<void> =>
    await explainDeletion(options.kube, pod, options.clock.nowMs());
  const graceSeconds = graceSecondsOf(
    podTemplateOf(facts.spec),
    isCalled(options.kind, facts.spec),
    claimedVolumesOf(facts.spec),
  );
  const slow = facts.tasks.filter(({ pod }) => isEndingSlowerThan(pod, graceSeconds));
  const killed = new Set(plan.kills.map(({ task }) => task));
  const staying = facts.tasks.filter((task) => !killed.has(task));
  const binding = bindingPlanOf(options.world, { ...facts, tasks: staying }, prepared);
  const kills = [...plan.kills, ...binding.kills];
  const steps = [
    ...kills.map((kill) => () => executeKill(options, object, kill, graceSeconds)),
    ...staying
      .filter(({ pod, deleting }) => isLingering(pod) && !deleting && !isStoppedByDeadline(pod))
      .map((task) => () => stopSidecars(options.kube, task.pod)),
    ...(plan.spared ?? []).map((task) => () => spareTask(options.kube, task.pod)),
    ...(plan.relabels ?? []).map(
      (task) => () => relabelTask(options.kube, task.pod, facts.templateHash),
    ),
    ...plan.releases.map((task) => () => releaseTask(options.kube, task.pod)),
    ...binding.handOvers.map((task) => () => handOver(options.kube, task.pod)),
  ];
  const phases = [
    () => tryEach(unexplained, explain, CONCURRENT_STOPS),
    () =>
      tryEach(
        slow,
        ({ pod }) => shortenGracePeriod(options.kube, pod, graceSeconds),
        CONCURRENT_STOPS,
      ),
    () => tryEach(steps, (step) => step(), CONCURRENT_STOPS),
  ];
  await tryEach(phases, (phase) => phase());
  return binding.wakeAtMs;
}

const PENDING_REPORT_MS = 10_000;
/** A report evaluates every agent, so in a large cluster the interval grows by this per agent. */
const PENDING_REPORT_MS_PER_AGENT = 12;

/**
 * Returns when to refresh the pending report, which depends on the whole cluster. The first refresh
 * is after a second, because "waiting for an offer" may no longer be true. Each later delay equals
 * the time that the instances have waited so far, up to a maximum.
 */
function pendingReportMs(
  { nowMs, pendingSinceMs }: Pick<JobFacts<unknown, unknown>, 'nowMs' | 'pendingSinceMs'>,
  { nodes }: World,
): number {
  const maxMs = Math.max(PENDING_REPORT_MS, nodes.size * PENDING_REPORT_MS_PER_AGENT);
  return nowMs + Math.min(Math.max(nowMs - pendingSinceMs, FIRST_PENDING_REPORT_MS), maxMs);
}

function earliest(left: number | undefined, right: number | undefined): number | undefined {
  return left === undefined || right === undefined ? (left ?? right) : Math.min(left, right);
}

/**
 * Runs the reads that precede a decision. Returns undefined if a read lacks a permission and
 * `forbidden` already reports that error. The job then continues with only its spec.
 */
async function prepare<T extends JobObject>(
  options: JobControllerOptions<T>,
  object: T,
  forbidden: JobFault | undefined,
): Promise<Prepared | undefined> {
  const { namespace = '', name, uid = '' } = object.metadata;
  try {
    const prepared = await options.prepare?.(`${namespace}/${name}`, object);
    const probes = await options.probes.of(namespace, tasksOf(options.world, uid));
    return await checkTemplates(options, object, { ...prepared, probes });
  } catch (error) {
    if (forbidden !== undefined && isKubeError(error, 'forbidden')) return undefined;
    throw error;
  }
}

/** Returns the result that requeues a job at `wakeAtMs`, or at its next change. */
export function nextCheck(
  options: { readonly clock: Clock },
  wakeAtMs: number | undefined,
): WorkResult {
  if (wakeAtMs === undefined) return { kind: 'awaitChange' };
  return { kind: 'requeueAfter', delayMs: Math.max(wakeAtMs - options.clock.nowMs(), 1) };
}
