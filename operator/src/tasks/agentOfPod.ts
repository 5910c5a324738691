import { isBlockingPod } from '../../../common/model/blockingPod.ts';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { AGENT_GATE, ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ownerOf } from './jobOfPod.ts';

/**
 * Returns the agent that a Pod is charged to: the node it is bound to. Before binding, a Mezzo task
 * is charged to the agent that Mezzo chose, and any other Pod to the node that kube-scheduler
 * nominated. Mezzo's tasks have a nominated node too, but Mezzo's choice takes precedence, so each
 * Pod counts once. A waiting Pod of a DaemonSet is charged to its node. Any other waiting guest is
 * charged nowhere, and neither is a blocking Pod, whose hold counts.
 */
export const agentOfPod = (pod: Pod): string | undefined =>
  pod.guest?.isWaiting || isBlockingPod(pod)
    ? pod.awaitedNode
    : pod.spec.nodeName || chosenAgentOf(pod) || pod.status?.nominatedNodeName || pod.awaitedNode;

/**
 * Returns the agent that Mezzo chose. Applies only to Pods that a job owns, because the job stops
 * such Pods if they are not bound in time, and to admitted guests, which may be bound at any time.
 * kube-scheduler may nominate another node for a guest.
 */
function chosenAgentOf(pod: Pod): string | undefined {
  const chosen = pod.metadata.annotations?.[ANNOTATION.agent];
  if (pod.guest !== undefined) return chosen && (pod.status?.nominatedNodeName || chosen);
  return chosen === undefined || ownerOf(pod) === undefined ? undefined : chosen;
}

/** Returns the agent that Mezzo chose for a Pod, or `NO_AGENT`, if it has just been bound to another. */
export function ignoredAgentOf(before: Pod, { spec }: Pod): AgentId | undefined {
  const chosen = before.metadata.annotations?.[ANNOTATION.agent];
  const isBinding = !before.spec.nodeName && Boolean(spec.nodeName);
  return isBinding && chosen && chosen !== spec.nodeName ? agentId(chosen) : undefined;
}

export const hasNode = ({ spec }: Pod): boolean => Boolean(spec.nodeName);

/** True for a task that kube-scheduler has not bound yet. */
export const isUnbound = (pod: Pod): boolean => !hasNode(pod) && chosenAgentOf(pod) !== undefined;

/**
 * Name of the index of tasks that are waiting for kube-scheduler to allocate devices. It is also
 * the only key in that index.
 */
export const WAITS_FOR_DEVICES = 'waitsForDevices';

export const waitsForDevices = (pod: Pod): boolean =>
  (pod.spec.resourceClaims ?? []).length > 0 && isUnbound(pod);

/** True while kube-scheduler must ignore the task. */
export const isGated = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === AGENT_GATE) === true;

/**
 * Returns the name of another controller's scheduling gate on the Pod; undefined if there is none.
 */
export const foreignGateOf = ({ spec }: Pod): string | undefined =>
  spec.schedulingGates?.find(({ name }) => name !== AGENT_GATE && name !== ADMISSION_GATE)?.name;

/**
 * True for a Pod that was deleted before it had a node. Such a Pod is never bound, so no kubelet
 * will report that it ended.
 */
export const neverRuns = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp !== undefined && !hasNode(pod);

/** True for a task that was stopped because kube-scheduler did not bind it in time. */
export const wasNotBound = (pod: Pod): boolean =>
  isUnbound(pod) && pod.metadata.annotations?.[ANNOTATION.notBound] !== undefined;
