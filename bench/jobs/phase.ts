import { readFileSync } from 'node:fs';
import { report } from '../harness.ts';
import { type CpuMs, cpuMsOf, cpuPerTask, readCpu } from '../launch/cpuClock.ts';
import { readRequests, requestsPerTask } from '../launch/operatorRequests.ts';
import { median, round } from '../statistics.ts';
import type { JobFleet } from './jobFleet.ts';
import { readServerRequests } from './serverRequests.ts';

export interface Phase {
  readonly seconds: number;
  /** Processor milliseconds per instance, by process. */
  readonly cpu: CpuMs;
  /** The operator's calls per instance. */
  readonly requests: Readonly<Record<string, number>>;
  /** Pod requests to the API server from all clients, per instance. */
  readonly server: Readonly<Record<string, number>>;
  /** Median of the operator's CPU usage in cores, sampled every second. */
  readonly operatorCores: number;
}

const SAMPLE_MS = 1_000;

/**
 * Applies a change to all instances and measures it. Reports the result immediately, because a
 * later phase may fail.
 */
export async function measured(
  fleet: JobFleet,
  dir: string,
  change: 'start' | 'update' | 'delete',
): Promise<Phase> {
  const { instances, operator } = fleet;
  const requests = await readRequests(operator.metricsUrl);
  const server = await readServerRequests(fleet.asking);
  const cpu = readCpu(dir);
  const cores = new CoresInUse(operator.process.pid);
  const startedMs = performance.now();
  await fleet[change]().finally(() => cores.stop());
  const seconds = round((performance.now() - startedMs) / 1_000);
  const phase = {
    seconds,
    cpu: cpuPerTask(cpu, readCpu(dir), instances),
    requests: requestsPerTask(requests, await readRequests(operator.metricsUrl), instances),
    server: requestsPerTask(server, await readServerRequests(fleet.asking), instances),
    operatorCores: cores.median(),
  };
  report(`${change} of ${instances} instances: ${JSON.stringify(phase)}`);
  return phase;
}

/** Samples how many cores a process uses. */
class CoresInUse {
  readonly #samples: number[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(pid: number) {
    let before = { cpuMs: cpuMsOf(pid) ?? 0, atMs: performance.now() };
    this.#timer = setInterval(() => {
      const now = { cpuMs: cpuMsOf(pid) ?? 0, atMs: performance.now() };
      this.#samples.push((now.cpuMs - before.cpuMs) / (now.atMs - before.atMs));
      before = now;
    }, SAMPLE_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  median(): number {
    return this.#samples.length === 0 ? 0 : round(median(this.#samples));
  }
}

/** Returns the current and peak resident memory of a process. */
export function memoryOf(pid: number): { readonly rssMb: number; readonly peakMb: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const mb = (field: string): number =>
    Math.round(
      (Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) * 1024) / 1e6,
    );
  return { rssMb: mb('VmRSS'), peakMb: mb('VmHWM') };
}
