import { equalJson } from '../../../common/model/hash.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';

/**
 * Writes `status` if it differs from the object's status. Returns the current object.
 * Guarantees: no write without a change. The write is conditional on the resourceVersion that the
 * decision was based on, so a stale decision fails with `conflict` and is made again.
 */
export async function writeStatus<T extends KubeObject & { readonly status?: unknown }>(
  kube: KubeApi,
  ref: ResourceRef,
  object: T,
  status: NonNullable<T['status']>,
): Promise<T> {
  if (equalJson(object.status ?? {}, status)) return object;
  return await kube.update<T>(ref, { ...object, status }, { subresource: 'status' });
}
