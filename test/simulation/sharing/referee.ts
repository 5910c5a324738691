import { ANNOTATION } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  type AdhocJobObject,
  POD_SETS,
  QUOTAS,
  type QuotaObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { isEvicted, isGated, isRelease, isReleased } from '../guests/guestFacts.ts';
import { jobNameOf, recordedJobOf } from '../guests/guestJobs.ts';
import type { Oracle } from '../oracles.ts';
import { isTerminal } from '../podFacts.ts';
import { isOpen, type PreemptionRecord } from '../untidy/cluster.ts';
import type { Finding } from '../untidy/finding.ts';
import { entitlements } from './entitlements.ts';
import { due } from './judgeDue.ts';
import { gangs } from './judgeGangs.ts';
import { holds } from './judgeHolds.ts';
import { hopeless } from './judgeHopeless.ts';
import { loops } from './judgeLoops.ts';
import { reclaim } from './judgeReclaim.ts';
import { type Moment, NOTICE_MS, type Past, type SharingOracle } from './oracle.ts';
import {
  dropping,
  hasFinished,
  openRecords,
  ownerOf,
  type Policy,
  readScene,
  type Scene,
} from './scene.ts';

const ORACLES = Object.entries({ loops, reclaim, due, hopeless, gangs, holds }) as [
  Oracle,
  SharingOracle,
][];

/** A write of the operator after which it can be killed. */
export type Progress =
  | PreemptionRecord['phase']
  | 'eviction'
  | 'gathering'
  | 'gangPod'
  | 'gangStop';

const differ = (left: unknown, right: unknown): boolean =>
  JSON.stringify(left) !== JSON.stringify(right);
