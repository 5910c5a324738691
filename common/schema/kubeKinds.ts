import type { ResourceRef } from '../ports/kubeApi.ts';

const core = (plural: string, kind: string, namespaced: boolean): ResourceRef => ({
  group: '',
  version: 'v1',
  plural,
  kind,
  namespaced,
});

const grouped = (
  group: string,
  plural: string,
  kind: string,
  namespaced: boolean,
): ResourceRef => ({ group, version: 'v1', plural, kind, namespaced });

/** Built-in kinds the operator reads or writes. */
export const PODS = core('pods', 'Pod', true);
export const NODES = core('nodes', 'Node', false);
export const NAMESPACES = core('namespaces', 'Namespace', false);
export const PERSISTENT_VOLUMES = core('persistentvolumes', 'PersistentVolume', false);
export const PERSISTENT_VOLUME_CLAIMS = core(
  'persistentvolumeclaims',
  'PersistentVolumeClaim',
  true,
);
export const STORAGE_CLASSES = grouped('storage.k8s.io', 'storageclasses', 'StorageClass', false);
export const PRIORITY_CLASSES = grouped(
  'scheduling.k8s.io',
  'priorityclasses',
  'PriorityClass',
  false,
);
export const CSI_NODES = grouped('storage.k8s.io', 'csinodes', 'CSINode', false);
export const VOLUME_ATTACHMENTS = grouped(
  'storage.k8s.io',
  'volumeattachments',
  'VolumeAttachment',
  false,
);
export const RESOURCE_CLAIMS = grouped('resource.k8s.io', 'resourceclaims', 'ResourceClaim', true);
export const RESOURCE_CLAIM_TEMPLATES = grouped(
  'resource.k8s.io',
  'resourceclaimtemplates',
  'ResourceClaimTemplate',
  true,
);
export const DEVICE_CLASSES = grouped('resource.k8s.io', 'deviceclasses', 'DeviceClass', false);
export const RESOURCE_SLICES = grouped('resource.k8s.io', 'resourceslices', 'ResourceSlice', false);
export const DEVICE_TAINT_RULES = grouped(
  'resource.k8s.io',
  'devicetaintrules',
  'DeviceTaintRule',
  false,
);
export const SERVICES = core('services', 'Service', true);
export const RESOURCE_QUOTAS = core('resourcequotas', 'ResourceQuota', true);
export const SECRETS = core('secrets', 'Secret', true);
export const CONFIG_MAPS = core('configmaps', 'ConfigMap', true);
export const ROLE_BINDINGS = grouped(
  'rbac.authorization.k8s.io',
  'rolebindings',
  'RoleBinding',
  true,
);
export const LEASES = grouped('coordination.k8s.io', 'leases', 'Lease', true);
export const FLOW_SCHEMAS = grouped(
  'flowcontrol.apiserver.k8s.io',
  'flowschemas',
  'FlowSchema',
  false,
);
export const EVENTS = grouped('events.k8s.io', 'events', 'Event', true);
export const ENDPOINT_SLICES = grouped('discovery.k8s.io', 'endpointslices', 'EndpointSlice', true);
export const DISRUPTION_BUDGETS = grouped(
  'policy',
  'poddisruptionbudgets',
  'PodDisruptionBudget',
  true,
);
export const POD_AUTOSCALERS: ResourceRef = {
  ...grouped('autoscaling', 'horizontalpodautoscalers', 'HorizontalPodAutoscaler', true),
  version: 'v2',
};
export const BATCH_JOBS = grouped('batch', 'jobs', 'Job', true);
export const DEPLOYMENTS = grouped('apps', 'deployments', 'Deployment', true);
export const REPLICA_SETS = grouped('apps', 'replicasets', 'ReplicaSet', true);
export const STATEFUL_SETS = grouped('apps', 'statefulsets', 'StatefulSet', true);
export const CONTROLLER_REVISIONS = grouped(
  'apps',
  'controllerrevisions',
  'ControllerRevision',
  true,
);

/**
 * Reviews can only be created: the reply has the verdict in its `status`, and nothing is stored.
 */
export const TOKEN_REVIEWS = grouped('authentication.k8s.io', 'tokenreviews', 'TokenReview', false);
export const SUBJECT_ACCESS_REVIEWS = grouped(
  'authorization.k8s.io',
  'subjectaccessreviews',
  'SubjectAccessReview',
  false,
);
