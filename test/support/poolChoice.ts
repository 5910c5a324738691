import type { PoolChoice } from '../../operator/src/scheduler/queue/decidePoolWait.ts';

/** A pool with old nodes that could run the task. */
export const poolChoice = (
  name: string,
  fallbackSeconds = 0,
  more: Partial<PoolChoice> = {},
): PoolChoice => ({
  name,
  order: 0,
  fallbackMs: fallbackSeconds * 1000,
  selector: {},
  hasFit: true,
  hasNodesSinceMs: 0,
  ...more,
});

/** Makes a `poolChoice` one without nodes. */
export const WITHOUT_NODES = { hasFit: false, hasNodesSinceMs: Infinity };
