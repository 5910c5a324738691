import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Source } from '../../runtime/controller.ts';

/** Asks for a pass now: one that searches for a role, or one that only checks the holds. */
export type Wake =
  | { readonly kind: 'search'; readonly role: string }
  | { readonly kind: 'checkHolds' };

export interface PassRunner {
  /**
   * Runs one pass, for `roles` or for all. With an empty set, it only checks the holds. The next pass
   * may begin at `onDecided`, while the plans of this one are being stored.
   */
  consider(roles?: ReadonlySet<string>, onDecided?: () => void): Promise<void>;
  readonly wakes: Source<Wake>;
}

/** The time between two passes for all roles. */
const PAUSE_MS = 1_000;
/** After a woken pass, the next woken one waits for this many times the length of the first. */
const REST_FACTOR = 4;

/**
 * Runs one pass at a time, and returns a function that stops the loop. A pass for all roles follows
 * the last one after a pause, because time alone changes what is possible. In between, a `Wake`
 * starts a *woken* pass at once. Guarantees: woken passes take at most a fifth of the time.
 */
export function repeatPasses(preemption: PassRunner, clock: Clock, log: Logger): () => void {
  /** The roles of the wakes since the last pass began. Unset if there was no wake. */
  let wokenRoles: Set<string> | undefined;
  let pauseEndMs = clock.monotonicMs() + PAUSE_MS;
  let restEndMs = 0;
  let isStopped = false;
  /** Cancels the timer of the next pass. Unset while a pass decides. */
  let cancel: CancelTimer | undefined;
  const schedule = (): void => {
    const atMs = wokenRoles ? Math.min(pauseEndMs, restEndMs) : pauseEndMs;
    cancel?.();
    const start = () => pass({ isWoken: atMs < pauseEndMs && clock.monotonicMs() < pauseEndMs });
    if (!isStopped) cancel = clock.setTimer(Math.max(0, atMs - clock.monotonicMs()), start);
  };
  function pass({ isWoken }: { readonly isWoken: boolean }): void {
    const startMs = clock.monotonicMs();
    const roles = isWoken ? wokenRoles : undefined;
    wokenRoles = undefined;
    cancel = undefined;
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
  const unsubscribe = preemption.wakes.subscribe((wake) => {
    const isFirstWake = wokenRoles === undefined;
    wokenRoles ??= new Set();
    if (wake.kind === 'search') wokenRoles.add(wake.role);
    // A pass that is deciding schedules the next one itself.
    if (isFirstWake && cancel) schedule();
  });
  schedule();
  return () => {
    isStopped = true;
    unsubscribe();
    cancel?.();
  };
}
