import type { Need } from '../model/facts/needs.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';
import { countPlaced, type Moment, mayUse } from './room.ts';

/** The settings that `countPlaced` reads as they are now. */
const SETTINGS = ['roles', 'quotas', 'pools', 'reservations'];

/**
 * Whether evictions can have given the taker a place in a state that the operator may have seen.
 * Input: `fixed` has the Pods that run now, and that the taker may not evict.
 */
export function mayHaveHadPlace(past: Moment, taker: Need, fixed: readonly PodRecord[]): boolean {
  const { facts, sinceMs } = past;
  // The reference places greedily, and so can miss a place that depends on other Pods.
  if (taker.gang || taker.shapes.some(({ affinity }) => affinity.length > 0)) return true;
  const hasChanged =
    facts.nodeNames.some((node) => facts.hasChanged(node, sinceMs) && mayUse(past, taker, node)) ||
    facts.edits.some(({ atMs, plural }) => atMs >= sinceMs && SETTINGS.includes(plural));
  if (hasChanged) return true;
  const occupants = fixed.filter(
    ({ owner, placed, stopped }) =>
      (placed?.atMs ?? 0) < sinceMs && !stopped && !(taker.isUpdating && owner === taker.owner),
  );
  const emptiest = { ...past, sinceMs: Infinity, occupants };
  // A preemption that has begun goes before a guarantee.
  return taker.shapes.some(
    (shape) => countPlaced(emptiest, { ...taker, tasks: [shape] }, { ignoresGuarantees: true }) > 0,
  );
}
