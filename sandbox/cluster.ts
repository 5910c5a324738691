import { type CancelTimer, type Clock, repeat } from '../common/ports/clock.ts';
import type { KubeObject } from '../common/ports/kubeApi.ts';
import type { Logger } from '../common/ports/logger.ts';
import {
  EVENTS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
} from '../common/schema/kubeKinds.ts';
import type { Node, PersistentVolumeClaim, Pod } from '../common/schema/kubeObjects.ts';
import { AGENTS } from '../common/schema/mezzoKinds.ts';
import { collectPods } from './controllers/collectPods.ts';
import { GarbageCollector } from './fakeApi/garbageCollector.ts';
import { type Admission, MemoryApiServer, tolerant } from './fakeApi/memoryApiServer.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { Kubelets, type PodStep } from './kubelets/kubelets.ts';

const NODE_CAPACITY = { cpu: '4', memory: '8Gi', 'ephemeral-storage': '20Gi', pods: '110' };
/** How long kubelets and the garbage collector take for a step. */
const STEP_MS = 50;
const REPORT_MS = 5_000;
const FORGET_MS = 60_000;
const MAX_EVENTS = 1_000;

/** The Kubernetes of the sandbox: an API server, kubelets, a provisioner and node agents. */
export class Cluster {
  readonly api: MemoryApiServer;
  readonly kubelets: Kubelets;
  /** The idle CPU that the agent of each node reports. Change it with `lend`. */
  readonly idleCpuMillis = new Map<string, number>();
  readonly #timers: readonly CancelTimer[];

  constructor(clock: Clock, log: Logger) {
    const onListenerError = (error: unknown) => log.error('a simulated node failed', { error });
    this.api = new MemoryApiServer({ clock, kinds: MEZZO_KINDS, onListenerError });
    this.api.admissions.add(completeNode).add(bindClaim(this.api));
    this.kubelets = new Kubelets(this.api, {
      startMs: () => STEP_MS,
      stopMs: () => STEP_MS,
      lifeOf,
      expireMs: ({ spec }) => (spec.activeDeadlineSeconds ?? 0) * 1_000,
    });
    void new GarbageCollector(this.api, clock, () => STEP_MS);
    this.api.onCommit(({ ref, change }) => {
      if (ref !== NODES || change.type !== 'deleted') return;
      this.idleCpuMillis.delete(change.key);
      clock.setTimer(STEP_MS, () => collectPods(this.api, change.key));
    });
    this.#timers = [
      repeat(clock, REPORT_MS, () => this.#reportIdleCpu()),
      repeat(clock, FORGET_MS, () => this.#forget()),
    ];
  }

  /** From now on the node agents of these nodes report this much idle CPU. */
  lend(nodes: readonly string[], cpuMillis: number): void {
    for (const node of nodes) this.idleCpuMillis.set(node, cpuMillis);
    this.#reportIdleCpu();
  }

  stop(): void {
    for (const cancel of this.#timers) cancel();
  }

  #reportIdleCpu(): void {
    const observedAt = new Date(this.api.clock.nowMs()).toISOString();
    for (const [name, cpuMillis] of this.idleCpuMillis) {
      const status = { revocable: { cpuMillis, memoryBytes: 0, observedAt } };
      tolerant(() =>
        this.api.patch(AGENTS, { name }, 'merge', { status }, { subresource: 'status' }),
      );
    }
  }

  #forget(): void {
    for (const { metadata } of [...this.api.all(EVENTS)].slice(0, -MAX_EVENTS))
      this.api.delete(EVENTS, metadata);
    this.api.compact();
  }
}

/** The command and arguments of a container, without the shell that runs them. */
export function commandOf(container: Pod['spec']['containers'][number] | undefined): string {
  const words = [container?.command ?? [], container?.args ?? []].flat();
  return words
    .join(' ')
    .replace(/^\/bin\/sh -c /, '')
    .replaceAll('$$', '$');
}

/** The simulated nodes of a local cluster have the same rule for frameworks: see kwokStages.yaml. */
function lifeOf({ metadata, spec }: Pod): readonly PodStep[] {
  // Such a Pod creates or removes the folder of a persistent volume.
  if (metadata.labels?.['mezzo.dev/volume'] !== undefined)
    return [{ afterMs: STEP_MS, exitCode: 0 }];
  const [, seconds] = /\bsleep (\d+(?:\.\d+)?)$/.exec(commandOf(spec.containers[0])) ?? [];
  return seconds === undefined ? [] : [{ afterMs: Number(seconds) * 1_000, exitCode: 0 }];
}

/** Adds to a Node what its kubelet would. All of its capacity is allocatable. */
const completeNode: Admission = (object, { ref }) => {
  if (ref.kind !== NODES.kind) return object;
  const { metadata, status } = object as Node;
  const labels = {
    'kubernetes.io/hostname': metadata.name,
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': 'amd64',
    ...metadata.labels,
  };
  const amounts = Object.entries<unknown>({
    ...NODE_CAPACITY,
    ...(status?.capacity ?? status?.allocatable),
  });
  const capacity = Object.fromEntries(amounts.map(([name, amount]) => [name, String(amount)]));
  return {
    spec: {},
    ...object,
    metadata: { ...metadata, labels },
    status: {
      conditions: [{ type: 'Ready', status: 'True' }],
      addresses: [
        { type: 'InternalIP', address: '127.0.0.1' },
        { type: 'Hostname', address: metadata.name },
      ],
      ...status,
      capacity,
      allocatable: capacity,
    },
  };
};

/** Binds each claim to the volume that it names, or else to a new one that all nodes can mount. */
const bindClaim =
  (api: MemoryApiServer): Admission =>
  (object, { ref, dryRun }) => {
    if (ref.kind !== PERSISTENT_VOLUME_CLAIMS.kind) return object;
    const { metadata, spec } = object as KubeObject & Partial<PersistentVolumeClaim>;
    const name = spec?.volumeName ?? `${metadata.namespace}.${metadata.name}`;
    const volume = { metadata: { name }, spec: { accessModes: spec?.accessModes } };
    if (dryRun !== true && api.peek(PERSISTENT_VOLUMES, { name }) === undefined)
      api.create(PERSISTENT_VOLUMES, volume);
    return { ...object, spec: { ...spec, volumeName: name }, status: { phase: 'Bound' } };
  };
