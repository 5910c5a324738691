import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Cache } from './cache.ts';

type Reading = Pick<KubeApi, 'list' | 'watch'>;

/**
 * Wraps list and watch for a kind that the cluster lacks, or that the operator need not be allowed
 * to read. The kind is then treated as empty, so that nothing waits for its cache to sync.
 * The reflector lists again later.
 */
export function whereAllowed(
  api: Reading,
  cache: Pick<Cache<KubeObject>, 'beginRelist'>,
  clock: Clock,
): Reading {
  let isForbidden = false;
  return {
    async list(...call) {
      try {
        const page = await api.list(...call);
        isForbidden = false;
        return page as never;
      } catch (error) {
        if (!isKubeError(error, 'forbidden', 'notFound')) throw error;
        isForbidden = true;
        // An older resource version would make the cache assume that the API server was restored
        // from a backup.
        return { items: [], resourceVersion: cache.beginRelist().highestVersion };
      }
    },
    async watch(what, options, onEvent, signal) {
      if (!isForbidden) return await api.watch(what, options, onEvent, signal);
      await sleep(clock, (options.timeoutSeconds ?? 300) * 1000, signal);
      return { kind: 'closed' };
    },
  };
}
