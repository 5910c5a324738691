import {
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import { PERSISTENT_VOLUME_CLAIMS, RESOURCE_QUOTAS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { ResourceQuota } from '../../scheduler/queue/decideQuotaRoom.ts';

const claimsOf = ({ spec }: Pod): readonly string[] =>
  spec.volumes?.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []) ?? [];

/**
 * Returns the kept Pods of a namespace that block something. Kubernetes counts an ended Pod in the
 * quota `count/pods`, though not in `pods`, and deletes no claim that an ended Pod names.
 * Source: Kubernetes `pkg/controller/volume/pvcprotection`, podUsesPVCForDeletion.
 */
export async function gatherBlocking(
  kube: Pick<KubeApi, 'list'>,
  namespace: string,
  pods: readonly Pod[],
): Promise<readonly Pod[]> {
  const list = async <T extends KubeObject>(ref: ResourceRef): Promise<readonly T[]> =>
    (await kube.list<T>(ref, { namespace, resourceVersion: '0' })).items;
  const quotas = await list<ResourceQuota>(RESOURCE_QUOTAS);
  if (quotas.some(({ status }) => status?.hard?.['count/pods'] !== undefined)) return pods;
  if (pods.every((pod) => claimsOf(pod).length === 0)) return [];
  const claims = await list(PERSISTENT_VOLUME_CLAIMS);
  const deleted = new Set(
    claims.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [metadata.name] : [])),
  );
  return pods.filter((pod) => claimsOf(pod).some((claim) => deleted.has(claim)));
}
