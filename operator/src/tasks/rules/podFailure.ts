/**
 * The cause of a Pod-level failure. A Pod that fails this way reports a reason instead of an exit
 * code. Every cause except `outOfDisk` is attributed to the agent, not the task.
 */
export type PodFailure =
  | 'outOfDisk'
  | 'evicted'
  | 'refused'
  | 'preemptedByAgent'
  | 'agentShutDown'
  | 'agentRemoved';

interface Rule {
  readonly reason: RegExp;
  readonly message?: RegExp;
  readonly failure: PodFailure;
}

/**
 * Rules that classify a failure by `status.reason` and `status.message`. The first match applies.
 * Source: Kubernetes `pkg/kubelet/eviction/helpers.go` and `pkg/kubelet/lifecycle/predicate.go`,
 * the pod garbage collector.
 */
const RULES: readonly Rule[] = [
  { reason: /^Evicted$/, message: /exceed(s|ed) (its|the) .*limit/, failure: 'outOfDisk' },
  {
    reason: /^Evicted$/,
    message: /^(Pod was rejected: )?The node had condition/,
    failure: 'refused',
  },
  { reason: /^Evicted$/, failure: 'evicted' },
  { reason: /^Preempting$/, failure: 'preemptedByAgent' },
  { reason: /^(Terminated|NodeShutdown|Shutdown)$/, failure: 'agentShutDown' },
  { reason: /^(NodeLost|DeletionByPodGC)$/, failure: 'agentRemoved' },
  {
    reason:
      /^(OutOf.*|NodeAffinity|NodePorts|NodeName|TaintToleration|AppArmor|SysctlForbidden|SMTAlignmentError|TopologyAffinityError|InvalidNodeInfo|UnknownReason|UnexpectedAdmissionError|UnexpectedPredicateFailureType|VolumeAttachmentLimitExceeded|PodOSNotSupported|PodOSSelectorNodeLabelDoesNotMatch|PodFeatureUnsupported|PodLevelResourcesNotSupported|SupplementalGroupsPolicyNotSupported|InitContainerRestartPolicyForbidden)$/i,
    failure: 'refused',
  },
  // Newer kubelets have more rejection reasons, whose messages start with this text.
  { reason: /./, message: /^Pod was rejected: /, failure: 'refused' },
];

/**
 * Classifies a failure by the Pod's own reason. Returns undefined if the cause must be taken from
 * its containers.
 */
export function podFailureOf(reason = '', message = ''): PodFailure | undefined {
  return RULES.find((rule) => rule.reason.test(reason) && (rule.message?.test(message) ?? true))
    ?.failure;
}

/**
 * True for rejections caused by the Pod's own spec. Every similar agent would reject such a Pod
 * too.
 */
export const isOfTemplate = (reason = ''): boolean =>
  /^(SysctlForbidden|AppArmor|PodOS.*|.*NotSupported|.*Unsupported|InitContainerRestartPolicyForbidden)$/.test(
    reason,
  );

/**
 * The reason reported for a container that disappeared before the kubelet could observe how it
 * ended.
 */
export const CONTAINER_UNKNOWN = 'ContainerStatusUnknown';
