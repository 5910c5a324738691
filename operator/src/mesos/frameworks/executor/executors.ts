import type { FrameworkId, TaskId } from '../../../../../common/model/ids.ts';
import type { CancelTimer } from '../../../../../common/ports/clock.ts';
import type {
  RelayedCall,
  RelayHello,
  RelayReply,
} from '../../../../../common/schema/http/executorRelay.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { MesosReason, SchedulerEvent } from '../../../../../common/schema/mesos/event.ts';
import type { ExecutorEvent } from '../../../../../common/schema/mesos/executorCall.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { updateUuid } from '../names.ts';
import type { Audience } from '../status/audience.ts';
import type { PodWriter } from '../status/podWriter.ts';
import type { Reachability } from '../status/reachability.ts';
import type { RefusedTask } from '../status/refusedTask.ts';
import type { ExecutorMessage, FrameworkHubOptions, FrameworkProfile } from '../types.ts';
import { resizeStateOf, tasksBeyond } from './executorAmounts.ts';
import { ExecutorCalls } from './executorCalls.ts';
import {
  type ExecutorEntry,
  hasExecutorEnded,
  isExecutorAlive,
  statusFor,
} from './executorEntry.ts';
import { ExecutorLaunches } from './executorLaunches.ts';
import { type AgentSink, ExecutorLinks, type ExecutorSession } from './executorLinks.ts';
import { shutdownGraceSeconds } from './executorPod.ts';
import { ExecutorPresence } from './executorPresence.ts';
import { hasNoUpdate, hasTaskEnded, type StoredTask, withUpdate } from './executorRecord.ts';
import { ExecutorUpdates } from './executorUpdates.ts';
import { ExecutorWriter } from './executorWriter.ts';

export interface ExecutorsOptions
  extends Pick<FrameworkHubOptions, 'clock' | 'ids' | 'kube' | 'log' | 'world'> {
  readonly podWriter: Pick<PodWriter, 'request'>;
  readonly reachability: Reachability;
  readonly audience: (framework: FrameworkId, namespace: string) => Audience;
  readonly send: (framework: FrameworkId, event: SchedulerEvent) => boolean;
  readonly onTaskSeen: (framework: FrameworkId, task: TaskId) => void;
  /** Called once for each task that is dropped because its executor's Pod cannot grow. */
  readonly onRefused: (framework: FrameworkId, refused: RefusedTask) => void;
  /** Undefined for a completed framework. */
  readonly profileOf: (framework: FrameworkId) => FrameworkProfile | undefined;
}

/** Time allowed for the kubelet to resize a Pod. After that, the unsent tasks are dropped. */
const RESIZE_LIMIT_MS = 60_000;

/** Manages custom executors: their Pods, tasks and streams. */
export class Executors {
  readonly launches: ExecutorLaunches;
  readonly updates: ExecutorUpdates;
  readonly #options: ExecutorsOptions;
  readonly #links: ExecutorLinks;
  readonly #records: ExecutorWriter;
  readonly #calls: ExecutorCalls;
  readonly #presence: ExecutorPresence;
  /** Timers by Pod uid. */
  readonly #timers = new Map<string, CancelTimer>();

