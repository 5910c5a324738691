import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  PODS,
  REPLICA_SETS,
  STATEFUL_SETS,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { KubeScheduler } from '../../../sandbox/controllers/kubeScheduler.ts';
import { timestamp } from '../../../sandbox/fakeApi/objectRules.ts';
import { type FakeApiServer, tolerant } from '../../support/fakeApiServer.ts';
import { keyOf } from '../jobs.ts';
import { isTerminal } from '../podFacts.ts';
import { gatePolicy, isActive, isRunning, isTracked, JOB_TRACKING } from './guestFacts.ts';
import { type OwnerOptions, PodOwner } from './podOwner.ts';

// Stand-ins that name, label, own and replace their Pods as the real programs do.

const kindIn = (group: string, kind: string): ResourceRef => ({
  group,
  version: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});
const DAEMON_SETS = kindIn('apps', 'DaemonSet');

/** Adds the kinds of the owners, the gate policy and kube-scheduler to a cluster. */
export function hostGuests(api: FakeApiServer, schedulingMs?: number): KubeScheduler {
  for (const ref of [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS]) api.register({ ref });
  api.register({ ref: BATCH_JOBS, statusSubresource: true, keepsStatusOnCreate: true });
  api.register({ ref: REPLICA_SETS, scale: { specField: 'replicas', statusField: 'replicas' } });
  for (const kind of ['Database', 'Workflow']) api.register({ ref: kindIn('example.com', kind) });
  api.clearsNominations = true;
  api.admissions.add(gatePolicy(api));
  return new KubeScheduler(api, schedulingMs);
}

abstract class RollingOwner extends PodOwner {
  protected override readonly restartPolicy = 'Always';
  protected hash = '7d9c1';
  #templates = 1;

  /** Replaces all Pods, one at a time. */
  rollOut(template = this.template): void {
    this.template = template;
    this.#templates += 1;
    this.hash = `7d9c${this.#templates}`;
    this.syncSoon();
  }
}

const REVISION = 'deployment.kubernetes.io/revision';

const countOf = (
  value: number | string,
  replicas: number,
  round: (count: number) => number,
): number =>
  typeof value === 'number' ? value : round((replicas * Number.parseInt(value, 10)) / 100);

const sizeOf = (set: object): number | undefined =>
  (set as { spec?: { replicas?: number } }).spec?.replicas;

interface ReplicaSet {
  readonly hash: string;
  readonly template: PodTemplateSpec;
  wanted: number;
  revision: number;
}

/**
 * Replaces a Pod as soon as it terminates, also in an old ReplicaSet.
 * Source: Kubernetes `pkg/controller/deployment/rolling.go` and `sync.go`.
 */
export class Deployment extends RollingOwner {
  /** The default of Kubernetes is 25 % for both. */
  strategy: Record<'maxSurge' | 'maxUnavailable', number | string> = {
    maxSurge: 0,
    maxUnavailable: 1,
  };
  /** It is only published. */
  progressDeadlineSeconds: number | undefined;
  /** The oldest comes first. */
  readonly #sets: ReplicaSet[] = [];
  /** The replicas for which the ReplicaSets were last sized. */
  #sizedFor = this.replicas;
  #sharesSizes = false;

  /** Its running Pods that have another template than the first. */
  get renewed(): readonly Pod[] {
    return this.running.filter(
      ({ metadata }) => metadata.labels?.['pod-template-hash'] !== '7d9c1',
    );
  }

  /** From now on, publishes the sizes of its ReplicaSets, and obeys others who scale them. */
  watchReplicaSets(): void {
    this.#sharesSizes = true;
    this.api.onCommit(({ change: { object } }) => {
      const set = this.#sets.find(({ hash }) => object.metadata.name === `${this.name}-${hash}`);
      if (set === undefined) return;
      set.wanted = sizeOf(object) ?? set.wanted;
      this.syncSoon();
    });
  }

  /** Returns to the former template. Its ReplicaSet and the Pods that it still has are kept. */
  undo(): void {
    const former = this.#sets.toSorted((left, right) => left.revision - right.revision).at(-2);
    if (former === undefined) return;
    this.hash = former.hash;
    this.template = former.template;
    this.syncSoon();
  }

