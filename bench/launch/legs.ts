import { type CpuMs, cpuPerTask, readCpu } from './cpuClock.ts';

/**
 * Number of Pods in a measurement. The warm-up Pods are created before timing starts, so that code
 * is compiled and caches are filled.
 */
export interface LegSize {
  readonly warmUp: number;
  readonly tasks: number;
}

export interface Leg {
  readonly perSecond: number;
  /** Processor milliseconds per Pod, by process. */
  readonly cpu: CpuMs;
}

/**
 * Maximum number of waits for the operator to become idle at startup. It makes no offers until
 * every node has an Agent.
 */
export const MAX_RESTS_AT_FIRST = 100;
/**
 * Maximum number of waits for the operator to become idle. It is small because the operator
 * rescinds unused offers after a minute, and the framework then gets no offers for a while.
 */
export const MAX_RESTS = 8;

/** Times `run`, which starts `tasks` Pods on the cluster whose state folder is `dir`. */
export async function measureLeg(
  dir: string,
  tasks: number,
  run: () => Promise<void>,
): Promise<Leg> {
  const before = readCpu(dir);
  const startedMs = performance.now();
  await run();
  const perSecond = (tasks * 1_000) / (performance.now() - startedMs);
  return { perSecond, cpu: cpuPerTask(before, readCpu(dir), tasks) };
}
