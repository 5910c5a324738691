import { roleLabel } from '../../common/model/rolePaths.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { AGENT_REPORT_PATH } from '../../common/schema/http/agentReport.ts';
import { FEED_PATH } from '../../common/schema/http/feed.ts';
import { WHAT_IF_PATH } from '../../common/schema/http/whatIf.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { AGENTS, API_VERSION, QUOTAS } from '../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { CallPool } from './callPool.ts';
import { trustCertificate } from './certificate.ts';
import { FeedDelay } from './feedDelay.ts';
import { Framework } from './framework.ts';
import { agentName } from './fullCluster.ts';
import { Jobs, preemptorOf, SHORT_INSTANCES } from './jobs.ts';
import { postText, type Target } from './rawHttp.ts';
import { FRAMEWORK_NAMES, type Seeded } from './seed.ts';
import { slotOf } from './successors.ts';
import { Tasks } from './tasks.ts';

/** Each round has a scrape, a what-if, an edit of a Quota, a job that preempts and one that waits. */
export const ROUND_MS = 15_000;
/** Intervals at which a node agent sends its usage and its heartbeat, and a kubelet its status. */
export const USAGE_MS = 5_000;
const HEARTBEAT_MS = 30_000;
const NODE_STATUS_MS = 300_000;
const TICK_MS = 5;
/** Updated instances and tasks of short jobs come on top of the changes, in these proportions. */
export const UPDATED_PER_CHANGE = 1 / 20;
const SHORT_PER_CHANGE = 1 / 40;
/** The default time for which an update watches a new instance. */
const WATCH_MS = 10_000;
/** More would overflow the queue of the operator's listener. */
const MAX_HANDSHAKES = 400;
const MAX_FAULTS = 10;

/** Everything that happens to the operator during a run. */
export class Load {
  readonly tasks: Tasks;
  readonly jobs: Jobs;
  readonly counts = { samples: 0, feedBytes: 0 };
  readonly faults = new Set<string>();
  /** The agents of which the operator has taken a report. */
  readonly connected = new Set<string>();
  readonly feedDelay = new FeedDelay();
  /** Multiplies the rate at which tasks end. */
  endFactor = 1;
  readonly #scrapes: { readonly fromMs: number; untilMs?: number }[] = [];
  readonly #api: FakeApiServer;
  readonly #teams: readonly string[];
  readonly #target: Target;
  readonly #timers: NodeJS.Timeout[] = [];
  #isChanging = true;
  #isReporting = true;

  constructor(api: FakeApiServer, { pods, teams }: Seeded, port: number) {
    this.#api = api;
    this.#teams = teams;
    const secureContext = trustCertificate();
    this.#target = { host: '127.0.0.1', port, path: AGENT_REPORT_PATH, secureContext };
    this.tasks = new Tasks(api, pods);
    this.jobs = new Jobs(api, this.tasks.successors);
    api.onCommit(({ by, ref, change: { type, object } }) => {
      if (by !== 'operator') return;
      // The feed may rightly miss a Pod that is soon gone, such as a blocking Pod.
      if (ref === PODS && type === 'added' && slotOf(object as Pod).owner === 'plain')
        this.feedDelay.expect(object.metadata.name);
    });
  }

  /** Includes a scrape that has not ended yet. */
  get longestScrapeMs(): number {
    const nowMs = performance.now();
    return Math.max(0, ...this.#scrapes.map(({ fromMs, untilMs = nowMs }) => untilMs - fromMs));
  }

  async connectFrameworks(): Promise<void> {
    for (const name of FRAMEWORK_NAMES)
      await new Framework(name, this.#target, this.#fail).subscribe();
  }

  connectConsole(): void {
    this.#readFeed().catch(this.#fail);
  }

  connectAgents(): void {
    const agents = this.tasks.running.size;
    const eachAgent = (intervalMs: number, act: (name: string) => unknown): void =>
      this.#every(intervalMs / agents, (turn) => act(agentName(turn % agents)));
    const connections = new Map<string, CallPool>();
    const reporting = new Set<string>();
    eachAgent(USAGE_MS, async (name) => {
      if (reporting.has(name) || !this.#isReporting) return;
      if (!connections.has(name) && connections.size - this.connected.size >= MAX_HANDSHAKES)
        return;
      reporting.add(name);
      const connection = connections.get(name) ?? new CallPool(this.#target, 1);
      connections.set(name, connection);
      await this.#report(connection, name).finally(() => reporting.delete(name));
    });
    eachAgent(HEARTBEAT_MS, (name) => this.heartbeat(name));
    eachAgent(NODE_STATUS_MS, (name) => {
      const ready = { type: 'Ready', status: 'True', lastHeartbeatTime: isoTime(Date.now()) };
      this.#writeStatus(NODES, name, { conditions: [ready] });
    });
  }

  /** Every other change is the end of a task, and the rest are the starts of their successors. */
  startChanges(perSecond: number): void {
    let due = 0;
    this.#whileChanging(2000 / perSecond, () => {
      for (due += this.endFactor; due >= 1; due -= 1) this.tasks.end();
    });
  }

  /** Starts the short jobs and the updates. Their rates follow the changes, and not the agents. */
  startJobs(changesPerSecond: number): void {
    const shortMs = (1000 * SHORT_INSTANCES) / (SHORT_PER_CHANGE * changesPerSecond);
    this.#whileChanging(shortMs, (team) => this.jobs.addShort(team));
    const names = this.jobs.named('updating').map(({ metadata }) => metadata.name);
    const watched = (UPDATED_PER_CHANGE * changesPerSecond * WATCH_MS) / 1000;
    const batchSize = Math.max(1, Math.round(watched / names.length));
    this.#whileChanging(WATCH_MS / names.length, (_team, turn) => {
      const name = names[turn];
      if (name !== undefined && turn < watched) this.jobs.keepUpdating(name, batchSize);
    });
  }

