import { equalJson } from '../../../common/model/hash.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';

/**
 * Writes `status` when it differs from that of the object; returns the current object.
 * Guarantees: no write without a change; the write requires the resourceVersion from which the
 * decision was made, so a stale decision fails with `conflict` and is repeated.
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
