import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../common/model/labels.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Metrics } from '../../common/ports/metrics.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import * as kinds from '../../common/schema/mezzoKinds.ts';
import { PoolBook } from '../../operator/src/capacity/poolBook.ts';
import { followGuests } from '../../operator/src/guests/followGuests.ts';
import { independentCaches, podCacheIn } from '../../operator/src/manager/watches.ts';
import { Cache, type CacheOptions } from '../../operator/src/runtime/cache.ts';
import { OwnEvictions } from '../../operator/src/runtime/ownEvictions.ts';
import type { Recorder } from '../../operator/src/runtime/recorder.ts';
import { type Aside, SplitCache } from '../../operator/src/runtime/splitCache.ts';
import type { World } from '../../operator/src/runtime/world.ts';
import { isKeptPod, KEPT_POD_INDEXERS } from '../../operator/src/tasks/keptPod.ts';
import { judgedLog } from './failures/judgedLog.ts';
import { directClient } from './fakeApi/directTransport.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { FakeApiServer } from './fakeApiServer.ts';

/**
 * Caches that a fake API server updates immediately, so that controllers always see the server's
 * current state.
 */
export class OperatorWorld {
  readonly api: FakeApiServer;
  readonly kube: KubeApi;
  readonly world: World;

  constructor(clock: Clock) {
    this.api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
    this.kube = directClient(this.api);
    const keptPods = new Cache<Pod>({ log: judgedLog(clock), indexers: KEPT_POD_INDEXERS });
    const pods = this.#cache<Pod>(
      PODS,
      podCacheIn(() => this.world),
      { cache: keptPods, takes: isKeptPod },
    );
    const nodes = this.#cache<Node>(NODES, { decode: (raw) => poolBook.withPool(raw) });
    const pools = this.#cache<kinds.PoolObject>(kinds.POOLS);
    const poolBook: PoolBook = new PoolBook({ nodes, pools });
    const independent = independentCaches((ref, own) => this.#cache(ref, own));
    this.world = { nodes, pools, pods, keptPods, evictions: new OwnEvictions(), ...independent };
    followGuests(this.world, pods);
  }

  #cache<T extends KubeObject>(
    ref: ResourceRef,
    options: Omit<CacheOptions<T>, 'log'> = {},
    aside?: Aside<T>,
  ): Cache<T> {
    const whole = { log: judgedLog(this.api.clock), ...options };
    const cache = aside ? new SplitCache<T>(whole, aside) : new Cache<T>(whole);
    const all = { resourceVersion: '0', timeoutSeconds: 3_600 };
    this.api.watch(ref, all, (event) => cache.applyWatch(event));
    return cache;
  }

  /** Creates a Mezzo object. Namespaced objects go into `apps`. */
  make(ref: ResourceRef, name: string, spec: object): KubeObject {
    const metadata = { name, ...(ref.namespaced ? { namespace: 'apps' } : {}) };
    const object = { apiVersion: kinds.API_VERSION, kind: ref.kind, metadata, spec };
    return this.api.create(ref, object);
  }

  node(name: string, allocatable: { readonly [name: string]: string }): Node {
    return this.api.create(NODES, nodeOf(name, allocatable));
  }

  pod(pod: Pod): Pod {
    const made = this.api.create(PODS, pod) as Pod;
    if (pod.status === undefined) return made;
    return this.api.update(PODS, { ...made, status: pod.status } as KubeObject, {
      subresource: 'status',
    }) as Pod;
  }

  report(name: string, status: NonNullable<Pod['status']>): Pod {
    const pod = this.api.get(PODS, { name, namespace: 'apps' });
    return this.api.update(PODS, { ...pod, status } as KubeObject, {
      subresource: 'status',
    }) as Pod;
  }
}

export const nodeOf = (
  name: string,
  allocatable: { readonly [name: string]: string },
  more: Partial<Node> = {},
): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  status: { allocatable, capacity: allocatable, conditions: [{ type: 'Ready', status: 'True' }] },
  ...more,
});

/** An owner reference to the default job of `taskPod`. */
export const SHOP_OWNER = {
  apiVersion: kinds.API_VERSION,
  kind: 'ServiceJob',
  name: 'shop',
  uid: 'uid-shop',
};

