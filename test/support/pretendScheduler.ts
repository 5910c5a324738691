import { isKubeError, type ObjectKey } from '../../common/ports/kubeApi.ts';
import {
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from '../../common/schema/kubeKinds.ts';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from '../../common/schema/kubeObjects.ts';
import { bindPod } from './fakeApi/podSubresources.ts';
import type { FakeApiServer } from './fakeApiServer.ts';
import type { PretendDevices } from './pretendDevices.ts';

export interface PretendSchedulerOptions {
  readonly api: FakeApiServer;
  /** Nodes on which no volume can be provisioned. */
  readonly barren?: ReadonlySet<string>;
  /**
   * Whether the provisioner currently creates volumes. If absent, volumes are always created
   * immediately.
   */
  readonly isProvisionerUp?: () => boolean;
  /** Delay from when a Pod becomes schedulable until it is bound. */
  readonly delayMs?: number;
  /** Allocator for claimed devices. If absent, no devices are allocated. */
  readonly devices?: PretendDevices;
}

/**
 * Minimal simulation of kube-scheduler. It handles Pods that have no node and no scheduling gates.
 * It picks the Pod's nominated node, or else the first node, provisions the Pod's volumes there,
 * and binds the Pod.
 * Does not: check capacity, affinity or taints; retry a Pod that it could not bind.
 * `KubeScheduler` does both.
 */
export function pretendScheduler({ delayMs = 50, ...options }: PretendSchedulerOptions): void {
  const { api } = options;
  const seen = new Set<string>();
  api.onCommit(({ ref, change }) => {
    if (ref.plural !== 'pods' || ref.group !== '') return;
    const { metadata, spec } = change.object as Pod;
    const isReady = !spec.nodeName && (spec.schedulingGates ?? []).length === 0;
    if (change.type === 'deleted' || !isReady || seen.has(metadata.uid ?? '')) return;
    seen.add(metadata.uid ?? '');
    api.clock.setTimer(delayMs, () => schedule(options, change.object as Pod));
  });
}

function schedule(options: PretendSchedulerOptions, { metadata }: Pod): void {
  const { api, barren = new Set() } = options;
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  const pod = api.peek(PODS, key) as Pod | undefined;
  if (pod === undefined || pod.metadata.uid !== metadata.uid) return;
  const node = pod.status?.nominatedNodeName ?? [...api.all(NODES)][0]?.metadata.name ?? '';
  if (api.peek(NODES, { name: node }) !== undefined && !barren.has(node))
    provisionAndBind(options, pod, node);
}

/** Provisions the Pod's volumes and devices on the node, and binds the Pod if it got all of them. */
export function provisionAndBind(
  { api, isProvisionerUp = () => true, devices }: PretendSchedulerOptions,
  pod: Pod,
  node: string,
): void {
  const { metadata } = pod;
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  const claims = (pod.spec.volumes ?? []).flatMap(
    (volume) => volume.persistentVolumeClaim?.claimName ?? [],
  );
  for (const name of claims) {
    const claim = { ...key, name };
    const found = api.peek(PERSISTENT_VOLUME_CLAIMS, claim) as PersistentVolumeClaim | undefined;
    if (found === undefined) return;
    if (found.status?.phase === 'Bound') continue;
    const annotations = { 'volume.kubernetes.io/selected-node': node };
    api.patch(PERSISTENT_VOLUME_CLAIMS, claim, 'merge', { metadata: { annotations } });
    if (!isProvisionerUp()) return;
    makeVolume(api, claim, node);
  }
  const hasDevices = (pod.spec.resourceClaims ?? []).length === 0 || devices?.give(pod, node);
  if (hasDevices !== true) return;
  try {
    bindPod(api, key, node, { uid: metadata.uid ?? '', by: 'kube-scheduler' });
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

/**
 * Binds a claim to a new volume. The volume is local to the node, unless the claim allows many
 * nodes to mount it.
 */
export function makeVolume(api: FakeApiServer, key: ObjectKey, node: string): void {
  const { spec } = api.get(PERSISTENT_VOLUME_CLAIMS, key) as PersistentVolumeClaim;
  const { accessModes = [] } = spec;
  const volumeName = `pv-${key.name}`;
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: [node] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchFields }] } };
  api.create(PERSISTENT_VOLUMES, {
    metadata: { name: volumeName },
    spec: { accessModes, ...(accessModes.includes('ReadWriteMany') ? {} : { nodeAffinity }) },
  } as PersistentVolume);
  api.patch(PERSISTENT_VOLUME_CLAIMS, key, 'merge', {
    spec: { volumeName },
    status: { phase: 'Bound' },
  });
}
