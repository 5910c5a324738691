import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { overriding } from '../runtime/overriding.ts';

const MAX_PODS = 10_000;

/**
 * A guest does not show who has evicted it. Returns a client that remembers its evictions, and
 * `hasEvicted`, which takes the uid of a Pod. An eviction counts from its request until it is refused.
 * `isEvicting` is true while a request awaits its answer.
 */
export function withOwnEvictions(api: KubeApi) {
  const uids = new BoundedMap<string, true>(MAX_PODS);
  const unanswered = new Set<string>();
  const evict: KubeApi['evict'] = async (pod, options) => {
    const { uid, dryRun } = options ?? {};
    if (uid === undefined || dryRun) return await api.evict(pod, options);
    const isFirst = !uids.has(uid);
    uids.set(uid, true);
    unanswered.add(uid);
    try {
      return await api.evict(pod, options);
    } catch (error) {
      if (isFirst && isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided'))
        uids.delete(uid);
      throw error;
    } finally {
      unanswered.delete(uid);
    }
  };
  return {
    kube: overriding(api, { evict }),
    hasEvicted: (uid: string): boolean => uids.has(uid),
    isEvicting: (uid: string): boolean => unanswered.has(uid),
  };
}
