import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../cluster.ts';
import type { Call, CommandEntry } from '../command.ts';
import { findJob } from '../job/findJob.ts';
import { selectorOf } from '../job/podsOf.ts';
import type { JobObject, PodObject } from '../objects.ts';
import { instanceIn } from './instanceIn.ts';
import { checkProcess, linesOfProcess } from './processFilter.ts';
import { containersOf } from './taskStatus.ts';

const POLL_MS = 2_000;

/**
 * Maximum number of tasks followed concurrently. Each container needs its own connection to the API
 * server.
 */
const MAX_FOLLOWED = 100;

const COLOURS = [36, 33, 32, 35, 34, 96, 93, 92, 95, 94] as const;

/**
 * Replaces the Pod and container prefix written by `kubectl logs --prefix` with the instance
 * number. Sidecar lines keep the container name. Other lines are returned unchanged.
 */
export function labelledLine(line: string, job: string, coloured: boolean): string {
  const match = /^\[pod\/\S+-(\d+)-\d+\/(\S+)\] ?(.*)$/.exec(line);
  if (match === null) return line;
  const [, instance = '', container = '', text = ''] = match;
  const label = `${job}/${instance}${container === MAIN_CONTAINER ? '' : ` ${container}`}`;
  const colour = COLOURS[Number(instance) % COLOURS.length];
  return coloured ? `\x1b[${colour}m${label}\x1b[0m ${text}` : `${label} ${text}`;
}

/** Name of the main container in a job that uses `template`. */
const MAIN_CONTAINER = 'task';

/**
 * Matches the error that kubectl prints inline when it cannot read a log. Excludes the error for a
 * container that has not started, because that is not a failure.
 */
const READ_ERROR = /^error: (?!.* is waiting to start)/;

interface LogReader {
  readonly cluster: Cluster;
  readonly job: JobObject;
  /** Chooses the lines to print. */
  readonly filter: (lines: AsyncIterable<string>) => AsyncIterable<string>;
}

/**
 * Runs `kubectl logs` to completion. Returns false if a log could not be read; kubectl has already
 * printed the reason.
 */
async function stream(
  { cluster, job, filter }: LogReader,
  args: readonly string[],
): Promise<boolean> {
  const child = spawn('kubectl', cluster.argsOf('logs', '--prefix', '--ignore-errors', ...args), {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  const coloured = process.stdout.isTTY && process.env['NO_COLOR'] === undefined;
  let isRead = true;
  for await (const line of filter(createInterface({ input: child.stdout }))) {
    const isUnread = READ_ERROR.test(line);
    if (isUnread) isRead = false;
    const output = isUnread ? process.stderr : process.stdout;
    output.write(`${labelledLine(line, job.metadata.name, coloured)}\n`);
  }
  await closed;
  return isRead && child.exitCode === 0;
}

/** One run of a container: `kubectl logs --follow` ends when the container restarts. */
interface ContainerRun {
  readonly id: string;
  readonly pod: string;
  readonly container: string;
}

/**
 * Returns the latest run of each container in a task. Containers that have not started are omitted.
 */
export const livesOf = (task: PodObject): readonly ContainerRun[] =>
  containersOf(task)
    .filter(({ state, restartCount }) => state?.waiting === undefined || restartCount > 0)
    .map(({ name, restartCount }) => ({
      id: `${task.metadata.name} ${name} ${restartCount}`,
      pod: task.metadata.name,
      container: name,
    }));

/**
 * Follows the logs of current and new tasks until the job is deleted or ends. Returns false if some
 * logs could not be read.
 */
async function follow(
  reader: LogReader,
  selector: string,
  flags: readonly string[],
): Promise<boolean> {
  const { cluster, job } = reader;
  const { name } = job.metadata;
  const seen = new Set<string>();
  const open = new Set<ContainerRun>();
  let chosen = flags;
  let isRead = true;
  const print = async (life: ContainerRun, more: readonly string[]): Promise<void> => {
    const args = [life.pod, `--container=${life.container}`, '--follow', ...more];
    if (!(await stream(reader, args))) isRead = false;
    open.delete(life);
  };
  for (;;) {
    const pods = await cluster.list<PodObject>('pods', selector);
    const fresh = pods.flatMap(livesOf).filter(({ id }) => !seen.has(id));
    const tasks = new Set([...open, ...fresh].map(({ pod }) => pod)).size;
    if (tasks > MAX_FOLLOWED)
      throw new Error(
        `cannot follow ${tasks} tasks: the limit is ${MAX_FOLLOWED}; choose one with --instance`,
      );
    for (const life of fresh) {
      seen.add(life.id);
      open.add(life);
      void print(life, chosen);
    }
    // --tail and --since apply only to containers that had started before the first poll.
    chosen = [];
    if (open.size === 0 && pods.every(({ status }) => isOver(status?.phase))) {
      if ((await cluster.find(`${job.kind}.mezzo.dev/${name}`)).length === 0) return true;
      if (job.kind === 'AdhocJob' && pods.length > 0) return isRead;
    }
    await sleep(POLL_MS);
  }
}

const isOver = (phase: string | undefined): boolean => phase === 'Succeeded' || phase === 'Failed';

async function logs({ cluster, args: [name = ''], options }: Call): Promise<undefined> {
  const { tail, since, follow: follows, process: source } = options;
  const instance = instanceIn(options);
  const job = await findJob(cluster, name);
  const selector = selectorOf(job, instance);
  const isFiltered = typeof source === 'string';
  if (isFiltered) checkProcess(source, await cluster.list<PodObject>('pods', selector));
  const ownTail = isFiltered && follows !== true && Number(tail) >= 0 ? Number(tail) : undefined;
  const onEmpty = (): void => {
    if (isFiltered && follows !== true)
      process.stderr.write(
        `no output of ${source} was found; mezzo task status ${name} shows whether it ran\n`,
      );
  };
  const reader: LogReader = {
    cluster,
    job,
    filter: (lines) =>
      isFiltered ? linesOfProcess(lines, source, { tail: ownTail, onEmpty }) : lines,
  };
  const flags = [
    `--tail=${typeof tail === 'string' && ownTail === undefined ? tail : -1}`,
    ...(typeof since === 'string' ? [`--since=${since}`] : []),
  ];
  const isRead =
    follows === true
      ? await follow(reader, selector, flags)
      : await stream(reader, [selector, '--all-containers', ...flags]);
  if (!isRead) throw new Error(`not all logs of ${job.metadata.name} could be read`);
  return undefined;
}

export const LOGS_COMMAND: CommandEntry = {
  usage: 'task logs <job>',
  does: 'logs of all instances of a job, in one stream',
  options: [
    ['-f, --follow', 'streams new lines, including those from instances that start later'],
    ['--instance <number>', 'one instance only'],
    ['--process <name>', 'one process only, or one of its runs: fetch, fetch/0'],
    [
      '--tail <lines>',
      'number of recent lines to show per task; with --follow, the lines of all processes count',
    ],
    ['--since <duration>', 'lines newer than 5s, 2m or 3h'],
  ],
  run: logs,
};
