import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, type Options, UsageError } from '../command.ts';
import { onlyOwner, orOwner } from '../guest/orOwner.ts';
import { findTasks } from '../job/findTarget.ts';
import { isCurrent } from '../job/podsOf.ts';
import type { PodObject } from '../objects.ts';
import { printNote } from '../terminal.ts';
import { instanceIn } from './instanceIn.ts';
import { formatLine, type LogLine, type LogStyle, logLines } from './logLines.ts';
import { jobSource, type LogSource, ownerSource } from './logSource.ts';
import { checkProcess, linesOfProcess } from './processFilter.ts';
import { containersOf } from './taskStatus.ts';

const POLL_MS = 2_000;

/**
 * Maximum number of tasks followed concurrently. Each container needs its own connection to the API
 * server.
 */
const MAX_FOLLOWED = 100;

/**
 * Matches the error that kubectl prints inline when it cannot read a log. Excludes the error for a
 * container that has not started, because that is not a failure.
 */
const READ_ERROR = /^error: (?!.* is waiting to start)/;

interface LogReader extends LogSource {
  readonly cluster: Cluster;
  readonly style: LogStyle;
  readonly hasTimestamps: boolean;
  /** The only container to read. */
  readonly container: string | undefined;
  /** Chooses the lines to print. */
  readonly filter: (lines: AsyncIterable<LogLine>) => AsyncIterable<LogLine>;
}

/**
 * Runs `kubectl logs` to completion. Returns false if a log could not be read; kubectl has already
 * printed the reason.
 */
async function stream(
  { cluster, style, hasTimestamps, filter }: LogReader,
  args: readonly string[],
): Promise<boolean> {
  const flags = ['--prefix', '--ignore-errors', ...(hasTimestamps ? ['--timestamps'] : [])];
  const child = spawn('kubectl', cluster.argsOf('logs', ...flags, ...args), {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  let isRead = true;
  for await (const line of filter(logLines(child.stdout.setEncoding('utf8'), hasTimestamps))) {
    if (line.pod === undefined && line.text.startsWith('error: ')) {
      if (READ_ERROR.test(line.text)) isRead = false;
      printNote(line.text);
    } else process.stdout.write(`${formatLine(line, style)}\n`);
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
async function follow(reader: LogReader, flags: readonly string[]): Promise<boolean> {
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
    const pods = await reader.pods();
    // Kept Pods have no new lines, and must not count towards the limit.
    const fresh = (pods.some(isCurrent) ? pods.filter(isCurrent) : pods)
      .flatMap(livesOf)
      .filter(
        ({ id, container }) => !seen.has(id) && container === (reader.container ?? container),
      );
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
      const end = await reader.endAfter(pods);
      if (end !== undefined) return end === 'deleted' || isRead;
    }
    await sleep(POLL_MS);
  }
}

const isOver = (phase: string | undefined): boolean => phase === 'Succeeded' || phase === 'Failed';

function checkRange({ tail, since }: Options): void {
  if (typeof tail === 'string' && !/^(-1|\d{1,18})$/.test(tail))
    throw new UsageError(`--tail ${tail} is not a number of lines`);
  if (typeof since === 'string' && !/^(0|(\d*\.?\d+([num]?s|m|h))+)$/.test(since))
    throw new UsageError(`--since ${since} is not a duration such as 5s, 2m or 3h`);
}

function checkContainer(container: string, pods: readonly PodObject[]): void {
  const names = new Set(pods.flatMap(containersOf).map(({ name }) => name));
  if (names.size > 0 && !names.has(container))
    throw new UsageError(
      `the tasks have no container ${container}; choose one of ${[...names].join(', ')}`,
    );
}

function logStyle(job: string | undefined, { output }: Options): LogStyle {
  const isTerminal = process.stdout.isTTY;
  return {
    job,
    output,
    isTerminal,
    isColoured: isTerminal && process.env['NO_COLOR'] === undefined,
  };
}

/** Prints the logs that exist now. Returns false if some could not be read. */
async function printOnce(reader: LogReader, flags: readonly string[]): Promise<boolean> {
  const { selector, container, name } = reader;
  const containers = container === undefined ? '--all-containers' : `--container=${container}`;
  if (selector !== undefined) return await stream(reader, [selector, containers, ...flags]);
  const started = (await reader.pods()).filter((pod) =>
    livesOf(pod).some((life) => life.container === (container ?? life.container)),
  );
  if (started.length === 0) printNote(`no such Pod has started; see mezzo job status ${name}`);
  let isRead = true;
  for (const { metadata } of started)
    if (!(await stream(reader, [metadata.name, containers, ...flags]))) isRead = false;
  return isRead;
}

async function jobLogs(call: Call): Promise<undefined> {
  const { cluster, args, options } = call;
  const instance = instanceIn(options);
  checkRange(options);
  return await logs(jobSource(cluster, await findTasks(cluster, args[0] ?? ''), instance), call);
}

async function logs(
  target: LogSource,
  { cluster, args: [name = ''], options }: Call,
): Promise<undefined> {
  const { tail, since, follow: follows, process: source } = options;
  const container = options['container']?.toString();
  if (container !== undefined) checkContainer(container, await target.pods());
  const isFiltered = typeof source === 'string';
  if (isFiltered) checkProcess(source, await target.pods());
  const ownTail = isFiltered && follows !== true && Number(tail) >= 0 ? Number(tail) : undefined;
  const onEmpty = (): void => {
    if (isFiltered && follows !== true)
      printNote(`no output of ${source} was found; mezzo task status ${name} shows whether it ran`);
  };
  const reader: LogReader = {
    ...target,
    cluster,
    container,
    style: logStyle(target.selector === undefined ? undefined : target.name, options),
    hasTimestamps: options['timestamps'] === true,
    filter: (lines) =>
      isFiltered ? linesOfProcess(lines, source, { tail: ownTail, onEmpty }) : lines,
  };
  const flags = [
    `--tail=${typeof tail === 'string' && ownTail === undefined ? tail : -1}`,
    ...(typeof since === 'string' ? [`--since=${since}`] : []),
  ];
  const isRead = await (follows === true ? follow : printOnce)(reader, flags);
  if (!isRead) throw new Error(`not all logs of ${target.name} could be read`);
  return undefined;
}

const JOB_LOGS: CommandEntry = {
  usage: 'task logs <job>',
  does: 'logs of all instances of a job, or of deployment/web and the like, in one stream; with -o json, one object per line',
  options: [
    ['-f, --follow', 'streams new lines, including those from instances that start later'],
    ['--instance <number>', 'one instance only'],
    ['--process <name>', 'one process only, or one of its runs: fetch, fetch/0'],
    [
      '--tail <lines>',
      'number of recent lines to show per task; with --follow, the lines of all processes count',
    ],
    ['--since <duration>', 'lines newer than 5s, 2m or 3h'],
    ['--timestamps', 'prints the time of each line'],
    ['-c, --container <name>', 'one container only'],
  ],
  run: jobLogs,
};

export const LOGS_COMMAND: CommandEntry = orOwner(JOB_LOGS, (owners, call) =>
  logs(ownerSource(call.cluster, onlyOwner(owners), instanceIn(call.options)), call),
);
