import { isTerminal } from '../../../../../common/model/taskState.ts';
import {
  type Ended,
  hasInstance,
  isStopping,
  type Slot,
  type SlotPod,
  type SlotsInput,
} from './slots.ts';

/**
 * When a dead Pod may be deleted with its finalizer; undefined while an event must come first.
 *
 * Until then the Pod keeps what is recorded nowhere else: how its instance ended, the number of failures, and its name,
 * which makes a late create fail.
 * - A Pod without a deletion stays until it has a successor or needs none, and two minutes (`retentionMs`) for its logs.
 * - A Pod that is being deleted goes at once, unless a create in flight needs its name to stay taken. The creates of a
 *   former leader are unknown, so after a change of leader all names stay taken until those have arrived or timed out.
 * - No deletion waits longer than those two minutes.
 */
export function releaseAtMs(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
  ended: Ended,
): number | undefined {
  if (!isTerminal(pod.state)) return undefined;
  if (input.jobDeleted === true) return input.nowMs;
  if (isUnrecordedEnd(input, pod, ended)) return undefined;
  const times = [keptUntilMs(input, pod, slot, ended), deletedUntilMs(input, pod, slot)].filter(
    (atMs) => atMs !== undefined,
  );
  return times.length === 0 ? undefined : Math.min(...times);
}

/** A finished run must be recorded first, even when its slot is no longer needed. */
function isUnrecordedEnd(input: SlotsInput, pod: SlotPod, ended: Ended): boolean {
  const isRecorded = input.restart.kind === 'service' || ended.recorded.has(pod.instance);
  const isDone = ended.finished.has(pod.instance) || ended.failed.has(pod.instance);
  return pod.jobUidHash === input.jobUidHash && !isRecorded && isDone;
}

function keptUntilMs(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
  ended: Ended,
): number | undefined {
  const isNeeded =
    pod.jobUidHash === input.jobUidHash &&
    !isSuperseded(pod, slot) &&
    !isStopping(input) &&
    hasInstance(input, pod.instance) &&
    !ended.recorded.has(pod.instance);
  return isNeeded ? undefined : afterItsEndMs(input, pod);
}

function deletedUntilMs(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
): number | undefined {
  if (!pod.deleting) return undefined;
  const isNameWanted = (input.coming ?? []).some(
    ({ instance, generation }) =>
      instance === pod.instance &&
      (generation === pod.generation || (generation > pod.generation && !isSuperseded(pod, slot))),
  );
  if (isNameWanted) return undefined;
  const isNeeded = pod.notBound === true || countsFailures(input, pod);
  const hasToWait = pod.mayStillRun === true || (isNeeded && !isSuperseded(pod, slot));
  const readyMs = hasToWait ? afterItsEndMs(input, pod) : input.nowMs;
  return Math.max(readyMs, input.strangersUntilMs ?? input.nowMs);
}

/** The next attempt takes the number of failures from this Pod. */
function countsFailures({ restart }: SlotsInput, { state, failures }: SlotPod): boolean {
  return restart.kind === 'completion' && (state === 'FAILED' || failures > 0);
}

function isSuperseded(pod: SlotPod, slot: Slot | undefined): boolean {
  return (slot?.pods.at(-1)?.generation ?? -1) > pod.generation;
}

function afterItsEndMs(input: SlotsInput, pod: SlotPod): number {
  return (pod.terminalAtMs ?? input.nowMs) + input.retentionMs;
}