  protected sync(): void {
    const { hash, template, replicas, strategy, progressDeadlineSeconds } = this;
    const latest = Math.max(0, ...this.#sets.map(({ revision }) => revision));
    const current = this.#sets.find((set) => set.hash === hash) ?? {
      hash,
      template,
      wanted: 0,
      revision: -1,
    };
    if (!this.#sets.includes(current)) this.#sets.push(current);
    if (current.revision < latest) current.revision = latest + 1;
    const revisionOf = ({ revision }: ReplicaSet) => ({
      metadata: {
        annotations: {
          [REVISION]: `${revision}`,
          'deployment.kubernetes.io/desired-replicas': `${replicas}`,
          'deployment.kubernetes.io/max-replicas': `${this.#withSurge(replicas)}`,
        },
      },
    });
    const replicaSet = this.ownerObject(REPLICA_SETS, `${this.name}-${hash}`, revisionOf(current));
    if (replicaSet.metadata.annotations?.[REVISION] !== `${current.revision}`)
      this.api.patch(REPLICA_SETS, keyOf(replicaSet), 'merge', revisionOf(current));
    this.publish(DEPLOYMENTS, this.name, {
      ...revisionOf(current),
      spec: { replicas, progressDeadlineSeconds, strategy: { rollingUpdate: strategy } },
      status: { availableReplicas: this.running.length },
    });
    if (this.#sizedFor !== replicas) this.#scaleInProportion();
    this.#scaleSets(current);
    for (const set of this.#sets) {
      const owner = this.ownerObject(REPLICA_SETS, `${this.name}-${set.hash}`, revisionOf(set));
      if (this.#sharesSizes && sizeOf(owner) !== set.wanted)
        this.api.patch(REPLICA_SETS, keyOf(owner), 'merge', { spec: { replicas: set.wanted } });
      const labels = { 'pod-template-hash': set.hash };
      const ofSet = set === current ? template : set.template;
      this.keepActive(this.#podsOf(set), set.wanted, () =>
        this.createPod(`${owner.metadata.name}-${this.created}`, owner, labels, ofSet),
      );
    }
  }

  #withSurge(replicas: number): number {
    return replicas === 0 ? 0 : replicas + countOf(this.strategy.maxSurge, replicas, Math.ceil);
  }

  /** A change of `replicas` during a rollout resizes the old ReplicaSets too. */
  #scaleInProportion(): void {
    const active = this.#sets.filter(({ wanted }) => wanted > 0);
    const before = this.#withSurge(this.#sizedFor);
    const allowed = active.length > 1 ? this.#withSurge(this.replicas) : this.replicas;
    this.#sizedFor = this.replicas;
    let left = active.reduce((rest, { wanted }) => rest - wanted, allowed);
    const clamp = left > 0 ? Math.min : Math.max;
    if (left > 0) active.reverse();
    active.sort((first, second) => second.wanted - first.wanted);
    for (const set of active) {
      const change = left && clamp(left, Math.round((set.wanted * allowed) / before) - set.wanted);
      set.wanted += change;
      left -= change;
    }
    const [largest] = active;
    if (largest) largest.wanted = Math.max(0, largest.wanted + left);
  }

  #scaleSets(current: ReplicaSet): void {
    const { replicas, strategy } = this;
    const most = this.#withSurge(replicas);
    const least = replicas - countOf(strategy.maxUnavailable, replicas, Math.floor);
    const total = () => this.#sets.reduce((sum, { wanted }) => sum + wanted, 0);
    const unready = (set: ReplicaSet) =>
      Math.max(0, set.wanted - this.#podsOf(set).filter(isRunning).length);
    const old = this.#sets.filter((set) => set !== current);
    const shrink = (set: ReplicaSet, by: number) => {
      set.wanted -= Math.max(0, Math.min(set.wanted, by));
    };
    shrink(current, current.wanted - replicas);
    for (const set of old) shrink(set, Math.min(unready(set), total() - least - unready(current)));
    for (const set of old) {
      const available = total() - this.#sets.reduce((sum, each) => sum + unready(each), 0);
      shrink(set, available - least);
    }
    current.wanted = Math.min(replicas, current.wanted + Math.max(0, most - total()));
  }

  #podsOf({ hash }: ReplicaSet): readonly Pod[] {
    return this.pods.filter(({ metadata }) => metadata.labels?.['pod-template-hash'] === hash);
  }
}

