/** What the bounds need to know about a kept Pod. */
export interface KeptPod {
  readonly name: string;
  readonly namespace: string;
  /** Identifies the Pod's job or framework. */
  readonly owner: string;
  readonly isOfRun: boolean;
  readonly hasFailed: boolean;
  readonly endedAtMs: number;
}

const MAX_PER_RUN = 100;
/** Applies to frameworks too. */
const MAX_PER_SERVICE = 5;

const bestFirst = (left: KeptPod, right: KeptPod): number =>
  Number(right.hasFailed) - Number(left.hasFailed) ||
  right.endedAtMs - left.endedAtMs ||
  (left.name < right.name ? 1 : -1);

/** Numbers the Pods of each group from 0, and keeps their order. */
function ranked<T>(pods: readonly T[], groupOf: (pod: T) => string) {
  const counts = new Map<string, number>();
  return pods.map((pod) => {
    const rank = counts.get(groupOf(pod)) ?? 0;
    counts.set(groupOf(pod), rank + 1);
    return { pod, rank };
  });
}

/**
 * Chooses the kept Pods to delete.
 * 1. Each job or framework keeps Pods up to its bound: failed before succeeded, then the newest.
 * 2. Above `maxPods`, the namespace with the most Pods loses one. That is a succeeded Pod if it has
 *    any, from the job that has the most, and the oldest.
 *
 * Guarantees: a Pod that is surplus among those of its job is surplus among all, so a job can be
 * decided alone.
 */
export function decideSurplus<T extends KeptPod>(
  pods: readonly T[],
  maxPods: number,
): readonly T[] {
  const withinJobs = ranked(pods.toSorted(bestFirst), ({ owner }) => owner)
    .filter(({ pod, rank }) => rank < (pod.isOfRun ? MAX_PER_RUN : MAX_PER_SERVICE))
    .toSorted(
      (left, right) =>
        Number(right.pod.hasFailed) - Number(left.pod.hasFailed) || left.rank - right.rank,
    )
    .map(({ pod }) => pod);
  const inTurns = ranked(withinJobs, ({ namespace }) => namespace)
    .toSorted((left, right) => left.rank - right.rank)
    .map(({ pod }) => pod);
  const staying = new Set(inTurns.slice(0, maxPods));
  return pods.filter((pod) => !staying.has(pod));
}
