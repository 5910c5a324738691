import { add, subtract } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { chargeTier, type TierUse, tierUseOf } from '../allocator/tierCheck.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { liveTaskOf } from './ledger.ts';

/** Returns the use of each tier by the cached Pods, and keeps the result up to date. */
export function liveTierUse(pods: CacheReader<Pod>): TierUse {
  const listed = pods.list();
  // The cache may still deliver events for changes that the list already shows.
  const counted = new WeakSet(listed);
  const use = new Map(tierUseOf(listed.flatMap((pod) => liveTaskOf(pod) ?? [])));
  const count = (pod: Pod, adjust: typeof add): void => {
    const task = liveTaskOf(pod);
    if (task !== undefined) chargeTier(use, task, adjust);
  };
  pods.subscribeToChanges((event) => {
    const former = event.kind === 'modified' ? event.previous : event.object;
    if (event.kind !== 'added' && counted.delete(former)) count(former, subtract);
    if (event.kind === 'deleted' || counted.has(event.object)) return;
    counted.add(event.object);
    count(event.object, add);
  });
  return use;
}
