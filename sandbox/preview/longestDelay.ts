import {
  ADHOC_JOBS,
  type JobObject,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  POD_SETS,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { MAX_SAFE_MS, type OperatorConfig } from './copiedOperator.ts';

/** Covers the minute of the limit on the rate of reclaim, and the two after which an object is Stalled. */
const MARGIN_MS = 180_000;

/** Returns how long the cluster's settings can put off an eviction. */
export function longestDelayMs(api: MemoryApiServer, { sharing, move }: OperatorConfig): number {
  const roles = Array.from(api.all(ROLES) as Iterable<RoleObject>, ({ spec }) => spec);
  const levels = roles.map(
    ({ sharing: { reclaim = 'Never', afterSeconds = 0, minRunSeconds = 0 } = {} }) =>
      reclaim === 'Never' ? 0 : 1000 * (afterSeconds + minRunSeconds),
  );
  const topMs = sharing.reclaim === 'Never' && !move ? 0 : sharing.afterMs + sharing.minRunMs;
  const preemptions = roles.map(({ preemption }) => 1000 * (preemption?.delaySeconds ?? 0));
  const drains = Array.from(
    api.all(MAINTENANCE_WINDOWS) as Iterable<MaintenanceWindowObject>,
    ({ spec }) => {
      const openMs = api.clock.nowMs() - Date.parse(spec.start);
      return openMs < 0 ? 0 : 1000 * (spec.deadlineSeconds ?? 0) - openMs;
    },
  );
  // A workload that has both lost Pods and evicted others can be safe from reclaim for a while.
  const hasContest = [SERVICE_JOBS, ADHOC_JOBS, POD_SETS]
    .flatMap((ref) => [...api.all(ref)] as JobObject[])
    .some(({ status }) => status?.preempted?.[0] && status.preemptions?.[0]);
  const reclaimMs = Math.max(topMs, ...levels) + Math.max(0, ...preemptions);
  return MARGIN_MS + Math.max(reclaimMs, ...drains, hasContest ? MAX_SAFE_MS : 0);
}
