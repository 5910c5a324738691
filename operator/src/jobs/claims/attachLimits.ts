import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import { CSI_NODES, VOLUME_ATTACHMENTS } from '../../../../common/schema/kubeKinds.ts';
import type {
  CsiNode,
  PersistentVolume,
  VolumeAttachment,
} from '../../../../common/schema/kubeObjects.ts';

/**
 * Returns the nodes that cannot attach this volume: they have reached the driver's attach limit,
 * and the volume is not already attached. A Pod on such a node would wait for minutes before the
 * kubelet rejects it.
 * Source: Kubernetes `plugins/nodevolumelimits/csi.go`.
 */
export async function nodesFullFor(
  kube: Pick<KubeApi, 'list'>,
  volume: PersistentVolume,
): Promise<readonly string[]> {
  const driver = volume.spec.csi?.driver;
  if (driver === undefined) return [];
  const [nodes, attachments] = await Promise.all([
    listIfAllowed<CsiNode>(kube, CSI_NODES),
    listIfAllowed<VolumeAttachment>(kube, VOLUME_ATTACHMENTS),
  ]);
  const attached = Map.groupBy(
    attachments.filter(({ spec }) => spec.attacher === driver),
    ({ spec }) => spec.nodeName,
  );
  return nodes
    .filter(({ metadata, spec }) => {
      const most = spec.drivers?.find(({ name }) => name === driver)?.allocatable?.count;
      const here = attached.get(metadata.name) ?? [];
      const isHere = here.some(
        (attachment) => attachment.spec.source?.persistentVolumeName === volume.metadata.name,
      );
      return most !== undefined && !isHere && here.length >= most;
    })
    .map(({ metadata }) => metadata.name);
}

/**
 * Lists objects, or returns an empty list if listing is forbidden, as it is with the operator's
 * older RBAC roles. Kubelets then reject the Pods that exceed the attach limit.
 */
async function listIfAllowed<T extends KubeObject>(
  kube: Pick<KubeApi, 'list'>,
  ref: ResourceRef,
): Promise<readonly T[]> {
  try {
    return (await kube.list<T>(ref, {})).items;
  } catch (error) {
    if (isKubeError(error, 'forbidden')) return [];
    throw error;
  }
}
