import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { QuotaObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, ownKey, watch } from '../../runtime/controller.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';

export interface RefreshOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  /** Returns undefined while the waiting tasks are unknown. Statuses then keep their warnings. */
  readonly shares: () => ShareBooks | undefined;
}

/**
 * Interval between status updates. Updates are periodic because shares and consumption change with
 * every task. Metrics are current at every scrape.
 */
export const REFRESH_MS = 5_000;
/** Maximum average of status updates per second. With many roles, the intervals grow. */
const CHECKS_PER_SECOND = 20;

export const nextRefresh = ({ roles, quotas }: World): WorkResult => ({
  kind: 'requeueAfter',
  delayMs: Math.max(REFRESH_MS, (1000 * (roles.size + quotas.size)) / CHECKS_PER_SECOND),
});

/** Queues edited objects ahead of the periodic refreshes. */
export const editsFirst = (
  cache: CacheReader<RoleObject | QuotaObject>,
): Pick<Controller, 'watches' | 'isUrgent'> => ({
  watches: [watch(cache, (event) => (isSpecChange(event) ? ownKey(event) : []))],
  isUrgent(name) {
    const { metadata, status } = cache.get({ name }) ?? {};
    return status?.observedGeneration !== metadata?.generation;
  },
});
