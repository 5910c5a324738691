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
  /** Nodes on which no Pod can have its volume. */
  readonly barren?: ReadonlySet<string>;
  /** Whether volumes are made that claims ask for; absent: at once. */
  readonly isProvisionerUp?: () => boolean;
  /** The time from when it may see a Pod until the Pod is bound. */
  readonly delayMs?: number;
  /** Devices that Pods claim; absent: nobody gives them any. */
  readonly devices?: PretendDevices;
}

/**
 * As much of kube-scheduler as tasks need: a Pod without a node and without gates goes to the node it is nominated for, or else
 * to the first one; its claims get a volume there first.
 * Does not: judge room, affinity or taints; try a Pod again that it could not bind.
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

function schedule(
  { api, barren = new Set(), isProvisionerUp = () => true, devices }: PretendSchedulerOptions,
  { metadata }: Pod,
): void {
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  const pod = api.peek(PODS, key) as Pod | undefined;
  if (pod === undefined || pod.metadata.uid !== metadata.uid) return;
  const node = pod.status?.nominatedNodeName ?? [...api.all(NODES)][0]?.metadata.name ?? '';
  if (api.peek(NODES, { name: node }) === undefined || barren.has(node)) return;
  const claims = (pod.spec.volumes ?? []).flatMap(
    (one) => one.persistentVolumeClaim?.claimName ?? [],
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

/** Gives a claim a volume: of the node, or of all nodes if many may mount it. */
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
