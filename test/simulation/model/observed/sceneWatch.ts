import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../../support/fakeApiServer.ts';
import { asJobCommit, backOffEndMs, frameworkJobs } from '../../frameworkJobs.ts';
import { isGuestAdmission } from '../../guests/guestFacts.ts';
import { guestJobs, jobNameOf } from '../../guests/guestJobs.ts';
import { NOTICE_MS, START_MS } from '../../swarm/judges/oracle.ts';
import { type Job, waitingCount } from './cluster.ts';
import { Observer } from './observer.ts';
import {
  activeTasks,
  DEFAULT_POLICY,
  hasFinished,
  isStopping,
  type Policy,
  quorum,
  ROOT,
  type Role,
  type Scene,
  type SharedJob,
} from './scene.ts';

/** The first back-off of a gang. Source: docs/concepts/gangs.md. */
const BACK_OFF_MS = 30_000;
const MAX_BACK_OFF_MS = 1_800_000;

/** The facts about a job that follow from the history of its Pods. */
interface Life {
  readonly finished: Set<string>;
  /** The instances of which a Pod has failed or was deleted by a user. */
  readonly harmed: Set<string>;
  /** The time in which an instance was on an agent, up to the last scene. */
  ranMs: number;
  waitsSinceMs?: number | undefined;
  /** Since when a gang has had tasks, but fewer than `minCount` that run. */
  incompleteSinceMs?: number | undefined;
  drainedMs?: number | undefined;
  timeouts: number;
  retryMs: number;
}

const wholeSeconds = (ms: number): number => ms - (ms % 1000);

/** Of the operator's own evictions, only those for a MaintenanceWindow are drains. */
const isDrained = ({ metadata: { annotations = {} }, status }: Pod, isByOperator: boolean) =>
  isByOperator
    ? annotations[ANNOTATION.intent] === 'drain' &&
      !annotations[ANNOTATION.killReason]?.startsWith('moved')
    : status?.conditions?.some(({ type }) => type === 'DisruptionTarget');

const hasTasks = ({ pods }: Scene, { name }: Job): boolean =>
  pods.some(({ task }) => task?.job === name);

/** Follows the API server's writes, and reads scenes. It must exist before the first write. */
export class SceneWatch {
  readonly observer: Observer;
  /** Called when the spec of a Quota takes effect. */
  onQuota: () => void = () => undefined;
  readonly #policy: Policy;
  readonly #lives = new Map<string, Life>();
  readonly #admittedMs = new Map<string, number>();
  /** The scenes after the latest changes, the newest first. */
  #seen: readonly Scene[] = [];

  /** `policy` applies between the top-level roles. */
  constructor(api: FakeApiServer, policy: Policy) {
    this.observer = new Observer(api);
    this.observer.onQuota = () => {
      this.#record();
      this.onQuota();
    };
    this.#policy = policy;
    api.onCommit((written) => {
      const commit = asJobCommit(written);
      const { type, object, previous } = commit.change;
      const isEdit =
        type !== 'modified' || object.metadata.generation !== previous?.metadata.generation;
      if (commit.ref.plural === PODS.plural) this.#podChanged(commit);
      else if (isEdit && commit.ref.group === 'mezzo.dev') this.#specChanged(object.metadata.name);
      else if (commit.by === 'user') this.#record();
    });
  }

