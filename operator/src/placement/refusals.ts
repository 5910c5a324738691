import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingSlot } from '../../../common/model/job.ts';
import { wasNotBound } from '../tasks/agentOfPod.ts';
import { isOfTemplate, podFailureOf } from '../tasks/rules/podFailure.ts';
import type { TaskView } from '../tasks/taskView.ts';

export interface Refusal {
  /** The reason that the kubelet reported, or `NotBound`. */
  readonly reason: string;
  /**
   * While true, the agent gets no other task of the job. Afterwards the agent is the last choice.
   */
  readonly isFresh: boolean;
}

/**
 * How long a refusal stays fresh. This is longer than the back-off after a first refusal, so that
 * the next attempt uses another agent.
 */
const FRESH_MS = 45_000;
/** A task is not started again after this many consecutive refusals caused by its template. */
const MAX_REFUSALS = 3;

const reasonOf = ({ pod: { status } }: TaskView): string | undefined =>
  podFailureOf(status?.reason, status?.message) === 'refused' ? status?.reason : undefined;

/**
 * Returns the agents that refused any of a job's `tasks`. A refusal is remembered as long as the
 * dead Pod exists.
 */
export function refusalsOf(
  tasks: readonly TaskView[],
  nowMs: number,
): ReadonlyMap<AgentId, Refusal> {
  const refusals = new Map<AgentId, Refusal>();
  for (const task of tasks) {
    if (!task.terminal || refusals.get(task.agent)?.isFresh === true) continue;
    const isNotBound = wasNotBound(task.pod);
    const reason = isNotBound ? 'NotBound' : reasonOf(task);
    if (reason === undefined) continue;
    // kube-scheduler tries for minutes; a kubelet refuses immediately.
    const sinceMs = isNotBound ? (task.terminalAtMs ?? nowMs) : task.createdAtMs;
    refusals.set(task.agent, { reason, isFresh: sinceMs + FRESH_MS > nowMs });
  }
  return refusals;
}

/**
 * Filters out slots whose task was repeatedly refused because of its template. Such slots stay
 * excluded until the template changes.
 */
export function withoutHopeless(
  slots: readonly PendingSlot[],
  tasks: readonly TaskView[],
): readonly PendingSlot[] {
  if (slots.every((slot) => slot.flaps < MAX_REFUSALS)) return slots;
  const hopeless = new Set(
    tasks
      .filter((task) => isOfTemplate(reasonOf(task)))
      .map((task) => `${task.instance}-${task.generation}`),
  );
  return slots.filter(
    ({ flaps, instance, generation }) =>
      flaps < MAX_REFUSALS || !hopeless.has(`${instance}-${generation - 1}`),
  );
}
