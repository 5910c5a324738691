/** One process of a task, with its defaults filled in. A limit of 0 means no limit. */
export interface Process {
  readonly name: string;
  readonly command: readonly string[];
  readonly after: readonly string[];
  readonly daemon: boolean;
  readonly ephemeral: boolean;
  readonly final: boolean;
  readonly maxFailures: number;
  /** Time from the end of a run to the start of the next. */
  readonly pauseMs: number;
}

/** A POST that asks the task's program to exit. */
export interface ShutdownCall {
  readonly port: number;
  readonly path: string;
  /** Time that the program gets after it has answered. */
  readonly waitMs: number;
}

/** Everything that the runner needs to know about a task. A limit of 0 means no limit. */
export interface Plan {
  readonly processes: readonly Process[];
  readonly maxFailures: number;
  readonly maxConcurrency: number;
  readonly calls: readonly ShutdownCall[];
  readonly killGraceMs: number;
  readonly finalizationMs: number;
  readonly workingDir?: string | undefined;
  /** Set for a service without a health check; see `health.ts`. */
  readonly judgesHealth?: boolean;
  /** The operator sets this if an update starts the task and `judgesHealth` is true. */
  readonly probation?: ProcessProbation | undefined;
}

/** An update requires some processes of a new task to work, even if `maxFailures` lets them fail. */
export interface ProcessProbation {
  /** Each of these processes must work once. The list includes those that they name in `after`. */
  readonly processes: readonly string[];
  /** How long the update watches a ready task. */
  readonly watchMs: number;
  /** How long the update waits for the task to become ready. */
  readonly deadlineMs: number;
}

/** True for a process that decides the task's result. */
export const isOrdinary = ({ final, ephemeral }: Process): boolean => !final && !ephemeral;

type Optional<T> = { readonly [Field in keyof T]?: T[Field] | undefined };

type WrittenProcess = Pick<Process, 'name'> &
  Optional<Omit<Process, 'name' | 'pauseMs'> & { shell: string; minDurationSeconds: number }>;

type WrittenShutdown = { readonly port: string } & Optional<typeof SHUTDOWN_DEFAULTS>;

/** The fields of a job's template that a plan is made of. */
export type ProcessTemplate = Optional<{
  processes: readonly WrittenProcess[];
  runner: Optional<typeof RUNNER_DEFAULTS & { shutdown: WrittenShutdown; workingDir: string }>;
  ports: readonly { readonly name: string; readonly containerPort: number }[];
  killGraceSeconds: number;
}>;

/** Source of the defaults: Aurora `thermos/config/schema_base.py` and `HttpLifecycleConfig`. */
export const PROCESS_DEFAULTS = { maxFailures: 1, minDurationSeconds: 5 };
export const RUNNER_DEFAULTS = { maxFailures: 1, maxConcurrency: 0, finalizationSeconds: 30 };
export const SHUTDOWN_DEFAULTS = {
  quitPath: '/quitquitquit',
  quitSeconds: 5,
  abortPath: '/abortabortabort',
  abortSeconds: 5,
};

export const MAX_PROCESSES = 32;
export const PROCESS_NAME = '[A-Za-z0-9_][A-Za-z0-9_.-]*';

/** Converts a template to the runner's plan. It does not validate; see `processFaults`. */
export function planOf(template: ProcessTemplate): Plan {
  const { processes = [], runner = {}, killGraceSeconds = 30 } = template;
  return {
    processes: processes.map(withDefaults),
    maxFailures: runner.maxFailures ?? RUNNER_DEFAULTS.maxFailures,
    maxConcurrency: runner.maxConcurrency ?? RUNNER_DEFAULTS.maxConcurrency,
    calls: shutdownCalls(template),
    killGraceMs: killGraceSeconds * 1000,
    finalizationMs: (runner.finalizationSeconds ?? RUNNER_DEFAULTS.finalizationSeconds) * 1000,
    workingDir: runner.workingDir,
  };
}

const withDefaults = (written: WrittenProcess): Process => ({
  name: written.name,
  command: written.command ?? ['/bin/sh', '-c', written.shell ?? ''],
  after: written.after ?? [],
  daemon: written.daemon ?? false,
  ephemeral: written.ephemeral ?? false,
  final: written.final ?? false,
  maxFailures: written.maxFailures ?? PROCESS_DEFAULTS.maxFailures,
  pauseMs: (written.minDurationSeconds ?? PROCESS_DEFAULTS.minDurationSeconds) * 1000,
});

function shutdownCalls({ runner: { shutdown } = {}, ports }: ProcessTemplate): Plan['calls'] {
  const port = ports?.find(({ name }) => name === shutdown?.port)?.containerPort;
  if (shutdown === undefined || port === undefined) return [];
  const {
    quitPath = SHUTDOWN_DEFAULTS.quitPath,
    quitSeconds = SHUTDOWN_DEFAULTS.quitSeconds,
    abortPath = SHUTDOWN_DEFAULTS.abortPath,
    abortSeconds = SHUTDOWN_DEFAULTS.abortSeconds,
  } = shutdown;
  return [
    { port, path: quitPath, waitMs: quitSeconds * 1000 },
    { port, path: abortPath, waitMs: abortSeconds * 1000 },
  ];
}

export const CALL_TIMEOUT_MS = 1_000;
/** Ephemeral processes get this time to stop, even if the others have used up the grace period. */
export const MIN_HELPER_GRACE_MS = 2_000;

/** Returns the longest time from a stop request to the end of the last final process. */
export const longestStopMs = ({ calls, killGraceMs, finalizationMs, processes }: Plan): number =>
  calls.reduce((sum, { waitMs }) => sum + CALL_TIMEOUT_MS + waitMs, 0) +
  killGraceMs +
  (processes.some(({ ephemeral }) => ephemeral) ? MIN_HELPER_GRACE_MS : 0) +
  (processes.some(({ final }) => final) ? finalizationMs : 0);
