import type { HostFiles } from '../ports/hostFiles.ts';
import { waitingUsec } from './waitingUsec.ts';

interface Reading {
  readonly usec: number;
  readonly atMs: number;
  /** How fast `usec` grows, relative to elapsed time, when one task waits continuously. */
  readonly tasks: number;
}

/**
 * Detects whether any task on the machine waits for a CPU. Reads at most two files, instead of
 * files for every Pod.
 */
export class MachineWaits {
  readonly #files: HostFiles;
  readonly #proc: string;
  readonly #waitPermille: number;
  #before: Reading | undefined;

  constructor(files: HostFiles, proc: string, waitPermille: number) {
    this.#files = files;
    this.#proc = proc;
    this.#waitPermille = waitPermille;
  }

  /**
   * Whether any task has waited since the previous call. Also true if the kernel does not report
   * waits.
   */
  isAnyWaiting(cpus: number, atMs: number): boolean {
    const before = this.#before;
    const now = this.#read(cpus, atMs);
    this.#before = now;
    if (now === undefined || before === undefined) return true;
    const leastUsec = this.#waitPermille * (atMs - before.atMs) * now.tasks;
    return now.usec - before.usec >= leastUsec;
  }

  #read(cpus: number, atMs: number): Reading | undefined {
    // On a machine with many CPUs, a single waiting task hardly changes the machine's CPU pressure.
    const pressed = waitingUsec(this.#files, `${this.#proc}/pressure/cpu`);
    if (pressed !== undefined) return { usec: pressed, atMs, tasks: 1 / Math.max(1, cpus) };
    const delayed = runDelayUsec(this.#files.readText(`${this.#proc}/schedstat`) ?? '');
    return delayed === undefined ? undefined : { usec: delayed, atMs, tasks: 1 };
  }
}

/**
 * Returns the total time that tasks waited, summed over all CPUs.
 * Source: Linux `Documentation/scheduler/sched-stats.rst`, 8th field of each CPU line.
 */
function runDelayUsec(schedstat: string): number | undefined {
  const cpus = [...schedstat.matchAll(/^cpu[0-9]+ (?:[0-9]+ ){7}([0-9]+)/gm)];
  return cpus.length === 0
    ? undefined
    : cpus.reduce((sum, [, waitedNs]) => sum + Number(waitedNs), 0) / 1000;
}
