import { setTimeout as sleep } from 'node:timers/promises';
import { describeEnd } from '../../local-cluster/support/managedProcess.ts';
import { CONCURRENT_CREATIONS } from '../../operator/src/tasks/launcher.ts';
import { report } from '../harness.ts';
import { round } from '../statistics.ts';
import { type CpuMs, cpuPerTask, readCpu } from './cpuClock.ts';
import type { RunningPods } from './runningPods.ts';
import type { TaskLeg } from './taskLegs.ts';
import { until } from './until.ts';

export interface Turn {
  readonly leg: TaskLeg['name'];
  /** Time until the last Pod ran. */
  readonly runningMs: number;
  /** Time until the last acknowledgement was stored as well. */
  readonly storedMs: number;
  /** Processor time of each process during `storedMs`. */
  readonly cpu: CpuMs;
  /** The same during `runningMs`. */
  readonly runningCpu: CpuMs;
}

const QUIET_CORES = 0.4;
const QUIET_MS = 300;
const MAX_QUIET_WAITS = 30;

/** Lets legs start Pods on one cluster, one leg at a time. */
export class Turns {
  readonly #dir: string;
  readonly #pods: RunningPods;

  /** `dir` is the state folder of the cluster. */
  constructor(dir: string, pods: RunningPods) {
    this.#dir = dir;
    this.#pods = pods;
  }

  /** Times the start of `count` Pods, while the programs of the other legs are suspended. */
  async take(leg: TaskLeg, count: number, legs: readonly TaskLeg[]): Promise<Turn> {
    for (const other of legs) signal(other, other === leg ? 'SIGCONT' : 'SIGSTOP');
    await this.#quiet();
    // These Pods open the connections, and show that the program has caught up with its watch.
    await this.start(leg, CONCURRENT_CREATIONS);
    await this.#quiet();
    const turn = await this.start(leg, count);
    report(`${leg.name}: ${count} Pods ran after ${round(turn.runningMs / 1_000)} s`);
    return turn;
  }

  /** Starts Pods, and waits until they run and their acknowledgements are stored. */
  async start(leg: TaskLeg, count: number): Promise<Turn> {
    const pods = this.#pods;
    const { count: running, acknowledged } = pods;
    const wait = (what: string, done: () => number): Promise<void> =>
      until(`${leg.name}: ${what}`, count, async () => {
        if (leg.program?.ended() !== undefined) throw new Error(await describeEnd(leg.program));
        const failure = pods.failure ?? leg.framework?.failure;
        if (failure !== undefined) throw failure;
        return done();
      });
    const before = readCpu(this.#dir);
    const startedMs = performance.now();
    await Promise.all([leg.start(count), wait('running', () => pods.count - running)]);
    const runningCpu = cpuPerTask(before, readCpu(this.#dir), 1);
    if (leg.framework) await wait('acknowledged', () => pods.acknowledged - acknowledged);
    return {
      leg: leg.name,
      runningMs: pods.lastRunningMs - startedMs,
      storedMs: Math.max(pods.lastRunningMs, pods.lastAcknowledgedMs) - startedMs,
      cpu: cpuPerTask(before, readCpu(this.#dir), 1),
      runningCpu,
    };
  }

  async #quiet(): Promise<void> {
    for (let waits = 0; waits < MAX_QUIET_WAITS; waits += 1) {
      const before = readCpu(this.#dir);
      await sleep(QUIET_MS);
      const { total: cores = 0 } = cpuPerTask(before, readCpu(this.#dir), QUIET_MS);
      if (cores < QUIET_CORES) return;
    }
  }
}

export function signal({ program }: TaskLeg, name: 'SIGSTOP' | 'SIGCONT'): void {
  if (program !== undefined && program.ended() === undefined) process.kill(program.pid, name);
}
