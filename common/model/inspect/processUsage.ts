import { RUNNER_DIR, RUNNER_FILES } from '../processes/runnerLayout.ts';
import { byteString, type Exec, InspectionError, runScript } from './script.ts';

/** What one run of a process uses, with all programs that it has started. */
export interface RunUsage {
  /** The average over about one second. */
  readonly cpuMillis: number;
  /** Resident memory. A shared page is divided among its users, if the kernel reports that. */
  readonly memBytes: number;
}

/** By `process/run`. A run that started or ended during the measurement is absent. */
export type ProcessUsage = { readonly [run: string]: RunUsage };

/** Prints the runner's list, two samples of all programs, and their memory, between zero bytes. */
const SCRIPT = String.raw`need cat grep sleep
sample() { printf '\0'; cat /proc/uptime /proc/[0-9]*/stat 2>/dev/null; }
if cat "$1" 2>/dev/null; then
  sample; sleep 1; sample; printf '\0'
  grep -sE '^(Pss|VmRSS):' /proc/[0-9]*/status /proc/[0-9]*/smaps_rollup
fi`;

/** Linux counts CPU time in /proc in hundredths of a second. */
const TICK_MS = 10;
const MAX_ANCESTORS = 64;
/** A program's name may contain any character. Source: proc_pid_stat(5). */
const STAT = /^(\d+) \(.{0,64}?\) \w (\d+) \d+ (\d+)(?: -?\d+){7}((?: \d+){4}) /gms;

interface Program {
  readonly pid: string;
  readonly parent: string;
  readonly session: string;
  /** CPU time, including that of the children that have ended. */
  readonly ticks: number;
}

const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);

/** Groups the programs by run: those in its session, and their descendants in other sessions. */
function programsByRun(sample: string, runs: ReadonlyMap<string, string>) {
  const programs = new Map<string, Program>();
  for (const [, pid = '', parent = '', session = '', times = ''] of sample.matchAll(STAT))
    programs.set(pid, { pid, parent, session, ticks: sum(times.split(' ').map(Number)) });
  const runOf = (program: Program | undefined, depth: number): string | undefined =>
    program === undefined || depth > MAX_ANCESTORS
      ? undefined
      : (runs.get(program.session) ?? runOf(programs.get(program.parent), depth + 1));
  const groups = new Map<string, Map<string, Program>>();
  for (const program of programs.values()) {
    const run = runOf(program, 0);
    if (run !== undefined)
      groups.set(run, (groups.get(run) ?? new Map()).set(program.pid, program));
  }
  return groups;
}

const pairsIn = (text: string, pattern: RegExp): ReadonlyMap<string, string> =>
  new Map(Array.from(text.matchAll(pattern), ([, key = '', value = '']) => [key, value]));

/**
 * Measures the running processes of a task, which takes a second. Nothing is measured or stored
 * while no user asks. Errors: `InspectionError`.
 */
export async function measureProcesses(exec: Exec): Promise<ProcessUsage> {
  const output = await runScript(exec, SCRIPT, [`${RUNNER_DIR}/${RUNNER_FILES.runs}`]);
  const [listed = '', first = '', second = '', memory] = byteString(output).split('\0', 4);
  if (memory === undefined)
    throw new InspectionError(
      "the task's runner has not listed its processes; a task from before Mezzo 0.5.0 must restart first",
    );
  const runs = pairsIn(listed, /^(\d+) ([\w.-]+\/\d+)$/gm);
  // Pss comes last, so it replaces VmRSS.
  const kibibytes = pairsIn(memory, /^\/proc\/(\d+)\/\w+:\w+:\s+(\d+) kB$/gm);
  const seconds = Number.parseFloat(second) - Number.parseFloat(first) || 1;
  const earlier = programsByRun(first, runs);
  const usage: { [run: string]: RunUsage } = {};
  for (const [run, now] of programsByRun(second, runs)) {
    const before = earlier.get(run);
    if (before === undefined) continue;
    // The time of an ended program passes to its parent. That of an orphan leaves the run.
    const kept = [...before.values()].filter(
      ({ pid, parent }) => now.has(pid) || before.has(parent),
    );
    const used =
      sum([...now.values()].map(({ ticks }) => ticks)) - sum(kept.map(({ ticks }) => ticks));
    usage[run] = {
      cpuMillis: Math.max(0, Math.round((used * TICK_MS) / seconds)),
      memBytes: 1024 * sum([...now.keys()].map((pid) => Number(kibibytes.get(pid) ?? 0))),
    };
  }
  return usage;
}