const isStopping = ({ metadata, spec }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined || spec.activeDeadlineSeconds !== undefined;

/** Follows the API server's writes, and presents events and states to the six oracles. */
export class Referee {
  readonly findings: Finding[] = [];
  onProgress: (progress: Progress) => void = () => undefined;
  readonly #api: FakeApiServer;
  readonly #policy: Policy;
  readonly #past: Past = {
    editedMs: 0,
    reconfiguredMs: 0,
    leaderSinceMs: 0,
    demandChangedMs: 0,
    submittedMs: new Map(),
    brokenMs: new Map(),
    launches: [],
    evictions: [],
  };
  /** The operator that last changed the `status.gathering` of each job. */
  readonly #holdWriters = new Map<string, string>();
  readonly #releasedMs = new Map<string, number>();
  /** When each suspicion arose, by job and kind. */
  #suspectedMs = new Map<string, number>();

  constructor(api: FakeApiServer, policy: Policy) {
    this.#api = api;
    this.#policy = policy;
    api.onCommit((commit) => {
      const { plural } = commit.ref;
      const { object, previous } = commit.change;
      if (plural === PODS.plural) this.#podChanged(commit);
      const job = recordedJobOf(object);
      if (job !== undefined) this.#jobChanged(job, commit);
      const inEffect = (quota: unknown) => (quota as QuotaObject | undefined)?.status?.inEffect;
      if (plural === QUOTAS.plural && differ(inEffect(object), inEffect(previous))) this.noteEdit();
    });
  }

  get scene(): Scene {
    return readScene(this.#api, this.#policy, this.#releasedMs);
  }

  noteEdit({ onlySubmits = false } = {}): void {
    if (!onlySubmits) this.#past.reconfiguredMs = this.#api.clock.nowMs();
    this.#past.editedMs = this.#api.clock.nowMs();
    this.#past.demandChangedMs = this.#past.editedMs;
  }

  /** Restarts the time limits of all suspicions. */
  noteOutage(): void {
    this.#suspectedMs.clear();
    this.#past.leaderSinceMs = this.#api.clock.nowMs();
  }

  /** Judges the state, and returns whether the operator still has something to do. */
  judgeState(): boolean {
    const { scene } = this;
    const moment = { scene, past: this.#past, entitled: entitlements(scene) };
    const suspectedMs = new Map<string, number>();
    for (const [oracle, { onState }] of ORACLES)
      for (const { job, kind, seconds, detail } of onState?.(moment) ?? []) {
        const key = `${job.name}: ${kind}`;
        const sinceMs = this.#suspectedMs.get(key) ?? scene.nowMs;
        suspectedMs.set(key, sinceMs);
        const message = `${key} for ${seconds} s${detail === undefined ? '' : `; ${detail}`}`;
        if (scene.nowMs - sinceMs >= seconds * 1000) this.findings.push({ oracle, kind, message });
      }
    this.#suspectedMs = suspectedMs;
    return suspectedMs.size > 0;
  }

  #moment(scene: Scene): Moment {
    const isNoticed = scene.nowMs - this.#past.demandChangedMs >= NOTICE_MS;
    return { scene, past: this.#past, entitled: isNoticed ? entitlements(scene) : undefined };
  }

  #judge(subject: string, ask: (oracle: SharingOracle) => Iterable<string> | undefined): void {
    const seconds = this.#api.clock.monotonicMs() / 1000;
    for (const [oracle, judges] of ORACLES)
      for (const kind of new Set(ask(judges)))
        this.findings.push({ oracle, kind, message: `${subject} at ${seconds} s: ${kind}` });
  }

  #podChanged({ change, by }: Commit): void {
    const [pod, previous] = [change.object as Pod, change.previous as Pod | undefined];
    if (change.type === 'deleted') return;
    const [job = '', atMs] = [jobNameOf(pod), this.#api.clock.nowMs()];
    const secondMs = atMs - (atMs % 1000);
    if (isGated(pod) && !this.#past.submittedMs.has(job)) this.#past.submittedMs.set(job, secondMs);
    if (isRelease(change)) this.#releasedMs.set(pod.metadata.name, secondMs);
    if (previous === undefined || isRelease(change)) return this.#launched(pod.metadata.name);
    if (isTerminal(previous) || isStopping(previous)) return;
    if (hasFinished(pod)) this.#past.demandChangedMs = atMs;
    if (!isStopping(pod)) return;
    if (this.#isVictim(pod)) {
      this.#past.evictions.push({ job, atMs });
      return this.onProgress('eviction');
    }
    this.#past.demandChangedMs = atMs;
    if (!this.scene.jobs.some(({ name, gang }) => name === job && gang)) return;
    this.#past.brokenMs.set(job, atMs);
    if (by.startsWith('operator')) this.onProgress('gangStop');
  }

  /** A task is marked as a victim. A guest is only named in the preemptor's record. */
  #isVictim(pod: Pod): boolean {
    const { uid, annotations } = pod.metadata;
    if (!isReleased(pod)) return annotations?.[ANNOTATION.preemptedBy] !== undefined;
    const victims = this.scene.jobs.flatMap(openRecords).flatMap((record) => record.victims);
    return isEvicted(pod) && victims.some((victim) => victim.uid === uid);
  }

  #launched(name: string): void {
    const after = this.scene;
    const pod = after.pods.find((candidate) => candidate.name === name);
    const job = pod && ownerOf(after, pod);
    if (pod === undefined || job === undefined) return;
    const scene = dropping(after, (other) => other === pod);
    const launch = { scene, past: this.#past, entitled: undefined, job, pod };
    this.#judge(`Pod ${name}`, ({ onLaunch }) => onLaunch?.(launch));
    this.#past.launches.push({ job, scene });
    // The job's next instance gets a time limit of its own.
    for (const key of this.#suspectedMs.keys())
      if (key.startsWith(`${job.name}:`)) this.#suspectedMs.delete(key);
    if (job.gang !== undefined) this.onProgress('gangPod');
  }

  #jobChanged(name: string, { ref, change, by }: Commit): void {
    const { metadata, status } = change.object as AdhocJobObject;
    const old = (change.previous as AdhocJobObject | undefined)?.status;
    const { creationTimestamp = '' } = metadata;
    if (change.type === 'deleted') return;
    if (ref.plural !== POD_SETS.plural)
      this.#past.submittedMs.set(name, Date.parse(creationTimestamp));
    if (status?.result !== old?.result) this.#past.demandChangedMs = this.#api.clock.nowMs();
    const oldPhase = ({ id, startedAt }: PreemptionRecord) =>
      old?.preemptions?.find((other) => other.id === id && other.startedAt === startedAt)?.phase;
    const advanced = (status?.preemptions ?? []).filter(
      (record) => record.phase !== oldPhase(record),
    );
    const added = advanced.filter((record) => isOpen(record) && oldPhase(record) === undefined);
    if (added.length > 0) this.#decided(name, added);
    for (const { phase } of advanced) this.onProgress(phase);
    if (!differ(status?.gathering, old?.gathering)) return;
    const { scene } = this;
    const [job, before] = [scene.jobs.find((other) => other.name === name), old?.gathering];
    if (job !== undefined && before !== undefined) {
      const event = {
        ...this.#moment(scene),
        job,
        before,
        isAfterRestart: this.#holdWriters.get(name) !== by,
      };
      this.#judge(`the hold of ${name}`, ({ onHoldChange }) => onHoldChange?.(event));
    }
    this.#holdWriters.set(name, by);
    this.onProgress('gathering');
  }

  #decided(name: string, added: readonly PreemptionRecord[]): void {
    const whole = this.scene;
    const job = whole.jobs.find((candidate) => candidate.name === name);
    if (job === undefined) return;
    const records = added.map((record) => ({
      ...record,
      tasks: whole.pods.filter((pod) => record.victims.some(({ uid }) => uid === pod.uid)),
    }));
    const doomed = whole.jobs
      .flatMap(openRecords)
      .filter(({ id }) => added.every((record) => record.id !== id))
      .flatMap(({ victims }) => victims);
    const scene = dropping(whole, (pod) => doomed.some(({ uid }) => uid === pod.uid));
    const decision = { ...this.#moment(whole), scene, job, records };
    this.#judge(`the preemption for ${name}`, ({ onDecision }) => onDecision?.(decision));
  }
}
