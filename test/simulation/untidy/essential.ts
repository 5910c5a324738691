import { type Cluster, type Job, type Labels, type LivePod, matches } from './cluster.ts';

// The judges' own reading of "essential". Source: docs/reference/scheduling-rules.md.

/** How much an owner needs a task. A margin lets a service be drained or rolled out. */
export const [SPARE, MARGIN, ESSENTIAL] = [0, 1, 2];

const isLive = ({ state }: LivePod): boolean => state === 'starting' || state === 'running';

/** Returns the need for one task beside `others`, by its service and by its budgets. */
function needBeside(
  { budgets }: Cluster,
  job: Job | undefined,
  labels: Labels,
  others: readonly LivePod[],
): number {
  const own = others.filter(({ task }) => task?.job === job?.name).length;
  const { minimum = 0, withMargin = 0 } = job?.needs ?? {};
  const ofBudgets = budgets.map(({ desired = 0, labels: selector }) => {
    const count = others.filter((pod) => matches(selector, pod.labels)).length;
    return desired > 0 && matches(selector, labels)
      ? Number(count < desired) + Number(count <= desired)
      : SPARE;
  });
  return Math.max(Number(own < minimum) + Number(own < withMargin), ...ofBudgets);
}

/** Returns the need for a task that has a node, once the tasks `gone` have left. */
export function needOf(cluster: Cluster, pod: LivePod, gone: readonly LivePod[] = []): number {
  if (pod.isIrreplaceable) return ESSENTIAL;
  const others = cluster.pods.filter(
    (other) =>
      other !== pod &&
      !gone.includes(other) &&
      (pod.state === 'running' ? other.state === 'running' : isLive(other)),
  );
  return needBeside(
    cluster,
    cluster.jobs.find(({ name }) => name === pod.task?.job),
    pod.labels,
    others,
  );
}

/** Returns the need for the job's next task. */
export const needOfNext = (cluster: Cluster, job: Job): number =>
  job.needs ? needBeside(cluster, job, job.labels, cluster.pods.filter(isLive)) : SPARE;

/** Whether only their needs decide between the tasks of two jobs. */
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
  arePeers(
    job,
    cluster.jobs.find(({ name }) => name === pod.task?.job),
  ) &&
  needOfNext(cluster, job) > SPARE &&
  needOf(cluster, pod, victims) === SPARE;

/** Says why a fair share may not take this task together with `victims`, if it may not. */
export function keptFromShares(
  cluster: Cluster,
  pod: LivePod,
  victims: readonly LivePod[] = [],
): string | undefined {
  if (pod.isUnnamed && needOf(cluster, pod, victims) > SPARE) return 'an essential guest';
  const byBudgets = needOf({ ...cluster, jobs: [] }, { ...pod, isIrreplaceable: false }, [
    pod,
    ...victims,
  ]);
  return byBudgets > SPARE ? "a budget's last disruption" : undefined;
}