  get scene(): Scene {
    const { api, cluster } = this.observer;
    const objects = [
      ...api.all(SERVICE_JOBS),
      ...api.all(ADHOC_JOBS),
      ...guestJobs(api),
      ...frameworkJobs(api),
    ] as AdhocJobObject[];
    const roles = new Map<string, Role>([[ROOT, { weight: 1, policy: this.#policy }]]);
    for (const { spec, status } of [...api.all(ROLES)] as RoleObject[]) {
      const policy = { ...DEFAULT_POLICY, ...spec.sharing } as Policy;
      roles.set(spec.path, { weight: spec.weight ?? 1, policy, status });
    }
    return {
      ...cluster,
      nowMs: api.clock.nowMs(),
      roles,
      jobs: cluster.jobs.flatMap((job) =>
        objects
          .filter(({ metadata }) => metadata.name === job.name)
          .map((object) => this.#readJob(job, object)),
      ),
      createdMs: new Map(
        [...api.all(PODS)].map(({ metadata: { name, creationTimestamp = '' } }) => [
          name,
          this.#admittedMs.get(name) ?? Date.parse(creationTimestamp),
        ]),
      ),
    };
  }

  /** The earlier scenes on which the operator's present decisions may still rest. */
  get recent(): readonly Scene[] {
    const sinceMs = this.observer.api.clock.nowMs() - NOTICE_MS;
    return this.#seen.filter((_scene, at) => (this.#seen[at - 1]?.nowMs ?? Infinity) > sinceMs);
  }

  #life(job: string): Life {
    const life = this.#lives.get(job) ?? {
      finished: new Set(),
      harmed: new Set(),
      ranMs: 0,
      timeouts: 0,
      retryMs: -Infinity,
    };
    this.#lives.set(job, life);
    return life;
  }

  /**
   * The status may say that an instance has failed for good, or that the job has failed. Such a
   * claim counts only if the Pods bear it out; otherwise the instances are still owed their room.
   */
  #readJob(job: Job, { kind, spec, status }: AdhocJobObject): SharedJob {
    const life = this.#life(job.name);
    const isAdhoc = kind === ADHOC_JOBS.kind;
    const [last] = this.#seen;
    const nowMs = this.observer.api.clock.nowMs();
    const ranMs = life.ranMs + (last && hasTasks(last, job) ? nowMs - last.nowMs : 0);
    const leftMs = (spec.maxRunSeconds ?? Infinity) * 1000 - ranMs;
    const failed = [...decodeIndexRanges(status?.failed ?? '')].filter((instance) =>
      life.harmed.has(String(instance)),
    );
    const hasFailed = status?.result !== undefined && (leftMs <= START_MS || life.harmed.size > 0);
    const finished = isAdhoc ? life.finished.size : 0;
    return {
      ...job,
      instances: hasFailed ? 0 : Math.max(0, job.instances - finished - failed.length),
      isAdhoc,
      finished,
      runSecondsLeft: leftMs / 1000,
      gang: spec.gang,
      retryMs: Math.max(life.retryMs, backOffEndMs(job)),
      waitsSinceMs: life.waitsSinceMs ?? nowMs,
      drainedMs: life.drainedMs,
      places: (status?.gathering?.places ?? []).flatMap(({ agent, instances }) =>
        [...decodeIndexRanges(instances)].map(() => agent),
      ),
    };
  }

  /** An edit of the spec ends a running back-off. */
  #specChanged(name: string): void {
    const life = this.#lives.get(name);
    if (life !== undefined && life.retryMs < Infinity) life.retryMs = -Infinity;
    this.#record();
  }

  #podChanged({ change, by }: Commit): void {
    const [pod, previous] = [change.object as Pod, change.previous as Pod | undefined];
    const { name, labels, annotations } = pod.metadata;
    const nowMs = this.observer.api.clock.nowMs();
    const job = this.#seen[0]?.jobs.find((candidate) => candidate.name === jobNameOf(pod));
    if (isGuestAdmission(change)) this.#admittedMs.set(name, wholeSeconds(nowMs));
    if (job !== undefined && previous !== undefined && !isStopping(previous)) {
      const [life, instance] = [this.#life(job.name), labels?.[LABEL.instance] ?? name];
      const isByOperator = by.startsWith('operator');
      if (isStopping(pod) && isDrained(pod, isByOperator)) life.drainedMs = nowMs;
      if (hasFinished(pod)) life.finished.add(instance);
      if (isStopping(pod) ? !isByOperator : pod.status?.phase === 'Failed')
        life.harmed.add(instance);
      if (isStopping(pod) && isByOperator && annotations?.[ANNOTATION.preemptedBy] === undefined)
        this.#memberStopped(job, nowMs);
    }
    this.#record();
  }

  /** Only a gang that has timed out backs off. Times in a status are rounded down to seconds. */
  #memberStopped({ name, gang, isGuest }: SharedJob, nowMs: number): void {
    const life = this.#life(name);
    const dueMs = (life.incompleteSinceMs ?? Infinity) + (gang?.timeoutSeconds ?? 300) * 1000;
    if (isGuest || nowMs < dueMs - 1000 || life.retryMs === Infinity) return;
    life.timeouts += 1;
    life.retryMs = Infinity;
  }

  #record(): void {
    const [{ scene }, [last]] = [this, this.#seen];
    const { nowMs } = scene;
    for (const job of scene.jobs) {
      const life = this.#life(job.name);
      if (last && hasTasks(last, job)) life.ranMs += nowMs - last.nowMs;
      life.waitsSinceMs = waitingCount(scene, job) > 0 ? job.waitsSinceMs : undefined;
      if (activeTasks(scene, job).length >= job.instances) life.drainedMs = undefined;
      if (job.gang === undefined) continue;
      const running = scene.pods.filter(
        ({ task, state }) => task?.job === job.name && state === 'running',
      );
      const isWhole = running.length >= quorum(job);
      if (isWhole && life.retryMs < Infinity) life.timeouts = 0;
      life.incompleteSinceMs =
        isWhole || !hasTasks(scene, job) ? undefined : (life.incompleteSinceMs ?? nowMs);
      // The status stores the end of a back-off in whole seconds.
      if (life.retryMs === Infinity && !hasTasks(scene, job))
        life.retryMs =
          wholeSeconds(nowMs) + Math.min(MAX_BACK_OFF_MS, BACK_OFF_MS * 2 ** (life.timeouts - 1));
    }
    this.#seen = [scene, ...this.recent];
  }
}
