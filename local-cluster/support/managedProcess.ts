import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { processStartTime } from './processTable.ts';

/**
 * `parent`: the process dies with its parent, even if the parent is killed by kill -9. `detached`:
 * it keeps running.
 */
export type Lifetime = 'parent' | 'detached';

export interface ProcessSpec {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** Folder for `<name>.log` and `<name>.pid`. */
  readonly dir: string;
  readonly lifetime: Lifetime;
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Prefix of the command, such as `ip netns exec`. */
  readonly prefix?: readonly string[];
}

export interface ManagedProcess {
  readonly name: string;
  readonly pid: number;
  readonly logPath: string;
  /**
   * Returns the exit code or signal name after the process has exited, and undefined before that.
   */
  ended(): string | undefined;
  /** Sends SIGTERM, then SIGKILL after the grace period; resolves when the process is gone. */
  stop(graceMs?: number): Promise<void>;
  kill(signal: NodeJS.Signals): Promise<void>;
  logTail(lines?: number): Promise<string>;
}

/**
 * The content of a pid file. It identifies the process exactly, so that an unrelated process is
 * never killed.
 */
export interface PidRecord {
  readonly name: string;
  readonly pid: number;
  readonly startTime: string;
  /** The command to restart the process; absent if the process needs a custom environment. */
  readonly again?: Pick<ProcessSpec, 'command' | 'args' | 'cwd' | 'prefix'>;
}

const DEFAULT_GRACE_MS = 10_000;

/** Starts a process with its log and pid file in `spec.dir`. */
export async function startProcess(spec: ProcessSpec): Promise<ManagedProcess> {
  await mkdir(spec.dir, { recursive: true });
  const logPath = join(spec.dir, `${spec.name}.log`);
  const pidPath = join(spec.dir, `${spec.name}.pid`);
  const log = openSync(logPath, 'a');
  const words = [...tether(spec.lifetime), ...(spec.prefix ?? []), spec.command, ...spec.args];
  const [command = spec.command, ...args] = words;
  const child = spawn(command, args, {
    cwd: spec.cwd ?? spec.dir,
    env: spec.env ?? process.env,
    stdio: ['ignore', log, log],
    detached: true, // Use a separate process group, so that Ctrl-C reaches only this process, which then stops its children in order.
  });
  closeSync(log);
  let outcome: string | undefined;
  const gone = new Promise<void>((done) => {
    child.once('exit', (code, signal) => {
      outcome = signal ?? `code ${code}`;
      done();
    });
    child.once('error', (error) => {
      outcome = error.message;
      done();
    });
  });
  await new Promise<void>((done, failed) => child.once('spawn', done).once('error', failed));
  const pid = child.pid ?? 0;
  const { name, env, cwd, prefix } = spec;
  const again = {
    command: spec.command,
    args: spec.args,
    ...(cwd && { cwd }),
    ...(prefix && { prefix }),
  };
  const startTime = processStartTime(pid) ?? '';
  const record: PidRecord = { name, pid, startTime, ...(env === undefined && { again }) };
  writeFileSync(pidPath, `${JSON.stringify(record)}\n`);
  if (spec.lifetime === 'detached') child.unref();
  const end = async (signal: NodeJS.Signals, graceMs: number) => {
    if (outcome === undefined) child.kill(signal);
    const killer = setTimeout(() => child.kill('SIGKILL'), graceMs);
    await gone;
    clearTimeout(killer);
    if (ownsPidFile(pidPath, pid)) rmSync(pidPath);
  };
  return {
    name: spec.name,
    pid,
    logPath,
    ended: () => outcome,
    stop: (graceMs = DEFAULT_GRACE_MS) => end('SIGTERM', graceMs),
    kill: (signal) => end(signal, DEFAULT_GRACE_MS),
    logTail: async (lines = 15) =>
      (await readFile(logPath, 'utf8')).trimEnd().split('\n').slice(-lines).join('\n'),
  };
}

/**
 * Returns the error message for a process that exited unexpectedly, including the end of its log.
 */
export async function describeEnd(child: ManagedProcess): Promise<string> {
  return `${child.name} ended (${child.ended() ?? 'still running'}); its log ${child.logPath} ends with:\n${await child.logTail()}`;
}

/**
 * Whether the pid file still has this pid. A restarted process writes its new pid to the same file.
 */
function ownsPidFile(path: string, pid: number): boolean {
  try {
    return (JSON.parse(readFileSync(path, 'utf8')) as PidRecord).pid === pid;
  } catch {
    return false;
  }
}

const WATCH_PARENT =
  'parent=$1; self=$$; shift; (while kill -0 "$parent" && kill -0 "$self"; do sleep 1; done; kill -9 "$self") 2>/dev/null & exec "$@"';

/**
 * Returns a prefix that makes a command exit with this process, using a parent-death signal or a
 * watcher shell.
 */
function tether(lifetime: Lifetime): readonly string[] {
  if (lifetime === 'detached') return [];
  if (process.platform === 'linux' && existsSync('/usr/bin/setpriv')) {
    return ['/usr/bin/setpriv', '--pdeathsig', 'KILL', '--'];
  }
  return ['/bin/sh', '-c', WATCH_PARENT, 'tether', String(process.pid)];
}
