import { ANNOTATION } from '../../../../common/model/labels.ts';
import { claimedVolumesOf } from '../../../../common/schema/instanceClaims.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { graceSecondsOf } from '../../tasks/buildTaskPod.ts';
import { isStoppedByDeadline } from '../../tasks/containerFacts.ts';
import { isUnexplainedDeletion } from '../../tasks/endCause.ts';
import { handOver } from '../../tasks/handOver.ts';
import { isWorthKeeping } from '../../tasks/keptPod.ts';
import { keepPod } from '../../tasks/keptPodWrites.ts';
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
import { bindingPlanOf } from './bindingPlan.ts';
import { executeKill } from './executeKill.ts';
import { type Prepared } from './gatherJob.ts';
import type { FactsOf, JobContext, JobControllerOptions } from './jobContext.ts';
import { isCalled } from './jobDemand.ts';
import { CONCURRENT_STOPS } from './orphanedTasks.ts';
import type { JobPlan, KillOrder } from './types.ts';

export const beginsRestart = ({ intent, task }: KillOrder): boolean =>
  intent === 'restart' && task.pod.metadata.annotations?.[ANNOTATION.intent] === undefined;

export interface ReconciledJob<T extends JobObject> {
  readonly object: T;
  readonly facts: FactsOf<T>;
  readonly prepared: Prepared | undefined;
}

/** Stops, releases and hands over a job's tasks. Returns when to check its unbound Pods again. */
export async function writeTasks<T extends JobObject>(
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
  const stop = async (kill: KillOrder): Promise<void> => {
    const release = beginsRestart(kill) ? await restartPermit(options) : undefined;
    await executeKill(options, object, kill, graceSeconds).finally(release);
  };
  const steps = [
    ...kills.map((kill) => () => stop(kill)),
    ...staying
      .filter(({ pod, deleting }) => isLingering(pod) && !deleting && !isStoppedByDeadline(pod))
      .map((task) => () => stopSidecars(options.kube, task.pod)),
    ...(plan.spared ?? []).map((task) => () => spareTask(options.kube, task.pod)),
    ...(plan.relabels ?? []).map(
      (task) => () => relabelTask(options.kube, task.pod, facts.templateHash),
    ),
    ...plan.releases.map((task) => () => keepOrDelete(options, object, task)),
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

function keepOrDelete(
  { kube, keepsPods }: JobContext,
  { metadata, status = {} }: JobObject,
  { pod }: TaskView,
): Promise<void> {
  if (!keepsPods || metadata.deletionTimestamp !== undefined || !isWorthKeeping(pod))
    return releaseTask(kube, pod);
  return keepPod(kube, pod, 'retry' in status ? (status.retry?.count ?? 0) : 0);
}

/** After this time a stop no longer delays other stops, such as when a webhook hangs. */
const MAX_PERMIT_MS = 1_000;

/** Waits for one of the permits that all updates share. Returns the function that releases it. */
async function restartPermit({ restarts, clock }: JobContext): Promise<() => void> {
  const release = await restarts.acquire();
  const cancel = clock.setTimer(MAX_PERMIT_MS, release);
  return () => {
    cancel();
    release();
  };
}
