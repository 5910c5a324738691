import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { QuotaObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, ownKey, watch } from '../../runtime/controller.ts';
import type { StatusPace } from '../../runtime/statusPace.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { isUsageChange } from './decideUsageChange.ts';

export interface RefreshOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  /** Returns undefined while the waiting tasks are unknown. Statuses then keep their warnings. */
  readonly shares: () => ShareBooks | undefined;
  /** If omitted, the cluster never counts as busy. */
  readonly pace?: StatusPace;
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

/** Writes a status, unless a busy cluster leaves it to a later refresh. */
export async function writeRefreshed<T extends RoleObject | QuotaObject>(
  { kube, pace }: RefreshOptions,
  ref: ResourceRef,
  object: T,
  status: NonNullable<T['status']>,
): Promise<void> {
  const key = paceKeyOf(ref, object.metadata.name);
  const mayWait = pace && pace.mergeMs(key) > 0 && isUsageChange(ref.kind, object.status, status);
  if (mayWait && pace.waitMs(key, { kind: 'usage' }) > 0) return;
  await writeStatus(kube, ref, object, status);
  pace?.forget(key);
}

/** Ends the refreshes of an object that is gone or unreadable. */
export function endRefreshes({ pace }: RefreshOptions, ref: ResourceRef, name: string): WorkResult {
  pace?.forget(paceKeyOf(ref, name));
  return { kind: 'awaitChange' };
}

const paceKeyOf = ({ kind }: ResourceRef, name: string): string => `${kind}/${name}`;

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
