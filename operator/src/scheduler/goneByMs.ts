import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Workload } from './workload.ts';

/** The estimated time that it takes to place and start a task. */
export const START_MARGIN_MS = 10_000;

export const graceMsOf = ({ spec }: Pod): number =>
  (spec.terminationGracePeriodSeconds ?? 30) * 1000;

/**
 * Returns the latest time at which a task of the workload would free its room, if the task were
 * placed now. Returns infinity if the workload has no time limit.
 */
export function goneByMs(workload: Workload | undefined, nowMs: number): number {
  const deadlineMs = workload?.deadlineMs?.(nowMs + START_MARGIN_MS);
  const demand = workload?.pending[0];
  if (!workload || !demand || deadlineMs === undefined || !Number.isFinite(deadlineMs))
    return Number.POSITIVE_INFINITY;
  return deadlineMs + graceMsOf(workload.buildPod(demand)) + START_MARGIN_MS;
}
