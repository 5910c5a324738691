import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { foreignGateOf, isGated, isUnbound } from './agentOfPod.ts';
import { timeOf } from './podTimes.ts';

/** The next step for a task that kube-scheduler binds. */
export type BindingStep =
  /** Nothing to do: the task has a node, or is being deleted. */
  | { readonly kind: 'none' }
  /** Nominate the chosen agent, and let kube-scheduler begin. */
  | { readonly kind: 'handOver' }
  /** kube-scheduler is binding the task. */
  | { readonly kind: 'wait'; readonly untilMs: number }
  /**
   * Stop the task to free its capacity. If `isAgentsFault` is set, its replacement should use
   * another agent.
   */
  | { readonly kind: 'giveUp'; readonly why: string; readonly isAgentsFault: boolean };

/**
 * Binding timeout. It exceeds the 600 s that kube-scheduler waits for a volume to be provisioned.
 */
export const BIND_LIMIT_MS = 11 * 60_000;
/**
 * Polling interval. Polling is needed because no event reports that a claim or an agent is gone.
 */
const CHECK_MS = 30_000;

/**
 * Decides the next step from the Pod alone, so that a new leader continues where the previous
 * leader stopped. `fault` is the reason why the Pod can no longer be bound, if any.
 */
export function decideBinding(pod: Pod, fault: string | undefined, nowMs: number): BindingStep {
  if (!isUnbound(pod) || pod.metadata.deletionTimestamp !== undefined) return { kind: 'none' };
  if (fault !== undefined) return { kind: 'giveUp', why: fault, isAgentsFault: false };
  const limitMs = (timeOf(pod.metadata.creationTimestamp) ?? nowMs) + BIND_LIMIT_MS;
  if (nowMs >= limitMs) {
    const gate = foreignGateOf(pod);
    const what =
      gate === undefined
        ? 'kube-scheduler did not bind it'
        : `its scheduling gate ${gate} was not removed`;
    const why = `${what} within ${BIND_LIMIT_MS / 60_000} minutes`;
    return { kind: 'giveUp', why, isAgentsFault: gate === undefined };
  }
  return isGated(pod)
    ? { kind: 'handOver' }
    : { kind: 'wait', untilMs: Math.min(limitMs, nowMs + CHECK_MS) };
}
