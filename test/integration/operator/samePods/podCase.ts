import type { Rng } from '../../../../common/ports/rng.ts';

type Strings = Record<string, string>;

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** Ways to write one field. Each changes the Pod, and its surroundings so that it can be bound. */
export type Variants = Readonly<Record<string, (draft: PodCase) => unknown>>;

export const HOST = 'kubernetes.io/hostname';
export const ZONE = 'topology.kubernetes.io/zone';
/** The namespace of the Pods that no role pays for. */
export const OUTSIDE = 'outside';
export const PRIORITIES = { low: -10, high: 1000, highest: 2000 };

export const container = (name: string, more: object = {}) => ({ name, image: 'app:1', ...more });
export const cpu = (millis: number) => ({ resources: { requests: { cpu: `${millis}m` } } });

export class NodeDraft {
  readonly name: string;
  readonly labels: Strings;
  readonly allocatable: Strings = { memory: '8Gi', pods: '110' };
  readonly taints: object[] = [];
  readonly conditions: Strings = { Ready: 'True' };
  unschedulable = false;

  constructor(caseId: string, suffix: string) {
    this.name = `${caseId}-${suffix}`;
    this.labels = {
      case: caseId,
      [HOST]: this.name,
      [ZONE]: this.name,
      'kubernetes.io/os': 'linux',
    };
  }

  manifest(cpuMillis: number): Manifest {
    const { name, labels, taints, unschedulable } = this;
    const allocatable = { cpu: `${cpuMillis}m`, ...this.allocatable };
    const conditions = Object.entries(this.conditions).map(([type, status]) => ({ type, status }));
    return {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels },
      spec: { taints, unschedulable },
      status: { allocatable, capacity: allocatable, conditions },
    };
  }
}

/** One Pod with nodes of its own, so that cases do not compete. */
export class PodCase {
  readonly id: string;
  readonly namespace: string;
  /** A name for objects that each of the two runs needs anew, such as volumes. */
  readonly own: string;
  /** The node that suits the Pod. It has exactly the CPU that the Pod needs. */
  readonly node: NodeDraft;
  readonly labels: Strings;
  readonly nodeSelector: Strings;
  readonly requests: Strings = {};
  readonly limits: Strings = {};
  readonly main: Record<string, unknown> = {};
  readonly spec: Record<string, unknown> = {};
  readonly affinity: Record<string, object> = {};
  readonly tolerations: object[] = [];
  readonly volumes: object[] = [];
  /** What the containers need, what the runtime adds, and what other Pods use of the node. */
  readonly cpuMillis = { containers: 0, overhead: 0, others: 0 };
  hasController = false;
  readonly #rng: Rng;
  readonly #objects: Manifest[] = [];
  readonly #neighbours: Manifest[] = [];
  readonly #decoys: NodeDraft[] = [];

  constructor(id: string, namespace: string, rng: Rng) {
    this.id = id;
    this.namespace = namespace;
    this.own = `${id}-${namespace}`;
    this.#rng = rng;
    this.node = new NodeDraft(id, 'node');
    this.labels = { app: id };
    this.nodeSelector = { case: id };
    this.cpuMillis.containers = this.pick(5, 250, 1500);
    this.requests['cpu'] = `${this.cpuMillis.containers}m`;
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[this.#rng.int(choices.length)] as T;
  }

  /** Adds a large node, from which the caller must keep the Pod. */
  decoy(): NodeDraft {
    const node = new NodeDraft(this.id, `decoy${this.#decoys.length}`);
    this.#decoys.push(node);
    return node;
  }

  /** Adds an object. `type` is its API version and kind, such as `v1 PersistentVolume`. */
  add(type: string, metadata: Manifest['metadata'], fields: object): void {
    const [apiVersion = '', kind = ''] = type.split(' ');
    this.#objects.push({ apiVersion, kind, metadata, ...fields });
  }

  /** Adds a bound Pod. By default it is outside Mezzo, and the case's Pod cannot preempt it. */
  neighbour(node: NodeDraft, spec: object, metadata: object = {}): void {
    this.#neighbours.push({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${this.own}-${this.#neighbours.length}`, namespace: OUTSIDE, ...metadata },
      spec: {
        nodeName: node.name,
        priorityClassName: 'highest',
        terminationGracePeriodSeconds: 0,
        containers: [container('main')],
        ...spec,
      },
    });
  }

  get nodeMillis(): number {
    const { containers, overhead, others } = this.cpuMillis;
    return Math.max(containers + overhead + others, 1);
  }

  /** Returns all objects but the Pod, in the order of their creation. */
  surroundings(): readonly Manifest[] {
    const decoys = this.#decoys.map((node) => node.manifest(16_000));
    return [this.node.manifest(this.nodeMillis), ...decoys, ...this.#objects, ...this.#neighbours];
  }

  pod(): Manifest {
    const {
      id: name,
      namespace,
      labels,
      nodeSelector,
      affinity,
      tolerations,
      volumes,
      requests,
      limits,
    } = this;
    const owner = { apiVersion: 'example.com/v1', kind: 'App', name, uid: name, controller: true };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace, labels, ownerReferences: this.hasController ? [owner] : [] },
      spec: {
        terminationGracePeriodSeconds: 0,
        containers: [container('main', { resources: { requests, limits }, ...this.main })],
        nodeSelector,
        affinity,
        tolerations,
        volumes,
        ...this.spec,
      },
    };
  }
}
