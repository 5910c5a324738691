import { equalJson } from '../../../../common/model/hash.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { hardwareLabels } from '../../capacity/hardwareLabels.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import { type Watch, watch } from '../../runtime/controller.ts';
import { filterOnce } from '../../runtime/filterOnce.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';

/** Enqueues the gangs among `jobs` when an input of `gatherGangRoom` changes. */
export function watchGangRoom<Job extends KubeObject>(
  { nodes, agents }: World,
  jobs: CacheReader<Job>,
  isGang: (job: Job) => boolean,
): Watch[] {
  const gangsAmong = filterOnce<Job>(isGang);
  const watchFields = <T>(cache: CacheReader<T>, fields: (object: T) => unknown): Watch =>
    watch(cache, (event) => {
      const gangs = gangsAmong(jobs.list());
      const mayBeSame = gangs.length > 0 && event.kind === 'modified';
      if (mayBeSame && equalJson(fields(event.object), fields(event.previous))) return [];
      return gangs.map(({ metadata }) => cacheKey(metadata));
    });
  return [
    watchFields(nodes, ({ metadata, status }) => [
      metadata.labels ?? {},
      status?.allocatable ?? {},
      status?.pool?.name ?? '',
    ]),
    watchFields(agents, ({ spec, status }) => [spec ?? {}, hardwareLabels(status?.hardware)]),
  ];
}