  constructor(options: ExecutorsOptions) {
    this.#options = options;
    const { clock, ids, kube, log, world } = options;
    const links = new ExecutorLinks(clock);
    this.#links = links;
    this.#records = new ExecutorWriter({
      kube,
      pods: world.pods,
      clock,
      log,
      onResizeRefused: (pod, message) => this.#dropUnsent(pod, message),
    });
    const records = this.#records;
    this.#presence = new ExecutorPresence({
      clock,
      links,
      onMissing: (entry, limitMs) => this.#giveUp(entry, limitMs),
    });
    this.updates = new ExecutorUpdates({
      clock,
      reachability: options.reachability,
      audience: options.audience,
      send: options.send,
      onTaskSeen: options.onTaskSeen,
      records,
      pods: options.podWriter,
      onTaskForgotten: (entry, task) => {
        const session = this.#sessionOf(entry);
        session?.launched.delete(task);
        session?.killed.delete(task);
      },
      onChanged: (entry) => this.#onChanged(entry),
      onKill: (...asked) => this.#kill(...asked),
      onAbandoned: (entry) => this.#send(entry, { type: 'SHUTDOWN' }),
    });
    const { updates } = this;
    this.launches = new ExecutorLaunches({ clock, ids, links, updates, records });
    this.#calls = new ExecutorCalls({
      clock,
      pods: world.pods,
      links,
      updates,
      records,
      isLive: (framework) => options.profileOf(framework) !== undefined,
      subscribedEvent: (entry) => this.#subscribedEvent(entry),
      launchesFor: (entry) => this.#takePendingEvents(entry),
      onMessage: (message) => this.#toFramework(message),
    });
  }

  /**
   * Returns the promises to await before launching these tasks. There is one promise for each node
   * agent that an executor needs and that has not connected yet.
   */
  arrivalsFor(tasks: readonly TaskInfo[]): readonly Promise<void>[] {
    const agents = tasks.flatMap((task) =>
      task.executor === undefined ? [] : task.agent_id.value,
    );
    return [...new Set(agents)].flatMap((agent) => this.#links.arrival(agent) ?? []);
  }

  /** Registers a node agent's stream; returns a function that closes it. */
  openLink(hello: RelayHello, sink: AgentSink): () => void {
    const close = this.#links.open(hello, sink);
    for (const entry of this.updates.entries())
      if (entry.agent === hello.node) this.#presence.observe(entry);
    for (const { pod } of hello.executors) {
      const entry = this.updates.byPod(pod);
      const isGone = entry === undefined || entry.gone || entry.agent !== hello.node;
      if (isGone || this.#options.profileOf(entry.framework) === undefined)
        this.#links.dismiss(hello.node, pod);
      else this.#onChanged(entry);
    }
    return close;
  }

  async handleCall(call: RelayedCall): Promise<RelayReply> {
    const reply = await this.#calls.handle(call);
    return { ...reply, events: [...reply.events] };
  }

  /**
   * Shuts an executor down, and kills it after its grace period. Returns false if there is no such
   * executor.
   */
  shutdown(framework: FrameworkId, executor: string, agent: string): boolean {
    const entry = this.#executor(framework, executor, agent);
    if (entry === undefined) return false;
    this.#shutDown(entry);
    return true;
  }

  /** Forwards a message; false when the executor is not connected. */
  message({ framework, agent, executor, data }: ExecutorMessage): boolean {
    const entry = this.#executor(framework, executor, agent);
    if (entry === undefined) return false;
    return this.#send(entry, { type: 'MESSAGE', message: { data } });
  }

  stop(): void {
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#presence.stop();
    this.launches.stop();
    this.updates.stop();
    this.#records.stop();
    this.#links.stop();
  }

  #kill(entry: ExecutorEntry, task: TaskId, graceNanoseconds: number | undefined): void {
    const kill = graceNanoseconds === undefined ? {} : { graceNanoseconds };
    // A later kill may have another grace period, so it is sent again.
    this.#sessionOf(entry)?.killed.delete(task);
    void this.#records
      .change(entry.pod, (tasks) => {
        const stored = tasks.get(task);
        if (stored !== undefined) tasks.set(task, { ...stored, kill });
        return true;
      })
      .then(() => this.#onChanged(entry));
  }

  #executor(framework: FrameworkId, executor: string, agent: string): ExecutorEntry | undefined {
    return [...this.updates.entries()].find(
      (entry) =>
        entry.framework === framework &&
        entry.executor === executor &&
        entry.agent === agent &&
        !hasExecutorEnded(entry),
    );
  }

  #sessionOf({ agent, pod }: ExecutorEntry): ExecutorSession | undefined {
    return this.#links.sessionOf(agent, pod.metadata.uid ?? '');
  }

  #send({ agent, pod }: ExecutorEntry, event: ExecutorEvent): boolean {
    return this.#links.send(agent, pod.metadata.uid ?? '', event);
  }

  #toFramework({ framework, agent, executor, data }: ExecutorMessage): void {
    this.#options.send(framework, {
      type: 'MESSAGE',
      message: { agent_id: { value: agent }, executor_id: { value: executor }, data },
    });
  }

  #onChanged(entry: ExecutorEntry): void {
    this.launches.onSeen(entry);
    this.#presence.observe(entry);
    const uid = entry.pod.metadata.uid ?? '';
    if (hasExecutorEnded(entry)) {
      this.#cancelTimer(uid);
      this.#links.dismiss(entry.agent, uid);
      return;
    }
    if (this.#records.resizeOf(entry.pod, entry.view) !== undefined) this.#records.poke(entry.pod);
    this.#watchResize(entry, uid);
    for (const event of this.#takePendingEvents(entry)) this.#send(entry, event);
  }

  /** Unsent tasks wait for the resize of the Pod, and are dropped if it fails. */
  #watchResize(entry: ExecutorEntry, uid: string): void {
    const resize = resizeStateOf(entry.pod);
    const isWaitedFor = this.#unsent(entry).length > 0;
    if (resize.kind === 'refused' && isWaitedFor) this.#dropUnsent(entry.pod, resize.message);
    if (resize.kind !== 'waiting' || !isWaitedFor) {
      this.#cancelTimer(uid);
      return;
    }
    if (this.#timers.has(uid)) return;
    const giveUp = (): void => {
      this.#timers.delete(uid);
      this.#dropUnsent(entry.pod, 'the kubelet did not free capacity for the task in time');
    };
    this.#timers.set(uid, this.#options.clock.setTimer(RESIZE_LIMIT_MS, giveUp));
  }

  #cancelTimer(uid: string): void {
    this.#timers.get(uid)?.();
    this.#timers.delete(uid);
  }

  /** Tasks that, as far as is known, have not been sent to the executor. */
  #unsent(entry: ExecutorEntry): readonly [TaskId, StoredTask][] {
    const launched = this.#sessionOf(entry)?.launched;
    return [...entry.view.tasks].filter(
      ([task, stored]) => hasNoUpdate(stored) && launched?.has(task) !== true,
    );
  }

  #dropUnsent(pod: Pod, message: string): void {
    const entry = this.updates.byPod(pod.metadata.uid ?? '');
    if (entry === undefined) return;
    const resized = `The executor's Pod could not be resized: ${message}`.slice(0, 1024);
    const why = { state: 'TASK_DROPPED', reason: 'REASON_CONTAINER_UPDATE_FAILED' } as const;
    for (const task of tasksBeyond(entry.pod, entry.view, this.#unsent(entry)))
      this.#endUnsent(entry, task, { ...why, message: resized });
  }

  /** Ends a task that was never sent to its executor. */
  #endUnsent(
    entry: ExecutorEntry,
    task: TaskId,
    why: {
      readonly state: 'TASK_DROPPED' | 'TASK_KILLED' | 'TASK_FAILED';
      readonly reason: MesosReason;
      readonly message: string;
    },
  ): void {
    const { clock, onRefused } = this.#options;
    const uuid = updateUuid(entry.pod.metadata.uid ?? '', `unsent/${task}/${why.state}`);
    const status = statusFor(entry, task, {
      ...why,
      source: 'SOURCE_AGENT',
      uuid,
      atMs: clock.nowMs(),
    });
    // The edit runs again if its write fails.
    let isUnreported = why.state === 'TASK_DROPPED';
    void this.#records.change(entry.pod, (tasks) => {
      const stored = tasks.get(task);
      // The executor may have received the task and sent an update in the meantime.
      if (stored === undefined || !hasNoUpdate(stored)) return true;
      tasks.set(task, withUpdate(stored, status) ?? stored);
      if (isUnreported) onRefused(entry.framework, { task, ...why });
      isUnreported = false;
      return true;
    });
  }

  /**
   * Returns the events to send to the executor now, in order, and marks them as sent. Returns no
   * events while the executor is not connected.
   */
  #takePendingEvents(entry: ExecutorEntry): readonly ExecutorEvent[] {
    const session = this.#sessionOf(entry);
    if (session === undefined || !isExecutorAlive(entry)) return [];
    const hasRoom =
      resizeStateOf(entry.pod).kind === 'done' &&
      this.#records.resizeOf(entry.pod, entry.view) === undefined;
    const events: ExecutorEvent[] = [];
    for (const [task, stored] of entry.view.tasks) {
      const isUnsent = hasNoUpdate(stored) && !session.launched.has(task);
      if (isUnsent && stored.kill !== undefined) {
        this.#endUnsent(entry, task, KILLED_UNSENT);
      } else if (isUnsent && hasRoom) {
        session.launched.add(task);
        events.push({ type: 'LAUNCH', launch: { task: taskInfoOf(entry, stored) } });
      } else if (!isUnsent && stored.kill !== undefined && !session.killed.has(task)) {
        session.killed.add(task);
        if (!hasTaskEnded(stored)) events.push(killEvent(task, stored.kill.graceNanoseconds));
      }
    }
    return events;
  }

  /** Ends an executor that runs but does not subscribe. */
  #giveUp(entry: ExecutorEntry, limitMs: number): void {
    const message = `Executor did not register within ${limitMs / 60_000}mins`;
    const why = { state: 'TASK_FAILED', reason: 'REASON_EXECUTOR_REGISTRATION_TIMEOUT' } as const;
    for (const [task] of this.#unsent(entry)) this.#endUnsent(entry, task, { ...why, message });
    this.#options.podWriter.request(entry.pod, { kill: { graceSeconds: 1, reason: message } });
  }

  #shutDown(entry: ExecutorEntry): void {
    const reason = 'its framework shut the executor down';
    const end = (graceSeconds: number | undefined): void =>
      this.#options.podWriter.request(entry.pod, { kill: { graceSeconds, reason } });
    if (!this.#send(entry, { type: 'SHUTDOWN' })) {
      end(undefined);
      return;
    }
    const uid = entry.pod.metadata.uid ?? '';
    const graceMs = shutdownGraceSeconds(entry.view.info) * 1000;
    this.#cancelTimer(uid);
    const giveUp = (): void => {
      this.#timers.delete(uid);
      if (!hasExecutorEnded(entry)) end(1);
    };
    this.#timers.set(uid, this.#options.clock.setTimer(graceMs, giveUp));
  }

  #subscribedEvent(entry: ExecutorEntry): ExecutorEvent {
    const profile = this.#options.profileOf(entry.framework);
    const endpoint = this.#links.endpointOf(entry.agent) ?? '';
    const separator = endpoint.lastIndexOf(':');
    return {
      type: 'SUBSCRIBED',
      subscribed: {
        executor_info: { ...entry.view.info, framework_id: { value: entry.framework } },
        framework_info: {
          id: { value: entry.framework },
          user: profile?.user ?? '',
          name: profile?.name ?? '',
          roles: profile?.roles ?? [],
          checkpoint: true,
          failover_timeout: (profile?.failoverTimeoutMs ?? 0) / 1000,
          principal: profile?.principal ?? '',
        },
        agent_info: {
          id: { value: entry.agent },
          hostname: endpoint.slice(0, separator),
          port: Number(endpoint.slice(separator + 1)),
        },
      },
    };
  }
}

/** Source: Mesos `src/slave/slave.cpp`, `Slave::kill`. */
const KILLED_UNSENT = {
  state: 'TASK_KILLED',
  reason: 'REASON_TASK_KILLED_DURING_LAUNCH',
  message: 'Killed before delivery to the executor',
} as const;

const taskInfoOf = (entry: ExecutorEntry, { info }: StoredTask): TaskInfo => ({
  ...info,
  executor: { ...entry.view.info, framework_id: { value: entry.framework } },
});

const killEvent = (task: TaskId, graceNanoseconds: number | undefined): ExecutorEvent => ({
  type: 'KILL',
  kill: {
    task_id: { value: task },
    ...(graceNanoseconds === undefined
      ? {}
      : { kill_policy: { grace_period: { nanoseconds: graceNanoseconds } } }),
  },
});
