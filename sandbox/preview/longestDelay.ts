import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import * as mezzo from '../../common/schema/mezzoKinds.ts';
import { valueAt } from '../fakeApi/json.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { MAX_SAFE_MS, type OperatorConfig } from './copiedOperator.ts';

/** Covers the minute of the limit on the rate of reclaim, and the two after which an object is Stalled. */
const MARGIN_MS = 180_000;

/** Returns how long the cluster's settings can put off an eviction. */
export function longestDelayMs(api: MemoryApiServer, { sharing, move }: OperatorConfig): number {
  const all = <T>(...refs: ResourceRef[]) => refs.flatMap((ref) => [...api.all(ref)] as T[]);
  const roles = all<mezzo.RoleObject>(mezzo.ROLES).map(({ spec }) => spec);
  const levels = roles.map(
    ({ sharing: { reclaim = 'Never', afterSeconds = 0, minRunSeconds = 0 } = {} }) =>
      reclaim === 'Never' ? 0 : 1000 * (afterSeconds + minRunSeconds),
  );
  const topMs = sharing.reclaim === 'Never' && !move ? 0 : sharing.afterMs + sharing.minRunMs;
  const preemptions = roles.map(({ preemption }) => 1000 * (preemption?.delaySeconds ?? 0));
  const fallbackMs = all(mezzo.POOLS)
    .map((pool) => 1000 * Number(valueAt(pool, ['spec', 'fallbackSeconds']) ?? 0))
    .reduce((sum, ms) => sum + ms, 0);
  const drains = all<mezzo.MaintenanceWindowObject>(mezzo.MAINTENANCE_WINDOWS).map(({ spec }) => {
    const openMs = api.clock.nowMs() - Date.parse(spec.start);
    return openMs < 0 ? 0 : 1000 * (spec.deadlineSeconds ?? 0) - openMs;
  });
  // A workload is safe from reclaim for a while in a burst, or if it has both lost and evicted Pods.
  const safe = all<mezzo.JobObject>(mezzo.SERVICE_JOBS, mezzo.ADHOC_JOBS, mezzo.POD_SETS).flatMap(
    ({ status }) => [
      status?.preempted?.[0] && status.preemptions?.[0] ? MAX_SAFE_MS : 0,
      Date.parse(String(valueAt(status, ['burst', 'until']))) - api.clock.nowMs() || 0,
    ],
  );
  const reclaimMs = Math.max(topMs, ...levels) + Math.max(0, ...preemptions) + fallbackMs;
  return MARGIN_MS + Math.max(reclaimMs, ...drains, ...new Set(safe));
}
