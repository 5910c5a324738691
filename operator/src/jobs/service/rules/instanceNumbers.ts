import type { TaskState } from '../../../../../common/model/taskState.ts';

/** A live Pod of one instance. */
export interface NumberedPod {
  readonly instance: number;
  readonly state: TaskState;
  readonly ready: boolean;
  /** Of those that work as well it leaves first. */
  readonly extra?: boolean;
}

/** 0 … count − 1. */
export const firstNumbers = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, instance) => instance);

/**
 * Decides the numbers of a service's instances; ascending.
 *
 * Instances keep their numbers. Surplus instances are removed in this order: those that do not run, those that are not
 * ready, extra ones, the highest numbers. So gaps may remain. New instances take the lowest free numbers. `before`: the previous
 * numbers. Record the result before anything is stopped, since nothing else shows an instance that has no Pod at the
 * moment. Numbers of live Pods are added, in case the record was lost. `givenUp`: numbers that others take the place of, since
 * their Pods never worked and will not go.
 */
export function decideInstanceNumbers(input: {
  readonly count: number;
  readonly before: ReadonlySet<number>;
  readonly live: readonly NumberedPod[];
  readonly givenUp?: ReadonlySet<number>;
}): readonly number[] {
  const { givenUp = new Set() } = input;
  const health = new Map<number, number>();
  for (const pod of input.live)
    health.set(pod.instance, Math.max(rankOf(pod), health.get(pod.instance) ?? 0));
  const staying = input.live.filter((pod) => healthOf(pod) > 0).map((pod) => pod.instance);
  const known = [...new Set([...input.before, ...staying])]
    .filter((instance) => !givenUp.has(instance))
    .toSorted((left, right) => (health.get(right) ?? 0) - (health.get(left) ?? 0) || left - right)
    .slice(0, input.count);
  const numbers = new Set(known);
  for (let next = 0; numbers.size < input.count; next++) if (!givenUp.has(next)) numbers.add(next);
  return [...numbers].toSorted((left, right) => left - right);
}

const rankOf = (pod: NumberedPod): number => healthOf(pod) - (pod.extra === true ? 0.5 : 0);

/** Orders instances: first those that are gone or being stopped, last those that work. */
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