/** Has the policy OrderedReady. A successor gets the name of its predecessor once that is gone. */
export class StatefulSet extends RollingOwner {
  /** Deletes a gated Pod, and creates its successor without the usual delay. */
  recreate(pod: Pod): void {
    this.deletePod(pod);
    this.sync();
  }

  protected sync(): void {
    const revision = `${this.name}-${this.hash}`;
    const owner = this.publish(STATEFUL_SETS, this.name, { spec: { replicas: this.replicas } });
    const members: Pod[] = [];
    for (let index = 0; index < this.replicas; index += 1) {
      const name = `${this.name}-${index}`;
      const pod = this.pods.find(({ metadata }) => metadata.name === name);
      if (pod === undefined)
        return this.createPod(name, owner, {
          'controller-revision-hash': revision,
          'statefulset.kubernetes.io/pod-name': name,
          'apps.kubernetes.io/pod-index': String(index),
        });
      if (isTerminal(pod)) this.deletePod(pod);
      if (!isRunning(pod)) return;
      members.push(pod);
    }
    const next =
      this.pods.findLast((pod) => !members.includes(pod)) ??
      members.findLast(
        ({ metadata }) => metadata.labels?.['controller-revision-hash'] !== revision,
      );
    if (next !== undefined) this.deletePod(next);
  }
}

/**
 * Runs `replicas` Pods at a time until `completions` have succeeded, the deadline has passed, or too
 * many Pods have failed. A deleted Pod counts as failed if it still has the tracking finalizer.
 */
export class BatchJob extends PodOwner {
  completions: number | undefined;
  activeDeadlineSeconds: number | undefined;
  /** True for `podReplacementPolicy: Failed`. */
  waitsForEnds = false;
  /** It is only published. */
  podFailurePolicy: object | undefined;
  /** The defaults of Kubernetes are 6, and 10 s that double with each failure. */
  backoffLimit = Number.POSITIVE_INFINITY;
  /** It is only published, and the annotation with the failures of an index is up to the template. */
  backoffLimitPerIndex: number | undefined;
  backOffMs = 0;
  failures = 0;
  protected override readonly finalizers = [JOB_TRACKING];
  #isBackingOff = false;

  get hasFailed(): boolean {
    return this.failures > this.backoffLimit;
  }

  /** The Job does not count the Pods that it stops itself. */
  override deletePod(pod: Pod): void {
    this.#untrack(pod);
    super.deletePod(pod);
  }

  protected sync(): void {
    const { api, name, replicas, completions = replicas, activeDeadlineSeconds } = this;
    if (this.created === 0 && activeDeadlineSeconds !== undefined)
      this.#endAtDeadline(api.clock.nowMs(), activeDeadlineSeconds);
    for (const pod of this.pods.filter((each) => isTracked(each) && !isActive(each))) {
      if (pod.status?.phase !== 'Succeeded') this.#countFailure();
      this.#untrack(pod);
    }
    const conditions = this.hasFailed ? [{ type: 'Failed', status: 'True' }] : [];
    const owner = this.publish(BATCH_JOBS, name, {
      spec: {
        parallelism: replicas,
        completions,
        podFailurePolicy: this.podFailurePolicy,
        backoffLimit: Math.min(this.backoffLimit, 2 ** 31 - 1),
        backoffLimitPerIndex: this.backoffLimitPerIndex,
        ...(this.created === 0 && { activeDeadlineSeconds }),
      },
      status: {
        ...(this.created === 0 && { startTime: timestamp(api.clock.nowMs()) }),
        succeeded: this.succeeded,
        failed: this.failures,
        conditions,
      },
    });
    const wanted = this.hasFailed ? 0 : Math.min(replicas, completions - this.succeeded);
    this.keepActive(this.pods, wanted, () => {
      const labels = { 'batch.kubernetes.io/job-name': name };
      const isWaiting =
        this.waitsForEnds && this.pods.some((pod) => !isActive(pod) && !isTerminal(pod));
      if (!this.#isBackingOff && !isWaiting)
        this.createPod(`${name}-${this.created}`, owner, labels);
    });
  }

  /** Another client may have raised the deadline in the meantime. */
  #endAtDeadline(startMs: number, seconds: number): void {
    const { api, name, namespace } = this;
    api.clock.setTimer(startMs + seconds * 1000 - api.clock.nowMs(), () => {
      const job = api.peek(BATCH_JOBS, { name, namespace }) as
        | { spec?: Partial<BatchJob> }
        | undefined;
      const current = job?.spec?.activeDeadlineSeconds ?? seconds;
      if (current > seconds) this.#endAtDeadline(startMs, current);
      else this.remove();
    });
  }

