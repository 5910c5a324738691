import type { KubeApi, ObjectKey, ResourceRef } from '../../../common/ports/kubeApi.ts';

/**
 * Wraps a KubeApi so that a delete returns only after the cache reflects the deletion. Other writes
 * are cached from their response (`createGuardedApi`), but a delete returns no object to cache.
 */
export function readBackApi(
  api: KubeApi,
  whenGone: (ref: ResourceRef, key: ObjectKey) => Promise<void>,
): KubeApi {
  return {
    ...api,
    async delete(ref, key, options) {
      await api.delete(ref, key, options);
      if (options?.dryRun !== true) await whenGone(ref, key);
    },
  };
}
