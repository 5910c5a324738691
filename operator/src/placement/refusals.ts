import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingSlot } from '../../../common/model/job.ts';
import { wasNotBound } from '../tasks/agentOfPod.ts';
import { isOfTemplate, podFailureOf } from '../tasks/rules/podFailure.ts';
import type { TaskView } from '../tasks/taskView.ts';

/**
 * A task's failure to start on an agent: the kubelet rejected the Pod, or the Pod was never bound
 * to the node. It is unrelated to the PodSet that is also called a refusal.
 */
export interface Refusal {
  /** The reason that the kubelet reported, or `NotBound`. */
  readonly reason: string;
  /** If true, no task of the job may use the agent. Later it may, if no other agent fits. */
  readonly isFresh: boolean;
}

/**
 * How long a refusal excludes the agent (`isFresh`). This is longer than the delay before a task's
 * first retry, so that the retry uses another agent.
 */
export const FRESH_MS = 45_000;
/** The number of consecutive failures (`flaps`) after which `withoutHopeless` may drop a slot. */
const MAX_REFUSALS = 3;

const reasonOf = ({ pod: { status } }: TaskView): string | undefined =>
  podFailureOf(status?.reason, status?.message) === 'refused' ? status?.reason : undefined;

/** Returns the agents that refused any of a job's `tasks`. A refusal lasts as long as the dead Pod. */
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
    // A kubelet rejects a Pod at once, so such a refusal counts from the Pod's creation. Mezzo waits
    // for minutes before it gives up on an unbound Pod, so that refusal counts from the Pod's end.
    const sinceMs = isNotBound ? (task.terminalAtMs ?? nowMs) : task.createdAtMs;
    refusals.set(task.agent, { reason, isFresh: sinceMs + FRESH_MS > nowMs });
  }
  return refusals;
}

/**
 * Returns `slots` without the hopeless ones. A slot is hopeless if it has failed `MAX_REFUSALS`
 * times in a row, and the kubelet refused its last task because of the job's template. Such a slot
 * gets no new task until the template changes.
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
  // A slot has the generation of its next task, so the refused task had the one before.
  return slots.filter(
    ({ flaps, instance, generation }) =>
      flaps < MAX_REFUSALS || !hopeless.has(`${instance}-${generation - 1}`),
  );
}
