import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PreemptionController } from './preemptionController.ts';

const PAUSE_MS = 1_000;
/** A woken pass is followed by a rest of this many times its length. */
const REST_FACTOR = 4;

/**
 * Runs one pass at a time, and returns a function that stops the loop. A pass for all roles follows
 * the last one after a pause, because time alone changes what is possible. In between, a wake starts
 * a pass for its role at once. Guarantees: woken passes take at most a fifth of the time.
 */
export function repeatPasses(
  preemption: Pick<PreemptionController, 'consider' | 'wakes'>,
  clock: Clock,
  log: Logger,
): () => void {
  let woken = new Set<string>();
  let [pauseEndMs, restEndMs] = [clock.monotonicMs() + PAUSE_MS, 0];
  let isStopped = false;
  /** Unset while a pass decides. */
  let cancel: CancelTimer | undefined;
  const schedule = (): void => {
    const atMs = woken.size > 0 ? Math.min(pauseEndMs, restEndMs) : pauseEndMs;
    cancel?.();
    const start = () => pass(atMs < pauseEndMs && clock.monotonicMs() < pauseEndMs);
    if (!isStopped) cancel = clock.setTimer(Math.max(0, atMs - clock.monotonicMs()), start);
  };
  function pass(isWoken: boolean): void {
    const [startMs, roles] = [clock.monotonicMs(), isWoken ? woken : undefined];
    [woken, cancel] = [new Set(), undefined];
    const onDecided = (): void => {
      const nowMs = clock.monotonicMs();
      if (isWoken) restEndMs = nowMs + REST_FACTOR * (nowMs - startMs);
      else pauseEndMs = nowMs + PAUSE_MS;
      schedule();
    };
    preemption.consider(roles, onDecided).catch((error: unknown) => {
      // A conflict is routine: an object changed during the pass, and the next pass reads it again.
      log[isKubeError(error, 'conflict') ? 'debug' : 'warn']('preemption pass failed', { error });
    });
  }
  const unsubscribe = preemption.wakes.subscribe((role) => {
    if (!woken.has(role) && woken.add(role).size === 1 && cancel) schedule();
  });
  schedule();
  return () => {
    isStopped = true;
    unsubscribe();
    cancel?.();
  };
}
