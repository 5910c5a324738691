/**
 * What the objects of a manifest that are no workloads mean for `what-if`:
 *
 * - `counted`: the answer is given as if the object were applied.
 * - `ofNamespace`: it may change the outcome in its namespace, but is not taken into account.
 * - `ofCluster`: the same, for all namespaces.
 */
type Effect = 'counted' | 'ofNamespace' | 'ofCluster';

/** By `GROUP/KIND`. Other kinds, such as Services and Secrets, do not decide which Pods start. */
const EFFECTS: ReadonlyMap<string, Effect> = new Map([
  ['mezzo.dev/Role', 'counted'],
  ['mezzo.dev/Quota', 'counted'],
  ['/Namespace', 'counted'],
  ['/PersistentVolumeClaim', 'counted'],
  ['storage.k8s.io/StorageClass', 'counted'],
  ['scheduling.k8s.io/PodGroup', 'counted'],
  ['/LimitRange', 'ofNamespace'],
  ['/ResourceQuota', 'ofNamespace'],
  ['resource.k8s.io/ResourceClaim', 'ofNamespace'],
  ['resource.k8s.io/ResourceClaimTemplate', 'ofNamespace'],
  ['autoscaling/HorizontalPodAutoscaler', 'ofNamespace'],
  ['policy/PodDisruptionBudget', 'ofCluster'],
  ['scheduling.k8s.io/PriorityClass', 'ofCluster'],
  ['node.k8s.io/RuntimeClass', 'ofCluster'],
  ['/PersistentVolume', 'ofCluster'],
  ['/Node', 'ofCluster'],
  ['mezzo.dev/Pool', 'ofCluster'],
  ['mezzo.dev/Reservation', 'ofCluster'],
  ['mezzo.dev/MaintenanceWindow', 'ofCluster'],
  ['mezzo.dev/Agent', 'ofCluster'],
  ['mezzo.dev/Framework', 'ofCluster'],
  ['mezzo.dev/Stage', 'ofCluster'],
]);

interface Typed {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
}

export const groupOf = ({ apiVersion = '' }: Typed): string => apiVersion.split('/').at(-2) ?? '';

/** Returns undefined for a kind that is not in the table. */
export const effectOf = (object: Typed): Effect | undefined =>
  EFFECTS.get(`${groupOf(object)}/${object.kind}`);

export const nameOf = (object: Typed & { readonly metadata: { readonly name: string } }): string =>
  `${object.kind} ${object.metadata.name}`;

/** The most that one question may have. */
export const MANIFEST_LIMITS = {
  workloads: 500,
  objects: 1_000,
  namespaces: 50,
  bytes: 4 * 1024 * 1024,
} as const;
