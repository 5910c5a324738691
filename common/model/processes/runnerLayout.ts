/** What the operator, the runner and the readers of a task's Pod agree on. */

/** Name of the init container that installs the runner, and of the volume that it fills. */
export const RUNNER_NAME = 'mezzo-runner';

/** Mount path of that volume. */
export const RUNNER_DIR = '/.mezzo';

/**
 * Entries of the volume. None is called `node`, so that a process that runs `pkill node` does not
 * kill its runner.
 */
export const RUNNER_FILES = {
  /** Hides the environment, and passes its arguments to the loader. */
  launcher: 'mezzo-runner',
  loader: 'lib/mezzo-runner',
  libraries: 'lib',
  engine: 'engine',
  program: 'runner.mjs',
  sandbox: 'sandbox',
  /** A link to the engine, which the runner removes when the task's result is known. */
  active: 'active',
  /** A link to the engine, which exists while a task with `judgesHealth` works. */
  ready: 'ready',
  /** A line `PID process/run` for each running process. The PID is also its session's id. */
  runs: 'runs',
} as const;

const loaderIn = (dir: string): readonly string[] => [
  `${dir}/${RUNNER_FILES.launcher}`,
  '--library-path',
  `${dir}/${RUNNER_FILES.libraries}`,
];

/** Succeeds while the link exists. The loader serves as `test -e`, which an image may lack. */
export const probeCommand = (dir: string, link: 'active' | 'ready'): readonly string[] => [
  ...loaderIn(dir),
  '--list',
  `${dir}/${RUNNER_FILES[link]}`,
];

/** True for a probe that runs `probeCommand`. */
export const isRunnerProbe = (probe?: {
  readonly exec?: { readonly command: readonly string[] };
}): boolean => probe?.exec?.command[0] === `${RUNNER_DIR}/${RUNNER_FILES.launcher}`;

/** Starts the runner with its own loader and libraries, so that it needs nothing from the image. */
export const runnerCommand = (dir: string): readonly string[] => [
  ...loaderIn(dir),
  `${dir}/${RUNNER_FILES.engine}`,
  '--openssl-config=/dev/null',
  // These three keep the runner's memory small, however much its processes write.
  '--max-semi-space-size=1',
  '--max-lazy',
  '--v8-pool-size=1',
  `${dir}/${RUNNER_FILES.program}`,
  'run',
  dir,
];

/** The environment variable that holds the task's `Plan` as JSON. */
export const PLAN_VARIABLE = 'MEZZO_PROCESSES';

/** Annotations of a Pod that has a runner. */
export const RUNNER_ANNOTATION = {
  /** The names of the processes in their order, separated by commas. */
  processes: 'mezzo.dev/processes',
  /** The part of the Pod's requests that is for the runner: `mem 64Mi, disk 160Mi`. */
  adds: 'mezzo.dev/runner-adds',
  /** The processes whose failed runs make the task unready, separated by commas. */
  judged: 'mezzo.dev/judged-processes',
} as const;

/** Returns the names of a Pod's processes; none if it has no runner. */
export const processNamesOf = (pod: {
  readonly metadata: { readonly annotations?: { readonly [name: string]: string } | undefined };
}): readonly string[] => pod.metadata.annotations?.[RUNNER_ANNOTATION.processes]?.split(',') ?? [];
