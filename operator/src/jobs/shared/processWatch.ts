import { describeFailingProcess } from '../../../../common/model/processes/failingProcess.ts';
import { planOf } from '../../../../common/model/processes/plan.ts';
import { canHideFailure } from '../../../../common/model/processes/probation.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PodLogs } from '../../../../common/ports/podLogs.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { Semaphore } from '../../../../common/system/semaphore.ts';
import { withCondition } from '../../runtime/rules/conditions.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { tasksOf } from './gatherJob.ts';
import { hasEnded } from './isStarting.ts';
import type { JobMemory } from './jobMemory.ts';
import { readProcessTable } from './readProcessTable.ts';
import type { JobFacts, JobStatus } from './types.ts';

/** A job has this condition only while a process of a living task fails. It is then False. */
const PROCESSES_WORKING = 'ProcessesWorking';

/** Logs are read more rarely as the tasks get older, because most faults show at the start. */
const INTERVAL_MS = { least: 15_000, whileFailing: 30_000, most: 300_000 };
const TASKS_PER_READ = 3;
const CONCURRENT_READS = 4;

interface Sources {
  readonly world: World;
  readonly podLogs: PodLogs | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

interface Failure {
  readonly task: string;
  readonly message: string;
}

interface Watched {
  /** Infinity during a read. */
  readMs: number;
  reads: number;
  newestTaskMs: number;
  /** Null if no process fails. Undefined until this leader has read a log. */
  failure?: Failure | null;
}

export interface ProcessReport {
  /** Null if no process fails. Undefined if that is unknown, so that the stored condition stays. */
  readonly failure: Failure | null | undefined;
  readonly dueAtMs?: number | undefined;
}

const isAlive = ({ state: { state } }: TaskView): boolean =>
  state === 'RUNNING' || state === 'STARTING';

/**
 * Finds processes that fail while their task lives on. The Pod does not show that, and the runners
 * of all releases report it only in their log. Reads run beside the reconcile, and never delay it.
 */
export class ProcessWatch {
  readonly #sources: Sources;
  readonly #jobs = new WeakMap<JobMemory, Watched>();
  readonly #permits = new Semaphore(CONCURRENT_READS);

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** `tasks` may be a part of the job's tasks. `onRead` asks for another reconcile. */
  of(
    job: JobObject,
    { memory, tasks }: { readonly memory: JobMemory; readonly tasks: readonly TaskView[] },
    onRead: () => void,
  ): ProcessReport {
    const { template } = job.spec;
    if (template?.processes === undefined || hasEnded(job) || !canHideFailure(planOf(template)))
      return { failure: null };
    const nowMs = this.#sources.clock.nowMs();
    const watched = this.#jobs.get(memory) ?? { readMs: nowMs, reads: 0, newestTaskMs: nowMs };
    this.#jobs.set(memory, watched);
    for (const task of tasks) {
      watched.newestTaskMs = Math.max(watched.newestTaskMs, task.createdAtMs);
      if (task.key === watched.failure?.task && !isAlive(task)) watched.failure = null;
    }
    const dueAtMs = dueMsOf(watched);
    if (dueAtMs > nowMs) return { failure: watched.failure, dueAtMs };
    watched.readMs = Number.POSITIVE_INFINITY;
    const ignored = planOf(template).processes.flatMap((each) => (each.ephemeral ? each.name : []));
    void this.#read(job, watched, ignored).then(onRead);
    return { failure: watched.failure };
  }

  async #read(job: JobObject, watched: Watched, ignored: readonly string[]): Promise<void> {
    const { world, clock, log } = this.#sources;
    try {
      const sample = sampleOf(tasksOf(world, job.metadata.uid ?? '').filter(isAlive), watched);
      const found = await Promise.all(sample.map((task) => this.#failureIn(task, ignored)));
      // The first task is the one that failed before, so only its log can show the recovery.
      const isKnown = sample.length === 0 || found[0] !== undefined;
      const failure = found.find(Boolean) ?? (isKnown ? null : watched.failure);
      if (failure !== undefined) watched.failure = failure;
    } catch (error) {
      log.error('cannot examine the processes of a job', { job: job.metadata.name, error });
    }
    watched.reads += 1;
    watched.readMs = clock.nowMs();
  }

  /** Returns undefined if the log cannot be read. */
  async #failureIn(task: TaskView, ignored: readonly string[]) {
    const { podLogs, clock, log } = this.#sources;
    const release = await this.#permits.acquire();
    try {
      const table = await readProcessTable(podLogs, task);
      const text = describeFailingProcess(table, ignored, clock.nowMs());
      const message = `instance ${task.instance} on ${task.agent}: ${text}; its output is in the log of Pod ${task.pod.metadata.name}`;
      return text === undefined ? null : { task: task.key, message };
    } catch (error) {
      if (!isKubeError(error)) throw error;
      log.debug('cannot read the log of a task', { task: task.key, error });
      return undefined;
    } finally {
      release();
    }
  }
}

function dueMsOf({ readMs, newestTaskMs, failure }: Watched): number {
  const most = failure ? INTERVAL_MS.whileFailing : INTERVAL_MS.most;
  return readMs + Math.min(Math.max((readMs - newestTaskMs) / 2, INTERVAL_MS.least), most);
}

/** Chooses the task that failed last or else the newest, and the next others in turn. */
function sampleOf(alive: readonly TaskView[], { failure, reads }: Watched): readonly TaskView[] {
  const isFailing = ({ key }: TaskView): number => Number(key === failure?.task);
  const [first, ...others] = alive.toSorted(
    (left, right) => isFailing(right) - isFailing(left) || right.createdAtMs - left.createdAtMs,
  );
  const from = (reads * (TASKS_PER_READ - 1)) % Math.max(1, others.length);
  const inTurn = [...others.slice(from), ...others.slice(0, from)];
  return first === undefined ? [] : [first, ...inTurn].slice(0, TASKS_PER_READ);
}

/** Sets or removes the condition ProcessesWorking. */
export function withProcesses<Status extends JobStatus>(
  status: Status,
  { generation, nowMs }: Pick<JobFacts<unknown, unknown>, 'generation' | 'nowMs'>,
  { failure }: ProcessReport,
): Status {
  const { conditions } = status;
  if (failure === undefined) return status;
  if (failure === null) {
    const others = conditions?.filter(({ type }) => type !== PROCESSES_WORKING);
    return others?.length === conditions?.length ? status : { ...status, conditions: others };
  }
  const { message } = failure;
  const next = {
    type: PROCESSES_WORKING,
    status: 'False',
    reason: 'ProcessFailing',
    message,
  } as const;
  return { ...status, conditions: withCondition(conditions, next, generation, isoTime(nowMs)) };
}
