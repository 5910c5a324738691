import type { TaskState } from '../../../../../common/model/taskState.ts';

/** A live Pod of one instance. */
export interface NumberedPod {
  readonly instance: number;
  readonly state: TaskState;
  readonly ready: boolean;
  /** Among equally healthy instances, this instance is stopped first. */
  readonly extra?: boolean;
}

/**
 * Decides the instance numbers of a service, in ascending order.
 *
 * Instances keep their numbers, so gaps may remain. Surplus instances are removed in this order:
 * not running, not ready, extra, not in `before`, highest number. New instances take the lowest
 * free numbers.
 *
 * `before` holds the previous numbers. The numbers of live Pods are added, in case that record was
 * lost. `givenUp` holds numbers to replace because their Pods never worked and cannot be removed.
 * The numbers in `needed` are removed last, whatever their health.
 *
 * Record the result before stopping anything, because it is the only record of instances that
 * currently have no Pod.
 */
export function decideInstanceNumbers(input: {
  readonly count: number;
  readonly before: ReadonlySet<number>;
  readonly live: readonly NumberedPod[];
  readonly givenUp?: ReadonlySet<number>;
  readonly needed?: readonly number[];
}): readonly number[] {
  const { before, givenUp = new Set() } = input;
  const isComplete = before.size === input.count && givenUp.size === 0;
  if (isComplete && input.live.every(({ instance }) => before.has(instance)))
    return [...before].toSorted((left, right) => left - right);
  const health = new Map<number, number>();
  for (const pod of input.live)
    health.set(pod.instance, Math.max(rankOf(pod), health.get(pod.instance) ?? 0));
  const staying = input.live.filter((pod) => healthOf(pod) > 0).map((pod) => pod.instance);
  const needed = new Set(input.needed);
  const known = [...new Set([...before, ...staying])]
    .filter((instance) => !givenUp.has(instance))
    .toSorted(
      (left, right) =>
        Number(needed.has(right)) - Number(needed.has(left)) ||
        (health.get(right) ?? 0) - (health.get(left) ?? 0) ||
        Number(before.has(right)) - Number(before.has(left)) ||
        left - right,
    )
    .slice(0, input.count);
  const numbers = new Set(known);
  for (let next = 0; numbers.size < input.count; next++) if (!givenUp.has(next)) numbers.add(next);
  return [...numbers].toSorted((left, right) => left - right);
}

const rankOf = (pod: NumberedPod): number => healthOf(pod) - (pod.extra === true ? 0.5 : 0);

/**
 * Returns a health rank: lowest for instances that are gone or stopping, highest for ready
 * instances.
 */
function healthOf({ state, ready }: NumberedPod): number {
  switch (state) {
    case 'RUNNING':
      return ready ? 4 : 3;
    case 'STARTING':
      return 3;
    case 'ASSIGNED':
      return 2;
    case 'PARTITIONED':
      return 1;
    default:
      return 0;
  }
}
