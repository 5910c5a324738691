import { lossCauseInMessage } from '../../../common/explain/storedPhrases.ts';
import type { StoredLossCause } from '../../../common/model/causes/stopCause.ts';
import { since } from '../table.ts';

/** An entry of `status.preempted`. */
export interface Eviction {
  readonly pod: string;
  readonly by: string;
  readonly rule: string;
  readonly cause?: StoredLossCause | undefined;
  readonly at: string;
  readonly message?: string | undefined;
}

/** Returns a line about the newest eviction, with the rule that allowed it, or no line. */
export function describeLastEviction(evictions: readonly Eviction[], now: Date): readonly string[] {
  return evictions
    .toSorted((left, right) => Date.parse(left.at) - Date.parse(right.at))
    .slice(-1)
    .map(({ pod, by, rule, at, message = rule, cause = lossCauseInMessage(message) }) => {
      // The message of a preemption begins with the preemptor, and names a PodSet by its owner.
      const why = cause?.code === 'Preemption' ? message : `for ${by}; ${message}`;
      return `last eviction: ${since(at, now)} ago, Pod ${pod} ${why}`;
    });
}
