import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isReleased } from '../guests/guestFacts.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import type { RunResult } from '../world.ts';
import type { Change, Step, Story } from './changes.ts';
import { type Cluster, isOpen } from './cluster.ts';
import type { Finding } from './finding.ts';
import { judgeGathering } from './gathered.ts';
import { judgeReasons } from './judgeReasons.ts';
import { judgeReservations } from './judgeReservations.ts';
import { judgeWaiting } from './judgeWaiting.ts';
import { describeCluster } from './narrate.ts';
import { type Night, playNight } from './night.ts';
import { NoticeLog, withReceiver } from './noticeLog.ts';
import { Observer } from './observer.ts';
import { PlacementLog } from './placementLog.ts';
import { PreemptionLog } from './preemptionLog.ts';
import { WebhookServer } from './webhookServer.ts';

const CHECK_EVERY_MS = 1000;
/** The cluster is at rest if no Pod has changed for this long and the oracles find nothing. */
const QUIET_MS = 2000;
/**
 * A finding counts if it lasts this long. A Pod counts as stuck 15 s after its grace period, and the
 * operator refreshes a pending report every 10 s.
 */
const PATIENCE_MS = 30_000;
/** A new leader may wait this long for the writes of a killed leader. */
const LONG_PATIENCE_MS = 100_000;
const MAX_STEP_MS = 400_000;

/** Runs a story with the real operator, and stops after the first step that has findings. */
export async function runStory(
  story: Story,
  options: StoryOptions,
  night?: Night,
): Promise<RunResult> {
  const stage = new Stage(options);
  const run = new StoryRun(stage);
  const server = new WebhookServer(stage);
  // The notices of guests are stored in PodSets, which come and go with their Pods.
  const notices = options.hasGuests ? undefined : new NoticeLog(stage, server);
  let findings: readonly Finding[] = [];
  for (const step of story) {
    const changes = notices ? step.changes.map(withReceiver) : step.changes;
    if (findings.length === 0) findings = await run.play({ ...step, changes });
  }
  if (notices && findings.length === 0) findings = await notices.close();
  if (night && findings.length === 0) findings = await playNight(night, stage, server);
  return stage.close(findings);
}

class StoryRun {
  readonly #stage: Stage;
  readonly #observer: Observer;
  readonly #preemptions: PreemptionLog;
  readonly #placements: PlacementLog;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#observer = new Observer(stage.api);
    this.#preemptions = new PreemptionLog(this.#observer);
    this.#placements = new PlacementLog(this.#observer);
  }

  async play({ changes, interruption }: Step): Promise<readonly Finding[]> {
    const before = this.#observer.cluster;
    let pending = interruption;
    this.#preemptions.onProgress = (at, { agent }) => {
      if (pending?.at !== at) return;
      const due = pending;
      pending = undefined;
      this.#interrupt(due, agent);
    };
    this.#stage.apply(changes);
    const { cluster, findings } = await this.#rest();
    if (this.#stage.history.keepsLines)
      for (const line of describeCluster(cluster)) this.#stage.history.note('at rest', line);
    const ofPreemptions = this.#preemptions.close(before, changes, cluster);
    return [...ofPreemptions, ...this.#placements.findings, ...findings];
  }

  #interrupt(interruption: NonNullable<Step['interruption']>, agent: string): void {
    if (interruption.kind === 'killOperator') {
      this.#preemptions.hasLostLeader = true;
      return this.#stage.killOperator();
    }
    this.#preemptions.disturb(agent);
    const change: Change =
      interruption.kind === 'withdraw'
        ? { kind: 'edit', of: 'service', name: interruption.job, spec: { instances: 0 } }
        : { kind: 'edit', of: 'node', name: agent, spec: { unschedulable: true } };
    this.#stage.clock.setTimer(1, () => this.#stage.apply([change]));
  }

  /** Waits until the cluster is at rest, and returns the findings that have lasted. */
  async #rest(): Promise<{ cluster: Cluster; findings: readonly Finding[] }> {
    const startMs = this.#stage.clock.monotonicMs();
    for (;;) {
      await this.#stage.clock.advance(CHECK_EVERY_MS);
      const nowMs = this.#stage.clock.monotonicMs();
      const quietMs = nowMs - this.#stage.changedMs;
      const isOverdue = nowMs - startMs > MAX_STEP_MS;
      if (quietMs < QUIET_MS && !isOverdue) continue;
      const ofQuotas = this.#observer.judgeQuotas();
      const { cluster, isQuotaDue } = this.#observer;
      if (isOverdue) return { cluster, findings: [this.#unbound(quietMs) ?? RESTLESS] };
      if (this.#stage.isWaiting() || isInMotion(cluster) || isQuotaDue) continue;
      const findings = [...ofQuotas, ...JUDGES.flatMap((judge) => judge(cluster))];
      const isSlow = this.#stage.killedMs >= startMs;
      // A job neither searches for victims nor reports what blocks them until its pause has ended.
      const lastedMs = Math.min(quietMs, nowMs - this.#observer.pauses.endMs);
      if (findings.length === 0 || lastedMs >= (isSlow ? LONG_PATIENCE_MS : PATIENCE_MS))
        return { cluster, findings };
    }
  }

  /** Names the released Pods that kube-scheduler does not bind, if nothing else changes any more. */
  #unbound(quietMs: number): Finding | undefined {
    const pods = ([...this.#stage.api.all(PODS)] as Pod[]).filter(
      (pod) => isReleased(pod) && !pod.spec.nodeName,
    );
    if (pods.length === 0 || quietMs < PATIENCE_MS) return undefined;
    const kind = 'a released Pod is never bound';
    const names = pods.map(({ metadata }) => metadata.name).join(', ');
    return { oracle: 'convergence', kind, message: `${kind}: ${names}` };
  }
}

const RESTLESS: Finding = {
  oracle: 'convergence',
  kind: 'the cluster never comes to rest',
  message: `Pods or preemptions still change ${MAX_STEP_MS / 1000} s after the last step`,
};

/** Whether a Pod is about to start, to end or to be declared lost. */
const isInMotion = ({ agents, pods }: Cluster): boolean =>
  pods.some(({ node, state, task }) =>
    agents.some(({ name, isReady }) => name === node && isReady)
      ? state === 'starting' || state === 'terminating'
      : task !== undefined && state !== 'lost',
  );

const unclosed = ({ jobs }: Cluster): readonly Finding[] =>
  jobs.flatMap(({ name, status }) =>
    (status.preemptions ?? []).filter(isOpen).map(({ phase, agent }) => ({
      oracle: 'preemption',
      kind: `a record stays ${phase}`,
      message: `the preemption of ${name} on ${agent} stays ${phase} although nothing changes`,
    })),
  );

const JUDGES = [judgeWaiting, judgeReasons, judgeReservations, judgeGathering, unclosed];
