import { get } from 'node:http';
import { createInterface } from 'node:readline';
import {
  mayLeaveOut,
  type Pause,
  pauseAfter,
} from '../../agent-daemonset/src/report/reportPause.ts';
import { roleLabel } from '../../common/model/rolePaths.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { AGENT_REPORT_PATH } from '../../common/schema/http/agentReport.ts';
import { FEED_PATH } from '../../common/schema/http/feed.ts';
import { WHAT_IF_PATH } from '../../common/schema/http/whatIf.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import { AGENTS, API_VERSION, QUOTAS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { agentName, jobSpec, make } from '../allocator/fullCluster.ts';
import { CallPool, postText, type Target } from '../api/rawHttp.ts';
import { FeedDelay } from './feedDelay.ts';
import { Framework } from './framework.ts';
import { FRAMEWORK_NAMES, type Seeded } from './seed.ts';
import { Tasks } from './tasks.ts';

/** Each round has one scrape, one what-if, one edit of a Quota and one job that preempts. */
export const ROUND_MS = 15_000;
/** Intervals at which a node agent sends its usage and its heartbeat, and a kubelet its status. */
export const USAGE_MS = 5_000;
const HEARTBEAT_MS = 30_000;
const NODE_STATUS_MS = 300_000;
const TICK_MS = 5;
const PREEMPTOR_CPUS = 4;
const MAX_FAULTS = 10;

/** Everything that happens to the operator during a run. */
export class Load {
  readonly tasks: Tasks;
  readonly counts = { samples: 0, reports: 0, feedBytes: 0, offers: 0, writes: 0 };
  readonly faults = new Set<string>();
  /** The agents of which the operator has taken a report. */
  readonly connected = new Set<string>();
  readonly feedDelay = new FeedDelay();
  longestScrapeMs = 0;
  urgentJobs = 0;
  readonly #api: FakeApiServer;
  readonly #teams: readonly string[];
  readonly #target: Target;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #pauses = new Map<string, Pause | undefined>();
  #isChanging = true;
  #isReporting = true;

  constructor(api: FakeApiServer, { pods, teams }: Seeded, port: number) {
    this.#api = api;
    this.#teams = teams;
    this.#target = { host: '127.0.0.1', port, path: AGENT_REPORT_PATH };
    this.tasks = new Tasks(api, pods);
    api.onCommit(({ by, ref, change: { type, object } }) => {
      if (by !== 'operator') return;
      this.counts.writes += 1;
      if (ref === PODS && type === 'added') this.feedDelay.expect(object.metadata.name);
    });
  }

  /** Connects the frameworks, the console and the node agents. */
  async connect(): Promise<void> {
    const handlers = { onOffer: this.#onOffer, onFault: this.#fail };
    for (const name of FRAMEWORK_NAMES)
      await new Framework(name, this.#target.port, handlers).subscribe();
    this.#readFeed().catch(this.#fail);
    this.#connectAgents();
  }

  /** Connects to `bareOperator.ts`, whose offers are lines with the name of an agent. */
  connectBare(): void {
    get({ ...this.#target, path: '/offers' }, (offers) => {
      createInterface(offers).on('line', this.#onOffer).on('error', this.#fail);
    });
    this.#connectAgents();
  }

  readonly #onOffer = (agent: string): void => {
    this.counts.offers += 1;
    this.tasks.offered(agent);
  };

  #connectAgents(): void {
    const agents = this.tasks.running.size;
    const eachAgent = (intervalMs: number, act: (name: string) => unknown): void =>
      this.#every(intervalMs / agents, (turn) => act(agentName(turn % agents)));
    const connections = new Map<string, CallPool>();
    const reporting = new Set<string>();
    eachAgent(USAGE_MS, async (name) => {
      if (reporting.has(name) || !this.#isReporting) return;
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
    this.#every(2000 / perSecond, (turn) => this.#isChanging && this.tasks.end(turn));
  }

  startRounds(): void {
    const steps: readonly ((team: string, turn: number) => unknown)[] = [
      (team) => make(this.#api, SERVICE_JOBS, `urgent-${this.urgentJobs++}`, preemptorOf(team)),
      () => this.#scrape(),
      (team) => this.#whatIf(team),
      (team, turn) =>
        this.#api.patch(QUOTAS, { name: roleLabel(team) }, 'merge', {
          spec: { limits: { cpus: `${500 + turn}` } },
        }),
    ];
    this.#every(
      ROUND_MS / steps.length,
      (turn) =>
        this.#isChanging &&
        steps[turn % steps.length]?.(this.#teams[turn % this.#teams.length] ?? '', turn),
    );
  }

  /** Ends the changes and the rounds. */
  stopChanges(): void {
    this.#isChanging = false;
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
    const response = await fetch(`http://127.0.0.1:${this.#target.port}${path}`, init);
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response;
  }

  readonly #fail = (fault: unknown): void => {
    if (this.faults.size < MAX_FAULTS) this.faults.add(String(fault));
  };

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
    const sampledMs = performance.now();
    this.counts.samples += 1;
    if (mayLeaveOut(report, this.#pauses.get(node), sampledMs)) return;
    const { status, body } = await pool.send(postText(this.#target, {}, JSON.stringify(report)));
    if (status !== 202) throw new Error(`usage report: ${status} ${body}`);
    this.#pauses.set(node, pauseAfter(report, body, sampledMs));
    this.counts.reports += 1;
    this.connected.add(node);
  }

  async #scrape(): Promise<void> {
    const fromMs = performance.now();
    await this.text('/metrics');
    this.longestScrapeMs = Math.max(this.longestScrapeMs, performance.now() - fromMs);
  }

  async #whatIf(team: string): Promise<void> {
    const metadata = { name: 'imagined', namespace: 'apps', uid: 'uid-imagined' };
    const job = { apiVersion: API_VERSION, kind: 'ServiceJob', metadata, spec: preemptorOf(team) };
    await this.text(WHAT_IF_PATH, { method: 'POST', body: JSON.stringify(job) });
  }
}

const preemptorOf = (team: string) => ({ ...jobSpec(team, PREEMPTOR_CPUS), instances: 1 });
