// What the operator reports about its own memory and event loop.

import { monitorEventLoopDelay } from 'node:perf_hooks';

const RESOLUTION_MS = 20;
/**
 * Threshold for detecting that there is no memory limit. Node.js reports a number near 2^64 in that
 * case.
 */
const NO_LIMIT_BYTES = 2 ** 50;

let delays: ReturnType<typeof monitorEventLoopDelay> | undefined;

export interface ProcessFigures {
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number | undefined;
  /** 99th percentile of the event loop delay since the last call. It is 0 on the first call. */
  readonly loopDelaySeconds: number;
}

export function processFigures(): ProcessFigures {
  const lateMs = delays === undefined ? 0 : delays.percentile(99) / 1e6 - RESOLUTION_MS;
  if (delays === undefined) {
    delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
    delays.enable();
  } else delays.reset();
  const limit = process.constrainedMemory();
  return {
    memoryBytes: process.memoryUsage.rss(),
    memoryLimitBytes: limit > 0 && limit < NO_LIMIT_BYTES ? limit : undefined,
    loopDelaySeconds: Math.max(lateMs, 0) / 1000,
  };
}
