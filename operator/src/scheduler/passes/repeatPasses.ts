import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PreemptionController } from './preemptionController.ts';

const PAUSE_MS = 1_000;

/** Runs preemption passes with a pause between them. Returns a function that stops the loop. */
export function repeatPasses(
  preemption: Pick<PreemptionController, 'consider'>,
  clock: Clock,
  log: Logger,
): () => void {
  let isStopped = false;
  let cancel: CancelTimer = clock.setTimer(PAUSE_MS, () => void pass());
  async function pass(): Promise<void> {
    try {
      await preemption.consider();
    } catch (error) {
      // A conflict is routine: an object changed during the pass, and the next pass reads it again.
      log[isKubeError(error, 'conflict') ? 'debug' : 'warn']('preemption pass failed', { error });
    }
    if (!isStopped) cancel = clock.setTimer(PAUSE_MS, () => void pass());
  }
  return () => {
    isStopped = true;
    cancel();
  };
}
