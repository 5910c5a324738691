import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/**
 * The start time of a process, as the system formats it; undefined when no process has this pid.
 * Pid and start time together identify a process, since pids are reused.
 */
export function processStartTime(pid: number): string | undefined {
  try {
    if (process.platform === 'linux') {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      // The command name in parentheses may hold spaces; count fields after it. Start time is field
      // 22.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return fields[0] === 'Z' ? undefined : fields[19];
    }
    const text = execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'utf8' });
    return text.trim() || undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the milliseconds that a process spent running or waiting for a CPU; 0 if the system does
 * not report it. For a CPU-bound process this equals the elapsed time, however busy the machine is.
 * Source: the kernel's `Documentation/scheduler/sched-stats.rst`, /proc/<pid>/schedstat.
 */
export function cpuDemandMs(pid: number): number {
  try {
    const threads = readdirSync(`/proc/${pid}/task`).map((thread) => {
      const text = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8');
      const [ranNs = 0, waitedNs = 0] = text.split(' ').map(Number);
      return (ranNs + waitedNs) / 1e6;
    });
    return threads.reduce((sum, ms) => sum + ms, 0);
  } catch {
    return 0; // the process or one of its threads just exited, or this is not Linux
  }
}