export interface TaskShape {
  readonly job?: string;
  readonly jobUid?: string;
  readonly kind?: 'ServiceJob' | 'AdhocJob';
  readonly instance?: number;
  readonly generation?: number;
  readonly agent?: string;
  readonly role?: string;
  readonly tier?: string;
  readonly hash?: string;
  readonly cpus?: string;
  readonly mem?: string;
  readonly status?: Pod['status'];
  readonly annotations?: { readonly [name: string]: string };
  readonly metadata?: Partial<Pod['metadata']>;
}

/** Builds the Pod of a job's task, as the operator creates it. */
export function taskPod(shape: TaskShape = {}): Pod {
  const { job = 'shop', instance = 0, generation = 0, role = 'web' } = shape;
  const requests = { cpu: shape.cpus ?? '1', memory: shape.mem ?? '64Mi' };
  const name = `${job}-${instance}-${generation}`;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'apps',
      uid: `uid-${name}`,
      creationTimestamp: '2026-01-01T00:00:00Z',
      finalizers: [TASK_FINALIZER],
      labels: {
        [LABEL.framework]: 'mezzo-jobs',
        [LABEL.role]: role.replaceAll('/', '.'),
        [LABEL.job]: job,
        [LABEL.jobKind]: shape.kind ?? 'ServiceJob',
        [LABEL.jobUid]: shape.jobUid ?? `uid-${job}`,
        [LABEL.instance]: String(instance),
        [LABEL.generation]: String(generation),
        [LABEL.templateHash]: shape.hash ?? 'hash-1',
        [LABEL.tier]: shape.tier ?? 'preemptible',
      },
      annotations: { [ANNOTATION.rolePath]: role, ...shape.annotations },
      ...shape.metadata,
    },
    spec: {
      nodeName: shape.agent ?? 'node-1',
      containers: [{ name: 'task', image: 'app:1', resources: { requests, limits: requests } }],
      terminationGracePeriodSeconds: 30,
    },
    ...(shape.status === undefined ? {} : { status: shape.status }),
  };
}

export const RUNNING: NonNullable<Pod['status']> = {
  phase: 'Running',
  startTime: '2026-01-01T00:00:01Z',
  conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:02Z' }],
  containerStatuses: [
    { name: 'task', ready: true, state: { running: { startedAt: '2026-01-01T00:00:01Z' } } },
  ],
};

/** Returns the status of a task that exited on its own, by default ten minutes after it started. */
export function ended(
  exitCode: number,
  finishedAt = '2026-01-01T00:10:01Z',
  startedAt = '2026-01-01T00:00:01Z',
): NonNullable<Pod['status']> {
  const terminated = {
    exitCode,
    startedAt,
    finishedAt,
    reason: exitCode === 0 ? 'Completed' : 'Error',
  };
  return {
    phase: exitCode === 0 ? 'Succeeded' : 'Failed',
    startTime: startedAt,
    containerStatuses: [{ name: 'task', state: { terminated } }],
  };
}

/** Status of a Pod whose image cannot be pulled. */
export const PULL_FAILS: NonNullable<Pod['status']> = {
  phase: 'Pending',
  startTime: '2026-01-01T00:00:01Z',
  containerStatuses: [
    {
      name: 'task',
      state: {
        waiting: { reason: 'ImagePullBackOff', message: 'Back-off pulling image "app:1"' },
      },
    },
  ],
};

/** Remembers events as `Type Reason: note`. */
export class EventList implements Recorder {
  readonly lines: string[] = [];
  event(object: KubeObject, type: 'Normal' | 'Warning', reason: string, note: string): void {
    this.lines.push(`${object.metadata.name}: ${type} ${reason}: ${note}`);
  }
}

/** A `Metrics` implementation that records nothing. */
export const NO_METRICS: Metrics = {
  allocationCycle() {},
  offer() {},
  launch() {},
  podAdmitted() {},
  gatedPodDeleted() {},
  kubeSchedulerPreemption() {},
  taskAssigned() {},
  taskRunning() {},
  preemption() {},
  move() {},
  notification() {},
  notificationAttempt() {},
  reconcile() {},
  kubeRequest() {},
  watchRestart() {},
  poisonObject() {},
  ledgerDrift() {},
  nodeRefusal() {},
  taskRefused() {},
  illegalTransition() {},
  offerAge() {},
  oldestOffer() {},
  rescind() {},
  backOff() {},
};
