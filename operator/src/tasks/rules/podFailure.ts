/**
 * Why a Pod failed as a whole, which it reports instead of an exit code. Every reason but `outgrewDisk` is the agent's
 * fault, not the task's.
 */
export type PodFailure =
  | 'outgrewDisk'
  | 'evicted'
  | 'refused'
  | 'preempted'
  | 'agentShutDown'
  | 'agentRemoved';

interface Rule {
  readonly reason: RegExp;
  readonly message?: RegExp;
  readonly failure: PodFailure;
}

/**
 * By `status.reason` and `status.message`; the first match counts.
 * Source: Kubernetes `pkg/kubelet/eviction/helpers.go` and `pkg/kubelet/lifecycle/predicate.go`, the pod garbage
 * collector.
 */
const RULES: readonly Rule[] = [
  { reason: /^Evicted$/, message: /exceed(s|ed) (its|the) .*limit/, failure: 'outgrewDisk' },
  {
    reason: /^Evicted$/,
    message: /^(Pod was rejected: )?The node had condition/,
    failure: 'refused',
  },
  { reason: /^Evicted$/, failure: 'evicted' },
  { reason: /^Preempting$/, failure: 'preempted' },
  { reason: /^(Terminated|NodeShutdown|Shutdown)$/, failure: 'agentShutDown' },
  { reason: /^(NodeLost|DeletionByPodGC)$/, failure: 'agentRemoved' },
  {
    reason:
      /^(OutOf.*|NodeAffinity|NodePorts|NodeName|TaintToleration|AppArmor|SysctlForbidden|SMTAlignmentError|TopologyAffinityError|InvalidNodeInfo|UnknownReason|UnexpectedAdmissionError|UnexpectedPredicateFailureType|VolumeAttachmentLimitExceeded|PodOSNotSupported|PodOSSelectorNodeLabelDoesNotMatch|PodFeatureUnsupported|PodLevelResourcesNotSupported|SupplementalGroupsPolicyNotSupported|InitContainerRestartPolicyForbidden)$/i,
    failure: 'refused',
  },
  // Newer kubelets have more reasons, which start with this text.
  { reason: /./, message: /^Pod was rejected: /, failure: 'refused' },
];

/** Why a Pod failed, from its own reason; undefined when its containers have it. */
export function podFailureOf(reason = '', message = ''): PodFailure | undefined {
  return RULES.find((one) => one.reason.test(reason) && (one.message?.test(message) ?? true))
    ?.failure;
}

/** True for refusals that the Pod itself causes: every agent of the same kind repeats them. */
export const isOfTemplate = (reason = ''): boolean =>
  /^(SysctlForbidden|AppArmor|PodOS.*|.*NotSupported|.*Unsupported|InitContainerRestartPolicyForbidden)$/.test(
    reason,
  );

/** The reason of a container that had disappeared when its kubelet checked it, so that its end is unknown. */
export const CONTAINER_UNKNOWN = 'ContainerStatusUnknown';
