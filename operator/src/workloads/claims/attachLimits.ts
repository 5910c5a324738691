import { type KubeApi } from '../../../../common/ports/kubeApi.ts';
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
  const [{ items: nodes }, { items: attachments }] = await Promise.all([
    kube.list<CsiNode>(CSI_NODES, {}),
    kube.list<VolumeAttachment>(VOLUME_ATTACHMENTS, {}),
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