  startRounds(): void {
    const steps: readonly ((team: string, turn: number) => unknown)[] = [
      (team) => this.jobs.addHopeless(team),
      (team) => this.jobs.addUrgent(team),
      () => this.#scrape(),
      (team) => this.#whatIf(team),
      (team, turn) =>
        this.#api.patch(QUOTAS, { name: roleLabel(team) }, 'merge', {
          spec: { limits: { cpus: `${500 + turn}` } },
        }),
    ];
    this.#whileChanging(ROUND_MS / steps.length, (team, turn) =>
      steps[turn % steps.length]?.(team, turn),
    );
  }

  /** Ends the changes, the new jobs, the updates and the rounds. */
  stopChanges(): void {
    this.#isChanging = false;
    this.jobs.pauseUpdates();
  }

  /** Ends the usage reports. Heartbeats go on, as they do while no operator runs. */
  stopReports(): void {
    this.#isReporting = false;
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  heartbeat(name: string): void {
    const now = isoTime(Date.now());
    const revocable = { cpuMillis: 0, memoryBytes: 0, observedAt: now };
    this.#writeStatus(AGENTS, name, { revocable, agentHeartbeat: now });
  }

  async text(path: string, init?: RequestInit): Promise<string> {
    return await (await this.fetch(path, init)).text();
  }

  async fetch(path: string, init?: RequestInit): Promise<Response> {
    const response = await fetch(`https://127.0.0.1:${this.#target.port}${path}`, init);
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response;
  }

  readonly #fail = (fault: unknown): void => {
    if (this.faults.size < MAX_FAULTS) this.faults.add(String(fault));
  };

  #whileChanging(intervalMs: number, act: (team: string, turn: number) => unknown): void {
    const teamAt = (turn: number): string => this.#teams[turn % this.#teams.length] ?? '';
    this.#every(intervalMs, (turn) => this.#isChanging && act(teamAt(turn), turn));
  }

  /** Acts in the middle of each interval, and catches up after a delay. */
  #every(intervalMs: number, act: (turn: number) => unknown): void {
    const startedMs = performance.now();
    let turn = 0;
    const catchUp = (): void => {
      const due = Math.round((performance.now() - startedMs) / intervalMs);
      for (; turn < due; turn += 1) Promise.resolve(act(turn)).catch(this.#fail);
    };
    this.#timers.push(setInterval(catchUp, TICK_MS));
  }

  #writeStatus(ref: ResourceRef, name: string, status: object): void {
    this.#api.patch(ref, { name }, 'merge', { status }, { subresource: 'status' });
  }

  async #readFeed(): Promise<void> {
    for await (const chunk of (await this.fetch(FEED_PATH)).body ?? []) {
      this.counts.feedBytes += (chunk as Uint8Array).length;
      this.feedDelay.read(chunk as Uint8Array);
    }
    this.#fail('the feed has ended');
  }

  async #report(pool: CallPool, node: string): Promise<void> {
    const used = { cpuMillis: 600 + (this.counts.samples % 199), memoryBytes: 48 * 2 ** 20 };
    const pods = Array.from(this.tasks.running.get(node) ?? [], (uid = '') => ({ uid, ...used }));
    const nodeUsage = {
      cpuMillis: used.cpuMillis * pods.length,
      memoryBytes: used.memoryBytes * pods.length,
    };
    const report = { node, atMs: Date.now(), nodeUsage, pods };
    this.counts.samples += 1;
    const { status, body } = await pool.send(postText(this.#target, {}, JSON.stringify(report)));
    if (status !== 202) throw new Error(`usage report: ${status} ${body}`);
    this.connected.add(node);
  }

  async #scrape(): Promise<void> {
    const scrape = { fromMs: performance.now() };
    this.#scrapes.push(scrape);
    await this.text('/metrics');
    Object.assign(scrape, { untilMs: performance.now() });
  }

  async #whatIf(team: string): Promise<void> {
    const metadata = { name: 'imagined', namespace: 'apps', uid: 'uid-imagined' };
    const job = { apiVersion: API_VERSION, kind: 'ServiceJob', metadata, spec: preemptorOf(team) };
    await this.text(WHAT_IF_PATH, { method: 'POST', body: JSON.stringify(job) });
  }
}
