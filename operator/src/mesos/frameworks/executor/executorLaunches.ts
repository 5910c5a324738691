import { type FrameworkId, type TaskId, taskId } from '../../../../../common/model/ids.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';
import type { IdSource } from '../../../../../common/ports/idSource.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import type { LaunchRequest } from '../../../offers/types.ts';
import { TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import type { LaunchFailure } from '../../../tasks/launchFailure.ts';
import { taskPodName } from '../names.ts';
import { sharedPodFault } from '../pod/namedTemplate.ts';
import { persistentVolumesOf } from '../pod/persistentVolumes.ts';
import type { PodContext } from '../pod/podContext.ts';
import { metadataOf } from '../pod/podMetadata.ts';
import { portsFromOffers } from '../pod/ports.ts';
import { amountsOf, requirementsOf } from '../pod/taskResources.ts';
import { invalidTask, type RefusedTask } from '../status/refusedTask.ts';
import { reservedOf } from './executorAmounts.ts';
import { type ExecutorEntry, hasExecutorEnded, isExecutorAlive } from './executorEntry.ts';
import { executorTaskFault, mismatchFault } from './executorFaults.ts';
import type { ExecutorLinks } from './executorLinks.ts';
import { executorToPod } from './executorPod.ts';
import { newTask } from './executorRecord.ts';
import type { ExecutorUpdates } from './executorUpdates.ts';
import type { ExecutorWriter } from './executorWriter.ts';
import { joinFault, roleFault, tierFault } from './joinFault.ts';
import { JoiningTasks } from './joiningTasks.ts';

export interface ExecutorLaunchesOptions {
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly links: Pick<ExecutorLinks, 'endpointOf'>;
  readonly updates: Pick<ExecutorUpdates, 'entries'>;
  readonly records: Pick<ExecutorWriter, 'change'>;
}

/** An executor whose Pod is being created. */
interface StartingExecutor {
  readonly info: ExecutorInfo;
  /** The executor's first task. */
  readonly task: TaskId;
  readonly waiting: ((entry: ExecutorEntry | undefined) => void)[];
  cancel: CancelTimer | undefined;
}

/** A launch fails if its Pod is not in the cache after this time. */
const STARTING_LIMIT_MS = 120_000;
const GONE: LaunchFailure = {
  reason: 'AgentLost',
  message: 'the executor ended before the task reached it',
};

/**
 * Launches the tasks of custom executors. The first task creates the Pod. Later tasks are added to
 * that Pod, which is then resized.
 */
export class ExecutorLaunches {
  readonly #options: ExecutorLaunchesOptions;
  readonly #starting = new Map<string, StartingExecutor>();
  readonly #joins = new JoiningTasks();

  constructor(options: ExecutorLaunchesOptions) {
    this.#options = options;
  }

  /** The launch for the allocation cycle, or why the task is refused. */
  plan(
    info: TaskInfo,
    executor: ExecutorInfo,
    context: PodContext,
  ): Result<LaunchRequest, RefusedTask> {
    const task = info.task_id.value;
    const { id } = context.place;
    const fault = sharedPodFault(info) ?? executorTaskFault(info, executor, id);
    if (fault !== undefined) return refuse(invalidTask(task, fault));
    const key = keyOf(id, executor.executor_id.value, info.agent_id.value);
    const before = this.#podsOf(key);
    const running = before.find((entry) => !hasExecutorEnded(entry));
    const starting = this.#starting.get(key);
    const other = running?.view.info ?? starting?.info;
    if (other === undefined) return this.#first(info, executor, context, before);
    const mismatch = mismatchFault(other, executor);
    if (mismatch !== undefined) return refuse(invalidTask(task, mismatch));
    if (running !== undefined && !isExecutorAlive(running))
      return refuse(dropped(task, 'REASON_EXECUTOR_TERMINATED', 'The executor is terminating'));
    return this.#joining(info, context, { key, pod: running?.pod });
  }

  /** Called when the Pod of an executor is in the cache. */
  onSeen(entry: ExecutorEntry): void {
    this.#joins.observe(entry);
    this.#resolve(keyOf(entry.framework, entry.executor, entry.agent), entry);
  }

  /** Called when the Pod for an executor's first task has been rejected. */
  onRefused(framework: FrameworkId, task: TaskId): void {
    for (const [key, starting] of this.#starting)
      if (starting.task === task && key.startsWith(`${framework}\u0000`))
        this.#resolve(key, undefined);
  }

  stop(): void {
    for (const key of this.#starting.keys()) this.#resolve(key, undefined);
  }

  #first(
    info: TaskInfo,
    executor: ExecutorInfo,
    context: PodContext,
    before: readonly ExecutorEntry[],
  ): Result<LaunchRequest, RefusedTask> {
    const { ids, links } = this.#options;
    const task = info.task_id.value;
    const agent = info.agent_id.value;
    const endpoint = links.endpointOf(agent);
    if (endpoint === undefined) {
      const why = `no node agent with executor support is connected on node '${agent}'; run the node agent there with --executor-port`;
      return refuse(dropped(task, 'REASON_AGENT_DISCONNECTED', why));
    }
    const token = `${ids.uuid()}${ids.uuid()}`.replaceAll('-', '');
    const taken = new Set(before.map((entry) => entry.pod.metadata.name));
    const facts = { endpoint, token, taken };
    const made = executorToPod(info, executor, facts, context);
    if (!made.ok) return refuse(invalidTask(task, made.refusal));
    const key = keyOf(context.place.id, executor.executor_id.value, agent);
    const starting: StartingExecutor = {
      info: executor,
      task: made.value.task,
      waiting: [],
      cancel: undefined,
    };
    starting.cancel = this.#options.clock.setTimer(STARTING_LIMIT_MS, () => {
      if (this.#starting.get(key) === starting) this.#resolve(key, undefined);
    });
    this.#starting.set(key, starting);
    return ok(made.value);
  }

  /**
   * Plans a task that joins an existing executor. The Pod in the launch request is never created.
   * It only reserves capacity in the ledger until the executor's Pod is resized.
   */
  #joining(
    info: TaskInfo,
    context: PodContext,
    executor: { readonly key: string; readonly pod: Pod | undefined },
  ): Result<LaunchRequest, RefusedTask> {
    const task = info.task_id.value;
    const amounts = amountsOf(info);
    if (!amounts.ok) return refuse(invalidTask(task, amounts.refusal));
    const requirements = requirementsOf(info, amounts.value);
    if (!requirements.ok) return refuse(invalidTask(task, requirements.refusal));
    const ports = portsFromOffers(info, context);
    if (!ports.ok) return refuse(invalidTask(task, ports.refusal));
    const volumes = persistentVolumesOf(info, context);
    if (!volumes.ok) return refuse(invalidTask(task, volumes.refusal));
    const faultIn = (there: Pod): string | undefined =>
      roleFault(context, there) ??
      tierFault(context.tier, there) ??
      joinFault(info, volumes.value, there);
    const fault = executor.pod && faultIn(executor.pod);
    if (fault !== undefined) return refuse(invalidTask(task, fault));
    const name = taskPodName(context.place.id, taskId(task));
    const pod: Pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: metadataOf(name, [{ ...info, executor: undefined }], context, amounts.value),
      spec: {
        hostNetwork: true,
        containers: [
          {
            name: TASK_CONTAINER,
            image: 'none',
            resources: requirements.value,
            ports: ports.value.map((port) => ({ containerPort: port })),
          },
        ],
      },
    };
    const instead: LaunchRequest['instead'] = async (placed, assume) => {
      const reserved = reservedOf(placed.metadata.annotations);
      const entry = await this.#running(executor.key);
      if (entry === undefined || !isExecutorAlive(entry)) return GONE;
      const late = faultIn(entry.pod);
      if (late !== undefined) return { reason: 'Invalid', message: late };
      const written = await this.#joins.during(entry, { task: taskId(task), placed, assume }, () =>
        this.#options.records.change(entry.pod, (tasks) => {
          if (!tasks.has(taskId(task))) tasks.set(taskId(task), newTask(info, reserved));
          return true;
        }),
      );
      if (written === 'gone') return GONE;
      if (written === 'written') return undefined;
      const message =
        'the executor has reached the maximum size of its task records; use another executor';
      return { reason: 'QuotaExceeded', message };
    };
    const { names } = volumes.value;
    const held = names.length === 0 ? {} : { volumes: names };
    return ok({ task: taskId(task), pod, ...amounts.value, ...held, instead });
  }

  /** Resolves to the executor once its Pod is in the cache. */
  #running(key: string): Promise<ExecutorEntry | undefined> {
    const running = this.#podsOf(key).find((entry) => !hasExecutorEnded(entry));
    const starting = this.#starting.get(key);
    if (running !== undefined || starting === undefined) return Promise.resolve(running);
    return new Promise((resolve) => {
      starting.waiting.push(resolve);
    });
  }

  #resolve(key: string, entry: ExecutorEntry | undefined): void {
    const starting = this.#starting.get(key);
    if (starting === undefined) return;
    this.#starting.delete(key);
    starting.cancel?.();
    for (const resolve of starting.waiting) resolve(entry);
  }

  #podsOf(key: string): readonly ExecutorEntry[] {
    return [...this.#options.updates.entries()].filter(
      (entry) => !entry.gone && keyOf(entry.framework, entry.executor, entry.agent) === key,
    );
  }
}

const keyOf = (framework: string, executor: string, agent: string): string =>
  [framework, executor, agent].join('\u0000');

const dropped = (task: string, reason: RefusedTask['reason'], message: string): RefusedTask => ({
  task,
  state: 'TASK_DROPPED',
  reason,
  message,
});
