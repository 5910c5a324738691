import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';

/**
 * Time to wait for an acknowledgement before an update is sent again. Source: Mesos
 * `src/slave/constants.hpp`.
 */
const RESEND: BackOff = { firstMs: 10_000, longestMs: 600_000 };

/** An update that waits for its acknowledgement. */
export interface PendingUpdate {
  attempts: number;
  /** Cancels the next resend; undefined when none is scheduled. */
  cancel: CancelTimer | undefined;
}

/**
 * Sends an update now and resends it until `stopResending` is called. `deliver` returns false when
 * the framework is not connected.
 */
export function resendUntilAcknowledged(
  clock: Clock,
  owed: PendingUpdate,
  deliver: () => boolean,
): void {
  stopResending(owed);
  if (!deliver()) return;
  owed.attempts += 1;
  const delayMs = backOffMs(RESEND, owed.attempts);
  owed.cancel = clock.setTimer(delayMs, () => resendUntilAcknowledged(clock, owed, deliver));
}

export function stopResending(owed: PendingUpdate | undefined): void {
  owed?.cancel?.();
  if (owed !== undefined) owed.cancel = undefined;
}
