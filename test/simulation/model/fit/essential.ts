import { hasCode } from '../../../../common/model/causes/storedWaitCause.ts';
import { copiesIn } from '../facts/amounts.ts';
import {
  type Cluster,
  isActive,
  type Job,
  type Labels,
  type LivePod,
  matches,
  ownerOf,
} from '../observed/cluster.ts';

// The judges' own reading of docs/concepts/preemption.md.

/** The grades of tasks. No fair share takes an exempt one. */
export const [SPARE, ESSENTIAL, EXEMPT] = [0, 1, 2];

/** Returns the grade of one task beside `others`. */
function gradeBeside(
  { budgets }: Cluster,
  job: Job | undefined,
  {
    labels,
    isIrreplaceable,
    state,
  }: Pick<LivePod, 'labels' | 'isIrreplaceable'> & Partial<Pick<LivePod, 'state'>>,
  others: readonly LivePod[],
): number {
  const count = (selector: Labels) => others.filter((pod) => matches(selector, pod.labels)).length;
  // Nothing makes the extra Pod of a rollout exempt.
  const replicas = job?.rollout?.replicas;
  const needing = budgets.filter(
    (budget) =>
      budget.desired && matches(budget.labels, labels) && count(budget.labels) <= budget.desired,
  );
  if (
    needing.some((budget) => budget.desired !== replicas || count(budget.labels) < (replicas ?? 0))
  )
    return EXEMPT;
  const own = others.filter(({ task }) => task?.job === job?.name).length;
  if (own < (job?.last ?? 0)) return EXEMPT;
  if (!isIrreplaceable && own >= (job?.needed ?? 0) && needing.length === 0) return SPARE;
  const mayBeBroken = replicas !== undefined && state === 'starting';
  const isLast = own < (job?.rollout ? (job.minimum ?? 1) : (job?.needed ?? 0));
  return job?.isUnnamed && (isLast || (isIrreplaceable && !mayBeBroken)) ? EXEMPT : ESSENTIAL;
}

/** Returns the newest Pod of each rollout in the role that has all the Pods it needs, unless it is production. */
export const extraPodsIn = (cluster: Cluster, role: string | undefined): readonly LivePod[] =>
  cluster.jobs.flatMap((job) => {
    const live = cluster.pods.filter((pod) => pod.task?.job === job.name && isActive(pod));
    const newest = live.findLast(({ state }) => state === 'starting') ?? live.at(-1);
    const hasAll = live.length === job.needed && live.length > 1;
    const isRolling = job.role === role && (job.rollout ?? job.update);
    return isRolling && hasAll && newest?.task?.tier !== 'production' ? [newest as LivePod] : [];
  });

/** Returns the extra Pods of rollouts that the task could be asked to pay for. A lone one pays itself. */
export function extraPodsPaidBy(cluster: Cluster, pod: LivePod): readonly LivePod[] {
  if (gradeOf(cluster, pod) !== ESSENTIAL) return [];
  return extraPodsIn(cluster, pod.task?.role).filter((extra) => extra !== pod);
}

/** Returns the grade of a task once the tasks `gone` have left. Only a real, ready Pod stands for another such Pod. */
export function gradeOf(cluster: Cluster, pod: LivePod, gone: readonly LivePod[] = []): number {
  const standsIn = (other: LivePod) =>
    isActive(other) &&
    (!pod.uid || (other.uid && (pod.state !== 'running' || other.state === 'running')));
  const others = cluster.pods.filter(
    (other) => other !== pod && !gone.includes(other) && standsIn(other),
  );
  return gradeBeside(cluster, ownerOf(cluster, pod), pod, others);
}

/** Grades all tasks together: of those that can stand for each other, the first ones are needed. */
export const gradesOf = (cluster: Cluster, pods: readonly LivePod[]): readonly number[] =>
  pods.map((pod, at) => gradeBeside(cluster, ownerOf(cluster, pod), pod, pods.slice(0, at)));

