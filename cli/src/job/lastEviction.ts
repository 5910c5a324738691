import { since } from '../table.ts';

/** An entry of `status.preempted`. */
export interface Eviction {
  readonly pod: string;
  readonly by: string;
  readonly rule: string;
  readonly at: string;
  readonly message?: string | undefined;
}

/** Returns a line about the newest eviction, with the rule that allowed it, or no line. */
export function describeLastEviction(evictions: readonly Eviction[], now: Date): readonly string[] {
  return evictions
    .toSorted((left, right) => Date.parse(left.at) - Date.parse(right.at))
    .slice(-1)
    .map(({ pod, by, rule, at, message = rule }) => {
      // The message of a preemption begins with the preemptor, and names a PodSet by its owner.
      const cause = message.startsWith('for ') ? message : `for ${by}; ${message}`;
      return `last eviction: ${since(at, now)} ago, Pod ${pod} ${cause}`;
    });
}
