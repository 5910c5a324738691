import type { Reading } from './probe.ts';

export interface SizePolicy {
  readonly minWorkers: number;
  readonly maxWorkers: number;
  /** The work that one worker runs concurrently, in the unit of the probe. */
  readonly workPerWorker: number;
  readonly idleSeconds: number;
}

export interface SizeInput {
  /** Every worker that was launched and has not ended. */
  readonly workers: readonly { readonly id: string; readonly address?: string | undefined }[];
  /** Ids of the workers that were asked to stop. */
  readonly stopping: ReadonlySet<string>;
  /** Undefined if the probe failed. */
  readonly reading: Reading | undefined;
  /** The field of the same name from the previous plan. */
  readonly idleSinceMs: ReadonlyMap<string, number>;
  readonly nowMs: number;
}

export interface SizePlan {
  /** The number of workers to launch. */
  readonly start: number;
  /** Ids of the workers to stop. */
  readonly stop: readonly string[];
  /** For each idle worker, the time since which every reading has shown it idle. */
  readonly idleSinceMs: ReadonlyMap<string, number>;
}

/**
 * Sizes the pool for the work that waits plus the work that runs on its workers.
 *
 * Guarantees: a starting worker counts as capacity, so a slow start launches no second worker. A
 * stopping worker counts against `maxWorkers`. Only workers that have been idle for `idleSeconds`
 * are stopped, and without a reading no worker is idle.
 */
export function decideSize(policy: SizePolicy, input: SizeInput): SizePlan {
  const { workers, stopping, nowMs } = input;
  const needed = Math.ceil(demand(input) / policy.workPerWorker);
  const wanted = Math.min(Math.max(needed, policy.minWorkers), policy.maxWorkers);
  const active = workers.filter(({ id }) => !stopping.has(id));
  const idle = active
    .filter(({ address }) => isIdle(address, input))
    .map(({ id }) => [id, input.idleSinceMs.get(id) ?? nowMs] as const);
  const stoppable = idle.filter(([, sinceMs]) => nowMs - sinceMs >= policy.idleSeconds * 1000);
  return {
    start: Math.max(0, Math.min(wanted - active.length, policy.maxWorkers - workers.length)),
    stop: stoppable.slice(0, Math.max(0, active.length - wanted)).map(([id]) => id),
    idleSinceMs: new Map(idle),
  };
}

function demand({ workers, reading }: SizeInput): number {
  if (reading === undefined) return 0;
  const own = new Set(workers.map(({ address }) => address));
  return reading.members
    .filter(({ address }) => own.has(address))
    .reduce((sum, { load }) => sum + load, reading.waiting);
}

function isIdle(address: string | undefined, { workers, reading }: SizeInput): boolean {
  if (reading === undefined) return false;
  const listed = reading.members.filter((member) => member.address === address);
  if (listed.length > 0) return listed.every(({ isBusy }) => !isBusy);
  // The worker has not joined, or the queue sees it behind a proxy, as one of the unknown members.
  const own = new Set(workers.map((worker) => worker.address));
  return reading.members.every((member) => own.has(member.address) || !member.isBusy);
}
