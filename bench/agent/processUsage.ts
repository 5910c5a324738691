import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

/** Reads a field in kB from a file in `/proc/<pid>`. */
function megabytes({ pid }: ChildProcess, file: string, field: string): number {
  const text = readFileSync(`/proc/${pid}/${file}`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(text)?.[1]) / 1024;
}

/** Returns the processor time and the peak RSS of a process. */
export function usageOf(child: ChildProcess): {
  readonly cpuSeconds: number;
  readonly peakMb: number;
} {
  // Split after the command name, which may contain spaces. utime and stime are fields 14 and 15 of
  // the whole line.
  const fields = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
    peakMb: megabytes(child, 'status', 'VmHWM'),
  };
}

/** Sums the memory of processes. RSS counts a shared page in each process, PSS counts it once. */
export function memoryOf(children: readonly ChildProcess[]): object {
  const sum = (file: string, field: string): number =>
    Math.round(children.reduce((total, child) => total + megabytes(child, file, field), 0));
  return {
    rssMb: sum('status', 'VmHWM'),
    pssMb: sum('smaps_rollup', 'Pss'),
    anonymousMb: sum('smaps_rollup', 'Anonymous'),
  };
}