/** Returns the grade of the job's next task while it waits. */
export const gradeOfNext = (cluster: Cluster, job: Job): number =>
  job.needed ? gradeBeside(cluster, job, job, cluster.pods.filter(isActive)) : SPARE;

/** Whether a rank that nobody chose leaves the task alone. Of Mezzo's own jobs, it spares only what a budget needs. */
export const isExemptFromDefault = (cluster: Cluster, pod: LivePod, gone?: readonly LivePod[]) =>
  gradeOf(ownerOf(cluster, pod)?.isGuest ? cluster : { ...cluster, jobs: [] }, pod, gone) ===
  EXEMPT;

/** Whether the job's tier takes the task only if that exceeds the fair share of its role. */
export function isKeptWithinShare(
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  gone?: readonly LivePod[],
): boolean {
  const owner = ownerOf(cluster, pod);
  if (job.tier !== 'production' || !owner?.isGuest || owner.role === job.role) return false;
  const least = owner.isUnnamed ? ESSENTIAL : EXEMPT;
  return owner.tier === 'preemptible' && gradeOf(cluster, pod, gone) >= least;
}

/**
 * For a judge that cannot compute the shares: the job says that a fair share keeps a Pod from it, and
 * one of the victims is of that kind. `isKeptFromTier` checks the share itself.
 */
export const reportsKeptVictim = (cluster: Cluster, job: Job, victims: readonly LivePod[]) =>
  // An update that waits says why in its condition.
  [
    job.status.pending?.summary,
    ...(job.status.conditions ?? []).map(({ message }) => message),
  ].some((text) => text?.includes('is within the fair share of role')) &&
  victims.some((pod) => isKeptWithinShare(cluster, job, pod, victims));

export const reportsBudget = ({ status }: Job): boolean =>
  (status.pending?.causes ?? []).some(
    (cause) => hasCode(cause, 'PreemptionBlocked') && cause.detail === 'DisruptionBudget',
  );

/** Whether only their grades decide between the tasks of two jobs. */
export const arePeers = (job: Job, other: Job | undefined): boolean =>
  job.tier === 'preemptible' &&
  other?.tier === job.tier &&
  other.name !== job.name &&
  other.role === job.role &&
  other.priority === job.priority;

/** Whether the job's next task may take the room of a peer's task, which leaves together with `victims`. */
export const displaces = (
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  victims: readonly LivePod[] = [],
): boolean =>
  arePeers(job, ownerOf(cluster, pod)) &&
  gradeOfNext(cluster, job) > SPARE &&
  gradeOf(cluster, pod, victims) === SPARE;

/** Whether the job replaces a task with a larger one, and may take the room of a peer's task for that. */
export const growsInto = (
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  victims: readonly LivePod[],
): boolean =>
  job.mayPreempt &&
  [
    ...(job.update ? [job.update.held] : []),
    ...(job.vacated ?? []),
    ...cluster.pods.flatMap(({ task, amounts }) =>
      (job.update || job.rollout) && task?.job === job.name ? [amounts] : [],
    ),
  ].some((old) => copiesIn(old, job.amounts) < 1) &&
  isActive(pod) &&
  arePeers(job, ownerOf(cluster, pod)) &&
  gradeOf(cluster, pod, victims) === SPARE;

/**
 * Whether a fair share need not take these victims. An extra Pod protects a task only if the role's
 * share may cover the task without it. A judge that knows the shares says so in `mayBeCovered`.
 */
export const hasExempt = (
  cluster: Cluster,
  victims: readonly LivePod[],
  mayBeCovered: (pod: LivePod, extra: LivePod) => boolean = () => true,
): boolean =>
  victims.some(
    (pod) =>
      gradeOf(cluster, pod, victims) === EXEMPT ||
      extraPodsPaidBy(cluster, pod).some((extra) => mayBeCovered(pod, extra)),
  );
