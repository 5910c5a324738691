import type { Rng } from '../../common/ports/rng.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import { timestamp } from '../support/fakeApi/objectRules.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { tolerant } from '../support/fakeApiServer.ts';
import type { FakeClock } from '../support/fakeClock.ts';
import type { SeededKubelets } from './kubelet.ts';
import { isTerminal } from './podFacts.ts';

/** Time that kube-controller-manager waits before marking an unresponsive node as Unknown. */
const MONITOR_GRACE_MS = 40_000;
/** Time that kube-controller-manager waits before removing the Pods of a deleted node. */
const POD_GC_MS = 40_000;

export interface FleetOptions {
  readonly api: FakeApiServer;
  readonly clock: FakeClock;
  readonly rng: Rng;
  readonly kubelets: SeededKubelets;
  /** Number of CPUs per node. */
  readonly cpus: number;
}

/**
 * Simulates the nodes and kube-controller-manager's handling of them: Unknown status, taints, and
 * removal of orphaned Pods.
 */
export class Fleet {
  readonly #options: FleetOptions;
  /** Simulated time of each node's last outage or loss. */
  readonly disruptedMs = new Map<string, number>();
  #made = 0;

  constructor(options: FleetOptions) {
    this.#options = options;
    options.api.onCommit(({ ref, change }) => {
      if (ref.plural !== 'pods' || change.type !== 'added') return;
      collectOrphans(options.api, (change.object as Pod).spec.nodeName ?? '');
    });
  }

  addNode(): string {
    this.#made += 1;
    const name = `node-${this.#made}`;
    const { clock, kubelets, cpus } = this.#options;
    const amounts = { cpu: String(cpus), memory: `${2 * cpus}Gi`, pods: '110' };
    kubelets.addNode({
      metadata: { name, labels: { 'kubernetes.io/hostname': name } },
      spec: {},
      status: {
        capacity: amounts,
        allocatable: amounts,
        conditions: [ready('True', clock.nowMs())],
      },
    });
    return name;
  }

  /** Disconnects a node for `durationMs`. Its containers survive unless `isReboot` is set. */
  outage(name: string, durationMs: number, isReboot: boolean): void {
    const { kubelets, clock } = this.#options;
    if (!kubelets.isUp(name)) return;
    kubelets.cutOff(name);
    this.#disrupt(name);
    clock.setTimer(MONITOR_GRACE_MS, () => {
      if (kubelets.nodeNames.includes(name) && !kubelets.isUp(name))
        this.#setReady(name, 'Unknown');
    });
    clock.setTimer(durationMs, () => {
      this.#disrupt(name);
      this.#setReady(name, 'True');
      kubelets.comeBack(name, isReboot);
    });
  }

  /** Removes a machine permanently, together with its Node object. */
  lose(name: string): void {
    const { kubelets, api } = this.#options;
    this.#disrupt(name);
    kubelets.remove(name);
    tolerant(() => api.delete(NODES, { name }, { by: 'cloud' }));
    collectOrphans(api, name);
  }

  #disrupt(name: string): void {
    this.disruptedMs.set(name, this.#options.clock.monotonicMs());
  }

  #setReady(name: string, status: 'True' | 'Unknown'): void {
    const { api, clock } = this.#options;
    setNodeReady(api, name, status, clock.nowMs());
  }

  /**
   * Deletes terminated Pods.
   * Source: kube-controller-manager's Pod garbage collector.
   */
  sweepEndedPods(): void {
    const { api } = this.#options;
    for (const pod of [...(api.all(PODS) as Iterable<Pod>)].filter(isTerminal)) {
      const { name, namespace = '' } = pod.metadata;
      tolerant(() => api.delete(PODS, { name, namespace }, { by: 'pod-gc' }));
    }
  }
}

/**
 * Deletes the Pods of a node that no longer exists.
 * Source: kube-controller-manager's Pod garbage collector.
 */
export function collectOrphans(api: FakeApiServer, nodeName: string, afterMs = POD_GC_MS): void {
  if (nodeName === '' || api.peek(NODES, { name: nodeName }) !== undefined) return;
  api.clock.setTimer(afterMs, () => {
    if (api.peek(NODES, { name: nodeName }) !== undefined) return;
    const orphans = [...(api.all(PODS) as Iterable<Pod>)].filter(
      ({ spec }) => spec.nodeName === nodeName,
    );
    for (const { metadata, status } of orphans) {
      const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
      const by = 'pod-gc';
      const isOver = status?.phase === 'Succeeded' || status?.phase === 'Failed';
      const over = { status: { phase: 'Failed', reason: 'NodeLost' } };
      if (!isOver)
        tolerant(() => api.patch(PODS, key, 'merge', over, { subresource: 'status', by }));
      tolerant(() => api.delete(PODS, key, { gracePeriodSeconds: 0, uid: metadata.uid ?? '', by }));
    }
  });
}

/** Sets the Ready condition and the taints of an unreachable node, as the node controller does. */
export function setNodeReady(
  api: FakeApiServer,
  name: string,
  status: 'True' | 'Unknown',
  sinceMs: number,
): void {
  const node: Node | undefined = api.peek(NODES, { name });
  if (node === undefined) return;
  const by = 'node-controller';
  const key = 'node.kubernetes.io/unreachable';
  const effects = status === 'True' ? [] : ['NoSchedule', 'NoExecute'];
  const taints = [
    ...(node.spec?.taints ?? []).filter((taint) => taint.key !== key),
    ...effects.map((effect) => ({ key, effect })),
  ];
  const conditions = [ready(status, sinceMs)];
  api.patch(NODES, { name }, 'merge', { status: { conditions } }, { subresource: 'status', by });
  api.patch(
    NODES,
    { name },
    'merge',
    { spec: { taints: taints.length > 0 ? taints : null } },
    { by },
  );
}

function ready(
  status: string,
  nowMs: number,
): NonNullable<NonNullable<Node['status']>['conditions']>[number] {
  const reason = status === 'True' ? 'KubeletReady' : 'NodeStatusUnknown';
  return { type: 'Ready', status, reason, lastTransitionTime: timestamp(nowMs) };
}