  #countFailure(): void {
    this.failures += 1;
    if (this.backOffMs === 0) return;
    this.#isBackingOff = true;
    this.api.clock.setTimer(this.backOffMs * 2 ** (this.failures - 1), () => {
      this.#isBackingOff = false;
      this.syncSoon();
    });
  }

  #untrack(pod: Pod): void {
    const [patch, by] = [{ metadata: { finalizers: null } }, `controller of ${this.name}`];
    if (isTracked(pod)) tolerant(() => this.api.patch(PODS, keyOf(pod), 'merge', patch, { by }));
  }
}

/** Keeps `replicas` Pods, whose template selects their node. */
export class DaemonSet extends PodOwner {
  protected override readonly restartPolicy = 'Always';

  protected sync(): void {
    this.keepActive(this.pods, this.replicas, () =>
      this.createPod(`${this.name}-${this.created}`, this.ownerObject(DAEMON_SETS, this.name)),
    );
  }
}

/** A driver without an owner. While it runs, it keeps `replicas` executors, which it owns. */
export class SparkApplication extends PodOwner {
  driverTemplate: PodTemplateSpec = this.template;
  /** If true, the driver is the step of a workflow instead. */
  isStep = false;

  protected sync(): void {
    const labels = { 'spark-app-name': this.name, 'spark-app-selector': `spark-${this.name}` };
    const name = `${this.name}-driver`;
    const owner = this.isStep
      ? this.ownerObject(kindIn('example.com', 'Workflow'), name)
      : undefined;
    if (this.created === 0)
      this.createPod(name, owner, { ...labels, 'spark-role': 'driver' }, this.driverTemplate);
    const driver = this.pods.find(({ metadata }) => metadata.name === name);
    const executors = this.pods.filter((pod) => pod !== driver);
    this.keepActive(executors, driver && isRunning(driver) ? this.replicas : 0, () =>
      this.createPod(`${this.name}-exec-${this.created}`, driver, {
        ...labels,
        'spark-role': 'executor',
        'spark-exec-id': String(this.created),
      }),
    );
  }
}

/** Creates one Pod without an owner for each of `replicas` builds, and deletes it when it ends. */
export class Buildbot extends PodOwner {
  protected sync(): void {
    for (const pod of this.pods.filter(isTerminal)) this.deletePod(pod);
    while (this.created < this.replicas) this.createPod(`${this.name}-${this.created}`, undefined);
  }
}

/** A controller without a row in Mezzo's table. A `Database` replaces its Pods, and a `Workflow` repeats no step. */
export class CustomOwner extends PodOwner {
  protected override readonly restartPolicy: string;
  readonly #ref: ResourceRef;

  constructor(options: OwnerOptions, kind: string) {
    super(options);
    this.restartPolicy = kind === 'Database' ? 'Always' : 'Never';
    this.#ref = kindIn('example.com', kind);
  }

  protected sync(): void {
    const owner = this.publish(this.#ref, this.name, {});
    const create = () => this.createPod(`${this.name}-${this.created}`, owner);
    if (this.restartPolicy === 'Always') this.keepActive(this.pods, this.replicas, create);
    else while (this.created < this.replicas) create();
  }
}
