import { ANNOTATION } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../../support/fakeApiServer.ts';
import { asJobCommit, WARNING_MS } from '../../frameworkJobs.ts';
import { isEvicted, isGuestAdmission, wasAdmitted } from '../../guests/guestFacts.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import type { Change } from '../../model/changes.ts';
import { sum } from '../../model/facts/amounts.ts';
import type { Finding } from '../../model/finding.ts';
import { without } from '../../model/fit/reference.ts';
import {
  isOpen,
  ownerOf,
  type PreemptionRecord,
  waitingCount,
} from '../../model/observed/cluster.ts';
import {
  hasFinished,
  isBackingOff,
  isStopping,
  openRecords,
  type Policy,
  type Scene,
  waitingJobs,
} from '../../model/observed/scene.ts';
import { SceneWatch } from '../../model/observed/sceneWatch.ts';
import { entitlements } from '../../model/shares/entitlements.ts';
import type { Oracle } from '../../oracles.ts';
import { isTerminal, placeOf } from '../../podFacts.ts';
import { dueByShares } from '../../progress/due/judgeDue.ts';
import { accumulation } from '../../progress/judgeAccumulation.ts';
import { hopeless } from '../../safety/evictions/judgeHopeless.ts';
import { loops } from '../../safety/evictions/judgeLoops.ts';
import { reclaim } from '../../safety/evictions/judgeReclaim.ts';
import { gangs } from '../../safety/starts/judgeGangs.ts';
import { holds } from '../../safety/starts/judgeHolds.ts';
import { viewsOf } from './decisionViews.ts';
import type { Moment, Past, SharingOracle } from './oracle.ts';

export type Judges = { readonly [Name in Oracle]?: SharingOracle };

const due: SharingOracle = {
  ...accumulation,
  onState: (moment) => [
    ...waitingJobs(moment.scene).flatMap((job) => dueByShares(moment, job)),
    ...(accumulation.onState?.(moment) ?? []),
  ],
};

const SHARING_JUDGES: Judges = { loops, reclaim, due, hopeless, gangs, holds };

const differ = (left: unknown, right: unknown): boolean =>
  JSON.stringify(left) !== JSON.stringify(right);

/** Each framework may have to answer an offer first, and its tasks are warned before a reclaim. */
const frameworkDelayMs = ({ jobs }: Scene): number =>
  sum(jobs, ({ framework }) => framework?.answerMs) +
  (jobs.some(({ framework, tier }) => framework && tier === 'preemptible') ? WARNING_MS : 0);

