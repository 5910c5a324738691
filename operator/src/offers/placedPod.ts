import type { AgentId } from '../../../common/model/ids.ts';
import type { PriorityClasses, Tier } from '../../../common/model/job.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { isEmpty, type Resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { isGated } from '../tasks/agentOfPod.ts';
import type { LaunchRequest } from './types.ts';

/**
 * Returns the Pod to create for a launch. The Pod has `nodeName` set; if kube-scheduler binds it
 * later, an annotation names the chosen agent instead. The Pod gets its tier's priority class
 * unless it specifies its own. Annotations record the resources that come from reservations and
 * volumes. The spec of a guest stays as it is.
 */
export function placedPod(
  launch: LaunchRequest,
  agent: AgentId,
  reserved: Resources,
  priorityClasses: PriorityClasses = {},
): Pod {
  const { volumes = [], pod } = launch;
  const isBoundLater = isGated(pod) || pod.guest !== undefined;
  const annotations = {
    ...pod.metadata.annotations,
    ...(isEmpty(reserved)
      ? {}
      : { [ANNOTATION.reserved]: JSON.stringify(formatResources(reserved)) }),
    ...(volumes.length === 0 ? {} : { [ANNOTATION.volumes]: JSON.stringify(volumes) }),
    ...(isBoundLater ? { [ANNOTATION.agent]: agent } : {}),
  };
  const metadata = { ...pod.metadata, annotations };
  if (pod.guest !== undefined) return { ...pod, metadata };
  const spec = isBoundLater ? specToBind(launch, agent) : { ...pod.spec, nodeName: agent };
  return withPriorityClass({ ...pod, metadata, spec }, priorityClasses);
}

/** Gives the Pod its tier's priority class, unless it specifies its own. */
export function withPriorityClass(pod: Pod, priorityClasses: PriorityClasses = {}): Pod {
  const priorityClassName = priorityClasses[pod.metadata.labels?.[LABEL.tier] as Tier];
  return priorityClassName === undefined
    ? pod
    : { ...pod, spec: { priorityClassName, ...pod.spec } };
}

/**
 * Pins the Pod to the agent if the choice depends on rules that kube-scheduler does not know.
 * Otherwise kube-scheduler may choose another agent.
 */
function specToBind({ pod: { spec }, isOnlyHere }: LaunchRequest, agent: AgentId): Pod['spec'] {
  if (isOnlyHere !== true) return spec;
  const { nodeAffinity } = spec.affinity ?? {};
  const required = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const here = { key: 'metadata.name', operator: 'In' as const, values: [agent] };
  // Terms are ORed, so each term must be restricted to the agent.
  const nodeSelectorTerms = (required?.nodeSelectorTerms ?? [{}]).map((term) => ({
    ...term,
    matchFields: [...(term.matchFields ?? []), here],
  }));
  const only = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { ...spec, affinity: { ...spec.affinity, nodeAffinity: { ...nodeAffinity, ...only } } };
}
