import { type ChildProcess, fork } from 'node:child_process';

/** `search` tries the mutants test by test. `once` loads and runs the file with all of them on. */
export interface Job {
  readonly kind: 'search' | 'once';
  readonly file: string;
  readonly mutants: readonly string[];
}

/** `deferred` mutants ran, but only a job of the kind `once` can try them. */
type Finding = 'covered' | 'killed' | 'deferred';

export type Note =
  | { readonly kind: Finding | 'trying'; readonly mutants: readonly string[] }
  | { readonly kind: 'ended'; readonly hasFailed: boolean; readonly rss: number };

export interface JobResult extends Readonly<Record<Finding, Set<string>>> {
  hasFailed: boolean;
  /** If the worker hung or crashed: the mutants that were on. */
  stuckWith?: readonly string[];
}

/** No quick test is silent for so long, unless a mutant makes it hang. */
const SILENCE_MS = 60_000;
/** Jest never frees the modules that it has loaded, so a worker of this size is replaced. */
const MAX_RSS_BYTES = 1.5e9;

let worker: ChildProcess | undefined;

export function stopWorker(): void {
  worker?.kill('SIGKILL');
  worker = undefined;
}

/** Runs one job at a time, in a process that can be killed. */
export function runJob(job: Job): Promise<JobResult> {
  worker ??= fork(new URL('worker.ts', import.meta.url), {
    execArgv: ['--experimental-vm-modules', '--no-warnings', '--max-old-space-size=3000'],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const child = worker;
  const result: JobResult = {
    covered: new Set(),
    killed: new Set(),
    deferred: new Set(),
    hasFailed: true,
  };
  let on = job.kind === 'once' ? job.mutants : [];
  return new Promise((resolve) => {
    const end = (ending: Partial<JobResult>, isSpent: boolean): void => {
      clearTimeout(timer);
      child.removeAllListeners('message').off('exit', giveUp);
      if (isSpent) stopWorker();
      resolve({ ...result, ...ending });
    };
    const giveUp = (): void => end({ stuckWith: on }, true);
    const timer = setTimeout(giveUp, SILENCE_MS);
    child.on('exit', giveUp).on('message', (note: Note) => {
      timer.refresh();
      if (note.kind === 'ended') end({ hasFailed: note.hasFailed }, note.rss > MAX_RSS_BYTES);
      else if (note.kind === 'trying') on = note.mutants;
      else for (const id of note.mutants) result[note.kind].add(id);
    });
    child.send(job);
  });
}