/** Follows the API server's writes, and presents events and states to the oracles. */
export class Referee {
  readonly findings: Finding[] = [];
  onDecision?: (taker: Scene['jobs'][number]) => void;
  readonly #api: FakeApiServer;
  readonly #oracles: readonly [Oracle, SharingOracle][];
  readonly #watch: SceneWatch;
  readonly #past: Past = {
    editedMs: 0,
    reconfiguredMs: 0,
    leaderSinceMs: 0,
    edits: [],
    finishedMs: [],
    launches: [],
    evictions: [],
  };
  /** Who last changed the `status.gathering` of each job, and when. */
  readonly #holdWrites = new Map<string, { readonly by: string; readonly atMs: number }>();
  /** When each suspicion arose, by job and kind. */
  #suspectedMs = new Map<string, number>();

  constructor(api: FakeApiServer, policy: Policy, judges = SHARING_JUDGES) {
    this.#oracles = Object.entries(judges) as [Oracle, SharingOracle][];
    this.#api = api;
    this.#watch = new SceneWatch(api, policy);
    this.#watch.onQuota = () => this.noteEdits([undefined]);
    api.onCommit((written) => {
      const commit = asJobCommit(written);
      const { plural } = commit.ref;
      const { object } = commit.change;
      if (plural === PODS.plural) this.#podChanged(commit);
      const job = recordedJobOf(object);
      if (job !== undefined) this.#jobChanged(job, commit);
    });
  }

  get scene(): Scene {
    return this.#watch.scene;
  }

  /** An undefined change is a Quota that has taken effect. */
  noteEdits(changes: readonly (Change | undefined)[]): void {
    const atMs = this.#api.clock.nowMs();
    for (const change of changes) {
      if (change?.kind !== 'job') this.#past.reconfiguredMs = atMs;
      this.#past.editedMs = atMs;
      this.#past.edits.push({ change, atMs });
    }
  }

  /** Restarts the time limits of all suspicions. */
  noteOutage(): void {
    this.#suspectedMs.clear();
    this.#past.leaderSinceMs = this.#api.clock.nowMs();
  }

  /** Judges the state, and returns whether the operator still has something to do. */
  judgeState(): boolean {
    const { observer } = this.#watch;
    this.findings.push(...observer.judgeQuotas());
    const { scene } = this;
    const moment = this.#moment(scene);
    const suspectedMs = new Map<string, number>();
    for (const [oracle, { onState }] of this.#oracles)
      for (const { job, kind, seconds, detail } of onState?.(moment) ?? []) {
        const key = `${job.name}: ${kind}`;
        const sinceMs = this.#suspectedMs.get(key) ?? scene.nowMs;
        suspectedMs.set(key, sinceMs);
        const message = `${key} for ${seconds} s${detail === undefined ? '' : `; ${detail}`}`;
        if (scene.nowMs - sinceMs >= seconds * 1000 + (seconds && frameworkDelayMs(scene)))
          this.findings.push({ oracle, kind, message });
      }
    this.#suspectedMs = suspectedMs;
    const isRetryDue = scene.jobs.some(
      (job) =>
        (job.gang ? job.instances : waitingCount(scene, job)) > 0 && isBackingOff(scene, job),
    );
    return suspectedMs.size > 0 || isRetryDue || observer.isQuotaDue;
  }

  #moment(scene: Scene): Moment {
    return { scene, past: this.#past, entitled: entitlements(scene) };
  }

  #ask(subject: string, ask: (oracle: SharingOracle) => Iterable<string> | undefined): Finding[] {
    const seconds = this.#api.clock.monotonicMs() / 1000;
    return this.#oracles.flatMap(([oracle, judges]) =>
      [...new Set(ask(judges))].map((kind) => ({
        oracle,
        kind,
        message: `${subject} at ${seconds} s: ${kind}`,
      })),
    );
  }

  #podChanged({ change }: Commit): void {
    const [pod, previous] = [change.object as Pod, change.previous as Pod | undefined];
    if (change.type === 'deleted') return;
    const [job = '', atMs] = [jobNameOf(pod), this.#api.clock.nowMs()];
    if (previous === undefined || isGuestAdmission(change))
      return this.#launched(pod.metadata.name);
    if (isTerminal(previous) || isStopping(previous)) return;
    if (hasFinished(pod)) this.#past.finishedMs.push(atMs);
    if (isStopping(pod) && this.#isVictim(pod))
      this.#past.evictions.push({ job, node: placeOf(pod), rule: this.#recordOf(pod)?.rule, atMs });
  }

  /** A task is marked as a victim. A guest is only named in the preemptor's record. */
  #isVictim(pod: Pod): boolean {
    if (!wasAdmitted(pod)) return pod.metadata.annotations?.[ANNOTATION.preemptedBy] !== undefined;
    return isEvicted(pod) && this.#recordOf(pod) !== undefined;
  }

  #recordOf({ metadata }: Pod): PreemptionRecord | undefined {
    return this.scene.jobs
      .flatMap(openRecords)
      .find(({ victims }) => victims.some(({ uid }) => uid === metadata.uid));
  }

  #launched(name: string): void {
    const after = this.scene;
    const pod = after.pods.find((candidate) => candidate.name === name);
    const job = pod && ownerOf(after, pod);
    if (pod === undefined || job === undefined) return;
    const scene = without(after, [pod]);
    const launch = { ...this.#moment(scene), job, pod };
    this.findings.push(...this.#ask(`Pod ${name}`, ({ onLaunch }) => onLaunch?.(launch)));
    this.#past.launches.push({ job, name, node: pod.node, scene, recent: this.#watch.recent });
    // The job's next instance gets a time limit of its own.
    for (const key of this.#suspectedMs.keys())
      if (key.startsWith(`${job.name}:`)) this.#suspectedMs.delete(key);
  }

  #jobChanged(name: string, { change, by }: Commit): void {
    const { status } = change.object as AdhocJobObject;
    const old = (change.previous as AdhocJobObject | undefined)?.status;
    if (change.type === 'deleted') return;
    const oldPhase = ({ id, startedAt }: PreemptionRecord) =>
      old?.preemptions?.find((other) => other.id === id && other.startedAt === startedAt)?.phase;
    const advanced = (status?.preemptions ?? []).filter(
      (record) => record.phase !== oldPhase(record),
    );
    const added = advanced.filter((record) => isOpen(record) && oldPhase(record) === undefined);
    if (added.length > 0) this.#decided(name, added);
    if (!differ(status?.gathering, old?.gathering)) return;
    const { scene } = this;
    const [job, before] = [scene.jobs.find((other) => other.name === name), old?.gathering];
    const written = this.#holdWrites.get(name);
    if (job !== undefined && before !== undefined) {
      const event = {
        ...this.#moment(scene),
        job,
        before,
        beforeMs: written?.atMs ?? 0,
        isAfterRestart: written?.by !== by,
      };
      this.findings.push(
        ...this.#ask(`the hold of ${name}`, ({ onHoldChange }) => onHoldChange?.(event)),
      );
    }
    this.#holdWrites.set(name, { by, atMs: scene.nowMs });
  }

  #decided(name: string, added: readonly PreemptionRecord[]): void {
    const whole = this.scene;
    const job = whole.jobs.find((candidate) => candidate.name === name);
    if (job === undefined) return;
    this.onDecision?.(job);
    const records = added.map((record) => ({
      ...record,
      tasks: whole.pods.filter((pod) => record.victims.some(({ uid }) => uid === pod.uid)),
    }));
    // A decision is right if it is right in one of the views that the operator may have had.
    let first: readonly Finding[] | undefined;
    for (const view of viewsOf(whole, this.#watch.recent, job, added)) {
      const decision = { ...view, past: this.#past, job, records };
      const found = this.#ask(`the preemption for ${name}`, ({ onDecision }) =>
        onDecision?.(decision),
      );
      if (found.length === 0) return;
      first ??= found;
    }
    this.findings.push(...(first ?? []));
  }
}
