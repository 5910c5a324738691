import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import {
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  CSI_NODES,
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  DISRUPTION_BUDGETS,
  ENDPOINT_SLICES,
  EVENTS,
  FLOW_SCHEMAS,
  LEASES,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_AUTOSCALERS,
  PODS,
  PRIORITY_CLASSES,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RESOURCE_QUOTAS,
  RESOURCE_SLICES,
  ROLE_BINDINGS,
  SECRETS,
  SERVICES,
  STORAGE_CLASSES,
  VOLUME_ATTACHMENTS,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { withoutNarrowing } from './gatedSpec.ts';
import { equalJson, valueAt } from './json.ts';
import type { FieldReader } from './selectors.ts';

/** How the API server treats one kind. */
export interface KindOptions {
  readonly ref: ResourceRef;
  /**
   * Whether the kind has `/status`. If so, plain writes leave the status unchanged, and writes to
   * `/status` change only the status.
   */
  readonly statusSubresource?: boolean;
  /** Whether a status sent in the create request is stored, as it is for Nodes. */
  readonly keepsStatusOnCreate?: boolean;
  /** Labels, annotations and finalizers may be written through `/status` too (built-in kinds). */
  readonly metadataThroughStatus?: boolean;
  readonly countsGenerations?: boolean;
  /** Deletion goes through a grace period and the kubelet (Pods). */
  readonly graceful?: boolean;
  readonly fieldSelectors?: { readonly [path: string]: FieldReader };
  /** Sets the fields that the server fills in on creation. */
  readonly onCreate?: (object: KubeObject) => KubeObject;
  /** Fills in defaults, on every write. */
  readonly withDefaults?: (object: KubeObject) => KubeObject;
  /**
   * Returns a validation error for an object's new state, or undefined. An error is reported as
   * `invalid`.
   */
  readonly validate?: (object: KubeObject, old: KubeObject | undefined) => string | undefined;
  /** The spec and status fields that `/scale` maps to. */
  readonly scale?: { readonly specField: string; readonly statusField: string };
}

const field =
  (...path: string[]): FieldReader =>
  (object) => {
    const value = valueAt(object, path);
    return typeof value === 'string' ? value : '';
  };

function newPod(object: KubeObject): KubeObject {
  const pod = object as Pod;
  const spec = {
    ...pod.spec,
    restartPolicy: pod.spec.restartPolicy ?? 'Always',
    terminationGracePeriodSeconds: pod.spec.terminationGracePeriodSeconds ?? 30,
  };
  const gated = {
    type: 'PodScheduled',
    status: 'False',
    reason: 'SchedulingGated',
    message: 'Scheduling is blocked due to non-empty scheduling gates',
    lastTransitionTime: pod.metadata.creationTimestamp,
  };
  const isGated = (spec.schedulingGates ?? []).length > 0;
  return {
    ...pod,
    spec,
    status: { phase: 'Pending', ...(isGated && { conditions: [gated] }) },
  } as Pod;
}

/**
 * Validates a Pod update. In the spec, an update may only change images, shorten the deadline,
 * add tolerations and narrow the node affinity of a gated Pod.
 */
function checkPod(object: KubeObject, old: KubeObject | undefined): string | undefined {
  const { spec } = object as Pod;
  if ((spec?.containers ?? []).length === 0) return 'spec.containers: Required value';
  const gates = spec.schedulingGates ?? [];
  if (old === undefined)
    return gates.length > 0 && spec.nodeName
      ? 'spec.nodeName: Forbidden: cannot be set until all schedulingGates have been cleared'
      : undefined;
  const before = (old as Pod).spec;
  const nominated = (object as Pod).status?.nominatedNodeName;
  if (before.nodeName && nominated && nominated !== (old as Pod).status?.nominatedNodeName)
    return 'status.nominatedNodeName: Forbidden: may not be set on pods that are already bound to a node';
  const known = new Set(before.schedulingGates?.map(({ name }) => name));
  if (gates.some(({ name }) => !known.has(name)))
    return 'spec.schedulingGates: Forbidden: only deletion is allowed';
  if (spec === before || equalJson(frozenPart(withoutNarrowing(spec, before)), frozenPart(before)))
    return undefined;
  return 'spec: Forbidden: pod updates may not change fields other than image, activeDeadlineSeconds, tolerations';
}

function frozenPart(spec: Pod['spec']): unknown {
  const withoutImages = (containers: Pod['spec']['containers'] | undefined): unknown =>
    containers?.map((container) => ({ ...container, image: '' }));
  return {
    ...spec,
    containers: withoutImages(spec.containers),
    initContainers: withoutImages(spec.initContainers),
    activeDeadlineSeconds: undefined,
    tolerations: undefined,
    schedulingGates: undefined,
  };
}

const plain = (ref: ResourceRef): KindOptions => ({ ref });

/** The built-in kinds that the operator uses. */
export const BUILT_IN_KINDS: readonly KindOptions[] = [
  {
    ref: PODS,
    statusSubresource: true,
    metadataThroughStatus: true,
    countsGenerations: true,
    graceful: true,
    fieldSelectors: {
      'spec.nodeName': field('spec', 'nodeName'),
      'status.phase': field('status', 'phase'),
    },
    onCreate: newPod,
    validate: checkPod,
  },
  {
    ref: NODES,
    statusSubresource: true,
    keepsStatusOnCreate: true,
    metadataThroughStatus: true,
  },
  plain(LEASES),
  plain(FLOW_SCHEMAS),
  plain(CONFIG_MAPS),
  plain(PERSISTENT_VOLUMES),
  plain(PERSISTENT_VOLUME_CLAIMS),
  plain(STORAGE_CLASSES),
  plain(PRIORITY_CLASSES),
  plain(CSI_NODES),
  plain(RESOURCE_QUOTAS),
  plain(VOLUME_ATTACHMENTS),
  plain(DEVICE_CLASSES),
  plain(DEVICE_TAINT_RULES),
  plain(RESOURCE_SLICES),
  plain(RESOURCE_CLAIM_TEMPLATES),
  plain(RESOURCE_CLAIMS),
  plain(SECRETS),
  plain(ROLE_BINDINGS),
  plain(NAMESPACES),
  plain(SERVICES),
  plain(POD_AUTOSCALERS),
  {
    ...plain(EVENTS),
    fieldSelectors: {
      reason: field('reason'),
      'regarding.kind': field('regarding', 'kind'),
      reportingController: field('reportingController'),
    },
  },
  plain(ENDPOINT_SLICES),
  plain(CONTROLLER_REVISIONS),
  {
    ref: DISRUPTION_BUDGETS,
    statusSubresource: true,
    metadataThroughStatus: true,
    countsGenerations: true,
  },
];

/** A custom resource with a status subresource, as every Mezzo kind has. */
export function customKind(
  ref: ResourceRef,
  options: Pick<KindOptions, 'withDefaults' | 'validate' | 'fieldSelectors' | 'scale'> = {},
): KindOptions {
  return { ref, statusSubresource: true, countsGenerations: true, ...options };
}
