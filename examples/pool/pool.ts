import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  createFileIdStore,
  isTerminal,
  type Offer,
  SchedulerClient,
  shellTask,
  type TaskInfo,
  type TaskRef,
  type TaskStatus,
  take,
} from 'mezzo/client';
import type { Settings } from '../settings.ts';
import { decideSize, type SizePlan } from './decideSize.ts';
import { describeError } from './describeError.ts';
import type { PoolConfig } from './poolConfig.ts';
import type { Probe, Reading } from './probe.ts';
import { WorkerStore } from './workerStore.ts';

const PROBE_TIMEOUT_MS = 10_000;
const RECONCILE_MS = 60_000;
const FIRST_BACKOFF_MS = 2_000;
const MAX_BACKOFF_MS = 300_000;
const FILTERS = { refuse_seconds: 5 };
/** A worker gets this long to unregister from its queue. */
const KILL_POLICY = { grace_period: { nanoseconds: 30e9 } };

export interface PoolOptions extends Omit<Settings, 'values'> {
  readonly config: PoolConfig;
  readonly probe: Probe;
  readonly queue: URL;
  /** The folder for the framework id and the list of workers. */
  readonly stateDir: string;
  readonly nowMs: () => number;
  readonly log: (line: string) => void;
}

/** A framework that carries out the plans of `decideSize`. */
export class Pool {
  readonly client: SchedulerClient;
  readonly #options: PoolOptions;
  readonly #workers: WorkerStore;
  readonly #stopping = new Set<string>();
  #reading: Reading | undefined;
  #idleSinceMs: SizePlan['idleSinceMs'] = new Map();
  #backoff = { delayMs: 0, untilMs: 0 };
  /** Undefined after a call that failed. */
  #isSuppressed: boolean | undefined = true;
  #reconcileAtMs = 0;
  #lastReport = '';
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(options: PoolOptions) {
    const { url, role, credentials, config, stateDir, log } = options;
    mkdirSync(stateDir, { recursive: true });
    this.#options = options;
    this.#workers = new WorkerStore(join(stateDir, 'workers.json'));
    this.client = new SchedulerClient({
      url,
      ...credentials,
      framework: { user: 'nobody', name: config.name, role, failover_timeout: 7 * 86_400 },
      suppressedRoles: [role],
      idStore: createFileIdStore(join(stateDir, 'framework-id')),
      knownTasks: () => this.#tasks(),
      handlers: {
        onSubscribed: (id) => this.#inTurn(() => this.#onSubscribed(id)),
        onOffers: (offers) => this.#inTurn(() => this.#onOffers(offers)),
        onUpdate: (status) => this.#inTurn(() => this.#onUpdate(status)),
        onDisconnected: (reason) => log(`disconnected: ${reason.message}`),
        onFault: (error) => log(`error: ${describeError(error)}`),
      },
    });
  }

