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
import { attemptHeadings, retriedInstances } from './logAttempts.ts';
import { formatLine, type LogLine, type LogStyle, logLines } from './logLines.ts';
import { jobSource, type LogSource, ownerSource } from './logSource.ts';
import { checkProcess, linesOfProcess } from './processFilter.ts';
import { containersOf, isOver } from './taskStatus.ts';

const POLL_MS = 2_000;

/**
 * Maximum number of tasks followed concurrently. Each container needs its own connection to the API
 * server.
 */
const MAX_FOLLOWED = 100;

/** Maximum number of a job's Pods that are read in order. Each needs its own run of kubectl. */
const MAX_ORDERED = 100;

/** Matches kubectl's error for a container that has not started, which is not a failure. */
const NOT_STARTED = /(?: in pod "(\S+)")? is waiting to start/;

interface LogReader extends LogSource {
  readonly cluster: Cluster;
  readonly style: LogStyle;
  readonly hasTimestamps: boolean;
  /** The only container to read. */
  readonly container: string | undefined;
  /** The Pods that existed when the command began. */
  readonly firstPods: readonly PodObject[];
  /** Headings go to standard error, because scripts parse standard output. */
  readonly headingOf: ((line: LogLine) => string | undefined) | undefined;
  /** Chooses the lines to print. */
  readonly filter: (lines: AsyncIterable<LogLine>) => AsyncIterable<LogLine>;
}

/**
 * Runs `kubectl logs` to completion with each list of arguments in turn. Returns false if a log
 * could not be read; kubectl has already printed the reason.
 */
async function stream(
  { cluster, style, hasTimestamps, filter, firstPods, headingOf }: LogReader,
  calls: readonly (readonly string[])[],
): Promise<boolean> {
  const flags = ['--prefix', '--ignore-errors', ...(hasTimestamps ? ['--timestamps'] : [])];
  const ended = new Set(firstPods.filter(isOver).map(({ metadata }) => metadata.name));
  let isRead = true;
  async function* lines(): AsyncIterable<LogLine> {
    for (const args of calls) {
      const child = spawn('kubectl', cluster.argsOf('logs', ...flags, ...args), {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const closed = once(child, 'close');
      yield* logLines(child.stdout.setEncoding('utf8'), hasTimestamps);
      await closed;
      if (child.exitCode !== 0) isRead = false;
    }
  }
  for await (const line of filter(lines())) {
    const heading = headingOf?.(line);
    if (heading !== undefined) printNote(heading);
    if (line.pod === undefined && line.text.startsWith('error: ')) {
      const [notStarted, pod = ''] = NOT_STARTED.exec(line.text) ?? [];
      if (notStarted === undefined) isRead = false;
      printNote(
        ended.has(pod) ? `Pod ${pod} ended before all its containers had started` : line.text,
      );
    } else process.stdout.write(`${formatLine(line, style)}\n`);
  }
  return isRead;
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
    if (!(await stream(reader, [args]))) isRead = false;
    open.delete(life);
  };
  for (let pods = reader.firstPods; ; pods = await reader.pods()) {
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
    const isOrdered = pods.every(isOver) && retriedInstances(pods).size > 0;
    for (const life of fresh) {
      seen.add(life.id);
      open.add(life);
      if (isOrdered) await print(life, chosen);
      else void print(life, chosen);
    }
    // --tail and --since apply only to containers that had started before the first poll.
    chosen = [];
    if (open.size === 0 && pods.every(isOver)) {
      const end = await reader.endAfter(pods);
      if (end !== undefined) return end === 'deleted' || isRead;
    }
    await sleep(POLL_MS);
  }
}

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
  const { selector, container, name, firstPods: pods } = reader;
  if (pods.length === 0) return true;
  const containers = container === undefined ? '--all-containers' : `--container=${container}`;
  const read = (targets: readonly string[]): Promise<boolean> =>
    stream(
      reader,
      targets.map((target) => [target, containers, ...flags]),
    );
  if (selector !== undefined) {
    // With a selector, kubectl reads the Pods in random order.
    if (retriedInstances(pods).size === 0) return await read([selector]);
    if (pods.length <= MAX_ORDERED) return await read(pods.map(({ metadata }) => metadata.name));
    printNote(
      `the logs of more than ${MAX_ORDERED} Pods are not sorted; choose fewer with --instance`,
    );
    return await read([selector]);
  }
  const started = pods.filter((pod) =>
    livesOf(pod).some((life) => life.container === (container ?? life.container)),
  );
  if (started.length === 0) printNote(`no such Pod has started; see mezzo job status ${name}`);
  return await read(started.map(({ metadata }) => metadata.name));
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
  const firstPods = await target.pods();
  if (firstPods.length === 0)
    printNote(
      `found no Pod to read; for ended tasks see mezzo task history ${name} and mezzo task links ${name}, for waiting ones mezzo job status ${name}`,
    );
  if (container !== undefined) checkContainer(container, firstPods);
  const isFiltered = typeof source === 'string';
  if (isFiltered) checkProcess(source, firstPods);
  const ownTail = isFiltered && follows !== true && Number(tail) >= 0 ? Number(tail) : undefined;
  const onEmpty = (): void => {
    if (isFiltered && follows !== true)
      printNote(`no output of ${source} was found; mezzo task status ${name} shows whether it ran`);
  };
  const reader: LogReader = {
    ...target,
    cluster,
    container,
    firstPods,
    headingOf: target.selector === undefined ? undefined : attemptHeadings(firstPods),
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
