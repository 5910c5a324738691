import { killRequestedMs, timeOf } from '../../tasks/podTimes.ts';
import { exitOf } from '../../tasks/program.ts';
import { createdMsOf, type GuestPod, stateOf } from '../rules/members.ts';

interface WaitFacts {
  /** A Pod of the Job that waits, or is being preempted. */
  readonly pod: GuestPod;
  readonly isPreempted: boolean;
  /** All Pods of the Job. */
  readonly pods: readonly GuestPod[];
  /** The duration that the Job's author has set as its deadline. */
  readonly ownMs: number;
  /** When a Pod of the Job was last seen running. That Pod may be gone by now. */
  readonly seenRunningMs: number | undefined;
  readonly nowMs: number;
}

/** A shorter time without a running Pod is only the change from one Pod to the next. */
const MAX_GAP_BETWEEN_PODS_MS = 2_000;

const startMsOf = (pod: GuestPod): number | undefined => timeOf(pod.status?.startTime);

function endMsOf(pod: GuestPod): number {
  const startMs = startMsOf(pod);
  if (startMs === undefined) return 0; // It never ran.
  return killRequestedMs(pod) ?? timeOf(exitOf(pod)?.finishedAt) ?? startMs;
}

/**
 * Mezzo extends a Job's deadline by the time for which the Job waits for Mezzo. Returns when that
 * wait began, or undefined if the present time does not count as waiting.
 * - A gated Pod's wait counts only while no Pod of the Job runs. Otherwise a Job with quota for
 *   five of its ten Pods would never end if those five hang, because the other five keep waiting.
 * - A preempted Pod loses its work, so its whole run counts as waiting, even while other Pods run.
 *   That ends once another Pod has run for the whole deadline: the Job would have failed anyway.
 */
export function decideWaitStart(facts: WaitFacts): number | undefined {
  const { pod, pods, ownMs, seenRunningMs = 0, nowMs } = facts;
  const running = pods.filter((each) => stateOf(each) === 'staying');
  if (facts.isPreempted) {
    const isOverdue = running.some((each) => nowMs - (startMsOf(each) ?? nowMs) >= ownMs);
    return isOverdue ? undefined : (startMsOf(pod) ?? createdMsOf(pod));
  }
  if (running.length > 0) return undefined;
  const lastEndMs = pods.reduce((last, each) => Math.max(last, endMsOf(each)), 0);
  // The clock of a node may be ahead, so an end in the future delays nothing.
  const hasJustEnded = lastEndMs <= nowMs && nowMs - lastEndMs < MAX_GAP_BETWEEN_PODS_MS;
  if (hasJustEnded) return undefined;
  return Math.min(nowMs, Math.max(createdMsOf(pod), lastEndMs, seenRunningMs));
}