  /** Probes the queue, and resizes the pool. If a call fails, the next step decides again. */
  async step(): Promise<void> {
    const reading = await this.#probe();
    await this.#inTurn(async () => {
      this.#reading = reading;
      const plan = this.#decide();
      this.#idleSinceMs = plan.idleSinceMs;
      if (!this.client.isSubscribed) return;
      for (const id of plan.stop) {
        await this.client.kill(id);
        this.#stopping.add(id);
        this.#options.log(`stopping the idle worker ${id}`);
      }
      await this.#adjustOffers();
      await this.#maybeReconcile();
    });
  }

  /** Runs steps and handlers one at a time, so that no call overtakes an earlier launch. */
  #inTurn(work: () => Promise<void> | void): Promise<void> {
    const turn = this.#lastTurn.then(work);
    this.#lastTurn = turn.catch(() => undefined);
    return turn;
  }

  async #probe(): Promise<Reading | undefined> {
    const { probe, queue } = this.#options;
    try {
      const reading = await probe.read(queue, AbortSignal.timeout(PROBE_TIMEOUT_MS));
      const { waiting, members } = reading;
      const busy = members.filter(({ isBusy }) => isBusy).length;
      const counts = `${this.#workers.all.length} launched, ${members.length} joined, ${busy} busy`;
      this.#report(`waiting: ${waiting} ${probe.unit}; workers: ${counts}`);
      return reading;
    } catch (error) {
      this.#report(
        `the probe of ${queue.host} failed (${describeError(error)}). No worker is stopped until it succeeds; check the queue and --queue`,
      );
      return undefined;
    }
  }

  #report(line: string): void {
    if (line !== this.#lastReport) this.#options.log(line);
    this.#lastReport = line;
  }

  #decide(): SizePlan {
    const nowMs = this.#options.nowMs();
    const plan = decideSize(this.#options.config, {
      workers: this.#workers.all,
      stopping: this.#stopping,
      reading: this.#reading,
      idleSinceMs: this.#idleSinceMs,
      nowMs,
    });
    return nowMs < this.#backoff.untilMs ? { ...plan, start: 0 } : plan;
  }

  async #onSubscribed(id: string): Promise<void> {
    // A KILL may have been lost with the old leader, so these workers are judged again.
    this.#stopping.clear();
    // The answers include tasks that the store lacks. At the start, they arrive before any offer.
    await this.client.reconcile();
    this.#options.log(`subscribed as ${id}; known workers: ${this.#workers.all.length}`);
  }

  async #onOffers(offers: readonly Offer[]): Promise<void> {
    for (const offer of offers) {
      const tasks = this.#fill(offer, this.#decide().start);
      // A worker is stored before it is launched. After a crash in between, it is reported as lost.
      for (const { task_id } of tasks) {
        this.#workers.put({ id: task_id.value });
        this.#options.log(`launching ${task_id.value} on ${offer.hostname}`);
      }
      if (tasks.length === 0) await this.client.decline([offer], FILTERS);
      else await this.client.launch([offer], tasks, FILTERS);
    }
    await this.#adjustOffers();
  }

  /** Returns the tasks of up to `count` new workers that fit in the offer. */
  #fill(offer: Offer, count: number): readonly TaskInfo[] {
    const { name, worker } = this.#options.config;
    const tasks: TaskInfo[] = [];
    let part = take(worker.resources, offer.resources ?? []);
    while (part !== undefined && tasks.length < count) {
      const id = `${name}-${randomUUID().slice(0, 8)}`;
      const task = shellTask({ ...worker, id, offer, resources: part.taken });
      tasks.push({ ...task, kill_policy: KILL_POLICY });
      part = take(worker.resources, part.left);
    }
    return tasks;
  }

  #onUpdate({ task_id: { value: id }, state, message, container_status }: TaskStatus): void {
    const known = this.#workers.find(id);
    if (!isTerminal(state)) {
      const [network] = container_status?.network_infos ?? [];
      const address = network?.ip_addresses?.[0]?.ip_address ?? known?.address;
      // An unknown task is adopted, because it may be busy: for example, its lost node is back.
      if (known === undefined || known.address !== address) this.#workers.put({ id, address });
    } else if (known !== undefined) {
      this.#workers.remove(id);
      this.#options.log(`${id} ended as ${state}${message ? `: ${message}` : ''}`);
      if (!this.#stopping.delete(id) && state !== 'TASK_KILLED') this.#backOff();
    }
  }

  /** Delays the next launch. The delay doubles while replacements also end, and expires otherwise. */
  #backOff(): void {
    const nowMs = this.#options.nowMs();
    if (nowMs < this.#backoff.untilMs) return;
    const previousMs = nowMs - this.#backoff.untilMs < MAX_BACKOFF_MS ? this.#backoff.delayMs : 0;
    const delayMs = Math.min(Math.max(2 * previousMs, FIRST_BACKOFF_MS), MAX_BACKOFF_MS);
    this.#backoff = { delayMs, untilMs: nowMs + delayMs };
    this.#options.log(`a worker ended unexpectedly, so launches pause for ${delayMs / 1000} s`);
  }

  /** Requests offers only while a worker is missing. */
  async #adjustOffers(): Promise<void> {
    const needsNone = this.#decide().start === 0;
    if (needsNone === this.#isSuppressed) return;
    this.#isSuppressed = undefined;
    await (needsNone ? this.client.suppress() : this.client.revive());
    this.#isSuppressed = needsNone;
    this.#options.log(needsNone ? 'offers are suppressed' : 'waiting for offers');
  }

  /** Finds stored workers whose launch never reached the operator. */
  async #maybeReconcile(): Promise<void> {
    const nowMs = this.#options.nowMs();
    if (nowMs < this.#reconcileAtMs) return;
    await this.client.reconcile(this.#tasks());
    this.#reconcileAtMs = nowMs + RECONCILE_MS;
  }

  #tasks(): readonly TaskRef[] {
    return this.#workers.all.map(({ id }) => ({ task_id: { value: id } }));
  }
}
