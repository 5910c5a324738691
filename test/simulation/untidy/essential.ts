import { copiesIn } from '../safety/facts/amounts.ts';
import { type Cluster, type Job, type Labels, type LivePod, matches } from './cluster.ts';

// The judges' own reading of docs/concepts/essential.md.

/** The grades of tasks. No fair share takes an exempt one. */
export const [SPARE, ESSENTIAL, EXEMPT] = [0, 1, 2];

const isLive = ({ state }: LivePod): boolean => state === 'starting' || state === 'running';
const jobOf = ({ jobs }: Cluster, { task }: LivePod) => jobs.find(({ name }) => name === task?.job);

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
  // Nothing makes the extra Pod of a stalled rollout essential.
  const stalled = job?.rollout?.stalledReplicas;
  const isGivenUp = stalled !== undefined && state === 'starting';
  if (
    budgets.some(
      (budget) =>
        budget.desired &&
        matches(budget.labels, labels) &&
        count(budget.labels) + Number(budget.desired === stalled) <= budget.desired,
    )
  )
    return EXEMPT;
  const own = others.filter(({ task }) => task?.job === job?.name).length;
  if (own < (job?.last ?? 0)) return EXEMPT;
  if ((!isIrreplaceable || isGivenUp) && own >= (job?.needed ?? 0)) return SPARE;
  const isInMargin = (!isIrreplaceable || isGivenUp) && hasWideMargin(job) && own > 0;
  return job?.isUnnamed && !isInMargin ? EXEMPT : ESSENTIAL;
}

/** Whether a rollout of guests needs more than two Pods. Only the last Pod of the service is exempt then. */
const hasWideMargin = (job: Job | undefined): boolean =>
  job?.isUnnamed === true && job.rollout !== undefined && (job.needed ?? 0) > 2;

/** Whether only its role's share protects the task, and not its grade. */
export const isInWideMargin = (cluster: Cluster, pod: LivePod): boolean =>
  hasWideMargin(jobOf(cluster, pod)) && gradeOf(cluster, pod) === ESSENTIAL;

/** Returns one Pod of each rollout in the role that has all the Pods it needs. */
export const extraPodsIn = (cluster: Cluster, role: string | undefined): readonly LivePod[] =>
  cluster.jobs.flatMap((job) => {
    const live = cluster.pods.filter((pod) => pod.task?.job === job.name && isLive(pod));
    const beyond = live.length - (job.needed ?? 0);
    const hasAll = hasWideMargin(job) ? beyond >= 0 : beyond === 0 && live.length > 1;
    return job.role === role && (job.rollout ?? job.update) && hasAll ? live.slice(-1) : [];
  });

/** Returns the extra Pods of rollouts that the task could be asked to pay for. */
function extraPodsPaidBy(cluster: Cluster, pod: LivePod): readonly LivePod[] {
  const extras = extraPodsIn(cluster, pod.task?.role);
  if (isInWideMargin(cluster, pod)) return extras;
  const takesTurns = (job: Job | undefined) => job?.isUnnamed && job.tier === 'preemptible';
  return gradeOf(cluster, pod) === ESSENTIAL
    ? extras.filter((extra) => takesTurns(jobOf(cluster, extra)))
    : [];
}

/** Returns the grade of a task once the tasks `gone` have left. Only a real, ready Pod stands for another such Pod. */
export function gradeOf(cluster: Cluster, pod: LivePod, gone: readonly LivePod[] = []): number {
  const standsIn = (other: LivePod) =>
    isLive(other) &&
    (!pod.uid || (other.uid && (pod.state !== 'running' || other.state === 'running')));
  const others = cluster.pods.filter(
    (other) => other !== pod && !gone.includes(other) && standsIn(other),
  );
  return gradeBeside(cluster, jobOf(cluster, pod), pod, others);
}

/** Grades all tasks together: of those that can stand for each other, the first ones are needed. */
export const gradesOf = (cluster: Cluster, pods: readonly LivePod[]): readonly number[] =>
  pods.map((pod, at) => gradeBeside(cluster, jobOf(cluster, pod), pod, pods.slice(0, at)));

/** Returns the grade of the job's next task while it waits. */
export const gradeOfNext = (cluster: Cluster, job: Job): number =>
  job.needed ? gradeBeside(cluster, job, job, cluster.pods.filter(isLive)) : SPARE;

/** Whether a rank that nobody chose leaves the task alone. Of Mezzo's own jobs, it spares only what a budget needs. */
export const isExemptFromDefault = (cluster: Cluster, pod: LivePod, gone?: readonly LivePod[]) =>
  gradeOf(jobOf(cluster, pod)?.isGuest ? cluster : { ...cluster, jobs: [] }, pod, gone) === EXEMPT;

/** Whether the job's tier takes the task only if that exceeds the fair share of its role. */
export function isKeptWithinShare(
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  gone?: readonly LivePod[],
): boolean {
  const owner = jobOf(cluster, pod);
  if (job.tier !== 'production' || !owner?.isGuest || owner.role === job.role) return false;
  const least = owner.isUnnamed ? ESSENTIAL : EXEMPT;
  return owner.tier === 'preemptible' && gradeOf(cluster, pod, gone) >= least;
}

/**
 * For a judge that cannot compute the shares: the job says that a fair share keeps a Pod from it, and
 * one of the victims is of that kind. `isKeptFromTier` checks the share itself.
 */
export const reportsKeptVictim = (cluster: Cluster, job: Job, victims: readonly LivePod[]) =>
  job.status.pending?.summary.includes('is within the fair share of role') === true &&
  victims.some((pod) => isKeptWithinShare(cluster, job, pod, victims));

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
  arePeers(job, jobOf(cluster, pod)) &&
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
  isLive(pod) &&
  arePeers(job, jobOf(cluster, pod)) &&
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
