import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { StoryFramework } from '../everything/framework.ts';
import { asJobCommit } from '../frameworkJobs.ts';
import type { PodOwner } from '../guests/podOwner.ts';
import type { JobPlan } from '../model/changes.ts';
import type { Finding } from '../model/finding.ts';
import { Observer } from '../model/observed/observer.ts';
import { WebhookServer } from '../model/webhookServer.ts';
import type { Stage, StoryOptions } from '../stage.ts';
import { GangController } from '../training/story/gangController.ts';
import { brokenRolloutsMs } from './breakNextTemplate.ts';
import type { Judge } from './judges/judge.ts';
import { isMoment, type Moment } from './moments.ts';
import { NodeAgents } from './nodeAgents.ts';
import { stageFor } from './stageFor.ts';
import type { Event, Story } from './story.ts';

const TICK_MS = 1000;
/** No judge is asked about rest before nothing has changed for this long. */
const MIN_QUIET_MS = 2000;
/** A move is abandoned after ten minutes, and a reclaim or another move may follow. */
const MAX_REST_MS = 1_500_000;
/** A framework without REQUEST may need two back-offs more. */
const BACK_OFFS_MS = 1_800_000;
/** A LeaderWorkerSet that awaits an old Pod keeps its room for this long. Source: docs/reference/timeouts.md. */
const GROUP_HOLD_MS = 1_800_000;

const RESTLESS: Finding = {
  oracle: 'convergence',
  kind: 'the cluster never comes to rest',
  message: `Pods or holds still change, or work is overdue, after ${MAX_REST_MS / 1000} s`,
};

/** The state of a story that is being played. Actions change it, and judges read it. */
export class Run {
  readonly story: Story;
  readonly seed: string;
  readonly stage: Stage;
  readonly observer: Observer;
  readonly webhooks: WebhookServer;
  readonly nodeAgents: NodeAgents;
  readonly judges: Judge[] = [];
  readonly findings: Finding[] = [];
  /** The jobs as they were created, by name. */
  readonly plans = new Map<string, JobPlan>();
  readonly gangs = new Map<string, GangController>();
  /** The nodes on which `kubectl drain` is running. */
  readonly drained = new Set<string>();
  readonly tenants = new Map<string, PodOwner>();
  readonly frameworks = new Map<string, StoryFramework>();
  /** True while the cluster has room for all work. */
  hasPlenty = false;
  /** The events so far, with their monotonic times. */
  readonly events: { readonly atMs: number; readonly event: Event }[] = [];
  readonly #awaited = new Map<() => void, Moment>();
  readonly #aliases = new Map<string, string | undefined>();

  constructor(story: Story, options: StoryOptions) {
    this.story = story;
    this.seed = options.seed;
    this.stage = stageFor(story, options, () => this.editedMs);
    this.observer = new Observer(this.stage.api);
    this.webhooks = new WebhookServer(this.stage);
    this.nodeAgents = new NodeAgents(this.stage.api);
  }

  /** The time of the latest event. */
  get editedMs(): number {
    return this.events.at(-1)?.atMs ?? 0;
  }

  get hasFailed(): boolean {
    const { findings, guests } = this.stage;
    return [findings, guests?.findings, this.findings].some((list) => list?.length);
  }

  /** Starts to look for moments. The judges' listeners come first, so that they miss no write. */
  begin(judges: readonly Judge[]): void {
    this.judges.push(...judges);
    this.stage.api.onCommit((written) => {
      const commit = asJobCommit(written);
      const record = (commit.change.object as ServiceJobObject).status?.preemptions?.at(-1);
      if (record?.phase === 'Intended')
        this.#aliases.set('@held', record.agent).set('@to', record.moves?.[0]?.to);
      for (const [then, moment] of this.#awaited)
        if (isMoment(moment, commit) && this.#awaited.delete(then)) then();
    });
  }

  /** Calls `then` during the next write that is such a moment. */
  when(moment: Moment, then: () => void): void {
    this.#awaited.set(then, moment);
  }

  /** Drops the events whose moment has not come. */
  forgetMoments(): void {
    this.#awaited.clear();
  }

  /** Replaces `@held` and `@to` by the names of nodes. */
  aimed(event: Event): Event {
    const resolve = (name: string): string =>
      name.startsWith('@') ? (this.#aliases.get(name) ?? 'node-1') : name;
    if (event.kind === 'window') return { ...event, nodes: [...new Set(event.nodes.map(resolve))] };
    return 'name' in event ? { ...event, name: resolve(event.name) } : event;
  }

  async wait(seconds: number, until?: Moment): Promise<void> {
    let isReached = false;
    const isDone = (): boolean => isReached || this.hasFailed;
    if (until !== undefined) this.when(until, () => void (isReached = true));
    for (let count = 0; count < seconds && !isDone(); count += 1) {
      await this.stage.clock.runUntil(isDone, TICK_MS);
      this.#tick();
    }
  }

  /** Waits until all judges see the cluster at rest, or one has a finding. */
  async rest(minQuietMs = MIN_QUIET_MS): Promise<void> {
    const { stage, judges } = this;
    const mayBackOff = [...this.plans.values()].some(({ framework }) => framework?.sendsNoRequest);
    const maxMs = MAX_REST_MS + (mayBackOff ? BACK_OFFS_MS : 0);
    for (const startMs = stage.facts.nowMs; !this.hasFailed; ) {
      await this.wait(1);
      const overMs = stage.facts.nowMs - startMs - maxMs;
      if (overMs > 0 && overMs > brokenRolloutsMs(stage.facts) + this.#groupHoldMs())
        this.findings.push(RESTLESS);
      const quietMs = stage.facts.nowMs - stage.changedMs;
      if (quietMs < minQuietMs || stage.isWaiting()) continue;
      if (!judges.map(({ isAtRest }) => isAtRest?.(quietMs)).includes(false)) break;
    }
    if (!this.hasFailed) for (const { onRest } of judges) onRest?.();
  }

  #groupHoldMs(): number {
    const awaits = (gang: GangController) =>
      gang.plan.kind === 'LeaderWorkerSet' && gang.awaitsOldPod;
    return [...this.gangs.values()].some(awaits) ? GROUP_HOLD_MS : 0;
  }

  #tick(): void {
    const { stage } = this;
    const hasLeader = stage.operator?.isLeader() === true && !stage.isDisturbed;
    if (!hasLeader) stage.changedMs = stage.facts.nowMs;
    const alive = stage.replicas.map(({ operator }) => operator);
    for (const framework of this.frameworks.values()) framework.poll(stage.operator, alive);
    this.nodeAgents.tick();
    for (const { onTick } of this.judges) onTick?.(hasLeader);
  }
}

/** Returns no judge if the story has nothing for it. */
export type JudgeOf = (run: Run) => Judge | undefined;
