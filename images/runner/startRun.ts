import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Process } from '../../common/model/processes/plan.ts';
import { openOutputs } from './outputs.ts';
import type { TaskLog } from './taskLog.ts';

export interface RunPlace {
  /** The runner's own folder. */
  readonly dir: string;
  readonly sandbox: string;
  readonly workingDir: string;
  readonly env: NodeJS.ProcessEnv;
  readonly log: TaskLog;
}

interface RunEnd {
  readonly exitCode: number;
  readonly note?: string;
}

export interface RunHandle {
  /** Never rejects: a program that cannot be started is a failed run. */
  readonly ended: Promise<RunEnd>;
  /** Undefined if the program could not be started. */
  readonly pid: number | undefined;
  signal(signal: NodeJS.Signals): void;
}

const POLL_MS = 50;

/** Starts one run in a process group of its own. The whole group ends with the run. */
export function startRun(
  { spec, run }: { readonly spec: Process; readonly run: number },
  { dir, sandbox, workingDir, env, log }: RunPlace,
): RunHandle {
  const [program = '', ...args] = spec.command;
  const own = { MEZZO_PROCESS: spec.name, MEZZO_PROCESS_RUN: String(run), MEZZO_SANDBOX: sandbox };
  const outputs = openOutputs(dir, env['PATH'], log.writerOf(spec.name, run));
  let child: ChildProcess | undefined;
  let isStopping = false;

  async function live(): Promise<RunEnd> {
    child = spawn(program, args, {
      cwd: workingDir,
      env: { ...env, ...own },
      stdio: ['ignore', ...outputs.stdio],
      detached: true,
    });
    outputs.attach(child);
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    // A shell dies of SIGTERM immediately, while its program may need the whole grace period.
    if (isStopping) while (signalGroup(child, 0)) await sleep(POLL_MS);
    else signalGroup(child, 'SIGKILL');
    return { exitCode: code ?? 128 + constants.signals[signal] };
  }

  return {
    ended: live()
      .catch((error: unknown) => startFailure(error as NodeJS.ErrnoException, program, workingDir))
      .then((end) => outputs.drain().then(() => end)),
    pid: child?.pid,
    signal(signal) {
      isStopping = true;
      signalGroup(child, signal);
    },
  };
}

/** Returns false if the group has no process left. */
function signalGroup(leader: ChildProcess | undefined, signal: NodeJS.Signals | 0): boolean {
  try {
    return leader?.pid !== undefined && process.kill(-leader.pid, signal);
  } catch {
    return false;
  }
}

const MAX_PATH_SHOWN = 100;

/** Uses the exit codes of a shell. */
function startFailure(
  { code }: NodeJS.ErrnoException,
  program: string,
  workingDir: string,
): RunEnd {
  const shown = program.slice(0, MAX_PATH_SHOWN);
  if (!existsSync(workingDir))
    return {
      exitCode: 126,
      note: `the working directory ${workingDir.slice(0, MAX_PATH_SHOWN)} does not exist`,
    };
  if (code === 'ENOENT' && /\s/.test(program))
    return {
      exitCode: 127,
      note: `the program "${shown}" was not found; for a command line, use shell`,
    };
  if (code === 'ENOENT')
    return { exitCode: 127, note: `the program ${shown} or its interpreter was not found` };
  const why = code === 'EACCES' ? 'permission denied' : code;
  return { exitCode: 126, note: `the program ${shown} could not be started: ${why}` };
}
