import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';

const MAX_PODS = 10_000;

/**
 * A guest does not show who has evicted it. Returns a client that remembers its evictions, and
 * `hasEvicted`, which takes the uid of a Pod. An eviction counts from its request until it is refused.
 */
export function withOwnEvictions(api: KubeApi) {
  const uids = new BoundedMap<string, true>(MAX_PODS);
  const evict: KubeApi['evict'] = (pod, options) => {
    const { uid, dryRun } = options ?? {};
    if (uid === undefined || dryRun || uids.has(uid)) return api.evict(pod, options);
    uids.set(uid, true);
    return api.evict(pod, options).catch((error: unknown) => {
      if (isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided')) uids.delete(uid);
      throw error;
    });
  };
  const kube = new Proxy(api, {
    get: (_api, name: keyof KubeApi) => (name === 'evict' ? evict : api[name]?.bind(api)),
  });
  return { kube, hasEvicted: (uid: string): boolean => uids.has(uid) };
}
