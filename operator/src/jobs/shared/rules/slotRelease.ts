import { isTerminal } from '../../../../../common/model/taskState.ts';
import {
  type Ended,
  hasInstance,
  isStopping,
  type Slot,
  type SlotPod,
  type SlotsInput,
} from './slots.ts';

/** Time that a successor needs to be created if it has room. */
const SUCCESSOR_MS = 10_000;

/**
 * Returns when a terminated Pod may be deleted and its finalizer removed, or undefined if an event
 * must happen first.
 *
 * Until then, the Pod records how its instance ended and how often it failed. The Pod also
 * keeps its name taken, so that a late create fails.
 * - A Pod that is not being deleted stays until it has a successor or needs none. It also stays for
 *   two minutes (`retentionMs`), so that its logs are available.
 * - A Pod that is being deleted is released immediately, unless a create in flight needs the name
 *   to stay taken. A previous leader's creates are unknown, so after a leader change all names stay
 *   taken until those creates have arrived or timed out.
 * - A Pod that an update has stopped stays until it has a successor, because its annotations tell a
 *   new leader which room to hold.
 * - A Pod with another finalizer would not disappear, so its slot cannot wait for that. It stays
 *   until it has a successor or needs none, so that every leader gives the successor the same name.
 * - A deleted Pod waits briefly for its successor if the instance has kept Pods. Otherwise the
 *   generations would start again at 0, and the kept Pods would have to yield their names.
 * - A Pod of a deleted job stays only while its successor runs.
 * - Sidecars that outlive the program get their grace period.
 * - No other deletion waits longer than `retentionMs`.
 */
export function releaseAtMs(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
  ended: Ended,
): number | undefined {
  if (!isTerminal(pod.state)) return undefined;
  if (input.jobDeleted === true)
    return slot?.pods.some(({ state }) => !isTerminal(state)) ? undefined : input.nowMs;
  if (isUnrecordedEnd(input, pod, ended)) return undefined;
  const isAwaiting = awaitsSuccessor(input, pod, slot, ended);
  if (isAwaiting && pod.hasOtherFinalizer === true) return undefined;
  const keptUntilMs = isAwaiting ? undefined : afterItsEndMs(input, pod);
  const times = [keptUntilMs, deletedUntilMs(input, pod, slot, isAwaiting)].filter(
    (atMs) => atMs !== undefined,
  );
  return times.length === 0 ? undefined : Math.max(Math.min(...times), pod.lingersUntilMs ?? 0);
}

/**
 * True if the instance has ended but its result is not recorded yet. The result must be recorded
 * before the Pod is released, even if the slot is no longer needed.
 */
function isUnrecordedEnd(input: SlotsInput, pod: SlotPod, ended: Ended): boolean {
  const isRecorded = input.restart.kind === 'service' || ended.recorded.has(pod.instance);
  const isDone = ended.finished.has(pod.instance) || ended.failed.has(pod.instance);
  return pod.jobUidHash === input.jobUidHash && !isRecorded && isDone;
}

function awaitsSuccessor(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
  ended: Ended,
): boolean {
  return (
    pod.jobUidHash === input.jobUidHash &&
    !isSuperseded(pod, slot) &&
    !isStopping(input) &&
    hasInstance(input, pod.instance) &&
    !ended.recorded.has(pod.instance)
  );
}

function deletedUntilMs(
  input: SlotsInput,
  pod: SlotPod,
  slot: Slot | undefined,
  isAwaiting: boolean,
): number | undefined {
  if (!pod.deleting) return undefined;
  const isNameWanted = (input.coming ?? []).some(
    ({ instance, generation }) =>
      instance === pod.instance &&
      (generation === pod.generation || (generation > pod.generation && !isSuperseded(pod, slot))),
  );
  if (isNameWanted) return undefined;
  // Otherwise the successor's name would follow from an older Pod that may disappear at any time.
  const hidesOlderPod = slot?.pods.some(
    (other) => other !== pod && other.hasOtherFinalizer === true,
  );
  const isNeeded = pod.notBound === true || countsFailures(input, pod) || hidesOlderPod === true;
  const recordsHold = isAwaiting && pod.isReplaced === true;
  const hasToWait =
    pod.mayStillRun === true || recordsHold || (isNeeded && !isSuperseded(pod, slot));
  const readyMs = hasToWait ? afterItsEndMs(input, pod) : input.nowMs;
  const guardsLogs = isAwaiting && input.keptInstances?.includes(pod.instance) === true;
  const guardedMs = guardsLogs ? (pod.terminalAtMs ?? 0) + SUCCESSOR_MS : 0;
  return Math.max(readyMs, guardedMs, input.previousLeaderWritesUntilMs ?? input.nowMs);
}

/** True if the Pod has a failure count. Its successor continues from that count. */
function countsFailures({ restart }: SlotsInput, { state, failures }: SlotPod): boolean {
  return restart.kind === 'completion' && (state === 'FAILED' || failures > 0);
}

function isSuperseded(pod: SlotPod, slot: Slot | undefined): boolean {
  return (slot?.pods.at(-1)?.generation ?? -1) > pod.generation;
}

function afterItsEndMs(input: SlotsInput, pod: SlotPod): number {
  return (pod.terminalAtMs ?? input.nowMs) + input.retentionMs;
}
