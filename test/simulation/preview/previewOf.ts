import { isKubeError, type KubeObject } from '../../../common/ports/kubeApi.ts';
import type { ClusterChange, PreviewRequest } from '../../../common/schema/changePreview.ts';
import type { MemoryApiServer } from '../../../sandbox/fakeApi/memoryApiServer.ts';
import { previewChange } from '../../../sandbox/preview/previewChange.ts';

/** Lists a cluster in memory through JSON, as the command lists a real one. */
export const listIn =
  (api: MemoryApiServer): PreviewRequest['list'] =>
  (ref, keep, scope = {}) => {
    try {
      const items = JSON.parse(JSON.stringify(api.list(ref, scope).items)) as KubeObject[];
      return Promise.resolve({ items: items.map(keep) });
    } catch (error) {
      if (!isKubeError(error, 'notFound')) throw error;
      const unread = { what: ref.plural, reason: 'NoSuchApi', why: error.message };
      return Promise.resolve({ items: [], unread });
    }
  };

/** Previews a change of a cluster in memory whose operator has the flags `args`. */
export const previewOf = (
  api: MemoryApiServer,
  change: Partial<ClusterChange>,
  args: readonly string[] = [],
) =>
  previewChange({
    change: { objects: [], ...change },
    operator: { args },
    list: listIn(api),
    nowMs: () => api.clock.nowMs(),
  });
