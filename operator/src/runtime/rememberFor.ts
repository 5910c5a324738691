import type { Clock } from '../../../common/ports/clock.ts';

/**
 * Caches a computed value for `ms`. Intended for values that are only displayed, where staleness
 * does not matter.
 */
export function rememberFor<Value>(clock: Clock, ms: number, compute: () => Value): () => Value {
  let known: { readonly value: Value; readonly untilMs: number } | undefined;
  return () => {
    const nowMs = clock.monotonicMs();
    if (known === undefined || nowMs >= known.untilMs) {
      known = { value: compute(), untilMs: nowMs + ms };
    }
    return known.value;
  };
}
