import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { round } from '../statistics.ts';

/** Ticks per second in /proc/<pid>/stat. It is 100 on every Linux that Node runs on. */
const TICKS_PER_SECOND = 100;

/** User plus system CPU time in milliseconds, keyed by process name. */
export type CpuMs = Readonly<Record<string, number>>;

/**
 * Returns the CPU time used so far by this process and by each process with a pid file in `dir`.
 */
export function readCpu(dir: string): CpuMs {
  const used = process.cpuUsage();
  const cpu: Record<string, number> = { load: (used.user + used.system) / 1_000 };
  for (const file of readdirSync(dir)) {
    if (!file.endsWith('.pid')) continue;
    const { name, pid } = JSON.parse(readFileSync(join(dir, file), 'utf8')) as {
      readonly name: string;
      readonly pid: number;
    };
    const ms = cpuMsOf(pid);
    if (ms !== undefined) cpu[name] = ms;
  }
  return cpu;
}

/**
 * Returns each process's CPU time per task between two readings. `total` is the sum over all
 * processes.
 */
export function cpuPerTask(before: CpuMs, after: CpuMs, tasks: number): CpuMs {
  const perTask: Record<string, number> = {};
  let totalMs = 0;
  for (const [name, ms] of Object.entries(after)) {
    const usedMs = ms - (before[name] ?? 0);
    totalMs += usedMs;
    perTask[name] = round(usedMs / tasks);
  }
  return { ...perTask, total: round(totalMs / tasks) };
}

/** Adds the user time in this field of /proc/<pid>/stat, counted from 1, and the system time after it. */
function timesOf(pid: number, field: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The command name in parentheses, which is field 2, may hold spaces.
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(field - 3);
  return ((Number(user) + Number(system)) * 1_000) / TICKS_PER_SECOND;
}

/** Milliseconds of processor time that a process has used; undefined when it has ended. */
export function cpuMsOf(pid: number): number | undefined {
  try {
    return timesOf(pid, 14);
  } catch {
    return undefined;
  }
}

/** Milliseconds of processor time of the programs that this process has run to their end. */
export const childrenCpuMs = (): number => timesOf(process.pid, 16);

/**
 * Returns the part of all processor time that is not the operator's. While every core is busy, no
 * tuning of the operator's code can shorten a run to less than this part.
 */
export const nonOperatorShare = ({ operator = 0, total = 0 }: CpuMs): number =>
  1 - operator / total;
