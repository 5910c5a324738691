import { Agent } from 'node:https';
import { ADMISSION_GATE } from '../../common/model/guest.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { parseQuantity } from '../../common/schema/quantity.ts';
import { adminAccess, createAll } from '../../local-cluster/apiProbe.ts';
import { describeEnd, type ManagedProcess } from '../../local-cluster/support/managedProcess.ts';
import type { TestCluster } from '../../local-cluster/testCluster.ts';
import { tryEach } from '../../operator/src/runtime/tryEach.ts';
import { CONCURRENT_CREATIONS } from '../../operator/src/tasks/launcher.ts';
import { clientFor } from '../../test/integration/kube/harness.ts';
import {
  type ApiConnection,
  firstUnscheduled,
  type PodObject,
  podPath,
  podsOf,
} from './benchPods.ts';
import { type Leg, type LegSize, measureLeg } from './legs.ts';
import { startScheduler } from './startScheduler.ts';
import { untilNone } from './until.ts';

export const GUEST_NAMESPACE = 'default';

export interface GuestSetup extends LegSize {
  readonly nodes: number;
  readonly owners: number;
  /** Whether the load itself gates, nominates and admits its Pods. */
  readonly admitsItself?: boolean;
}

const MEASURED = 'measured';
const CPU_MILLIS = 100;
const CONTAINER = {
  name: 'main',
  image: 'registry.example/app:1',
  resources: { requests: { cpu: `${CPU_MILLIS}m`, memory: '32Mi' } },
};

/** Creates ordinary Pods as their controllers would, and runs the kube-scheduler that binds them. */
export class GuestLoad {
  readonly #cluster: TestCluster;
  readonly #setup: GuestSetup;
  readonly #connection: ApiConnection;
  #operator: ManagedProcess | undefined;
  #scheduler: ManagedProcess | undefined;
  #owners: readonly object[] = [];

  constructor(cluster: TestCluster, setup: GuestSetup) {
    this.#cluster = cluster;
    this.#setup = setup;
    this.#connection = { access: adminAccess(cluster), agent: new Agent({ keepAlive: true }) };
  }

  /** Errors: if the Pods do not fit, because the rest would wait for ever. */
  async checkRoom(): Promise<void> {
    const { tasks, warmUp, nodes } = this.#setup;
    const cpu = await this.#cluster.kubectl([
      'get',
      'node',
      'mezzo-fake-1',
      '-o=jsonpath={.status.allocatable.cpu}',
    ]);
    const perNode = Math.floor((parseQuantity('cpus', cpu) ?? 0) / CPU_MILLIS);
    const needed = Math.ceil((tasks + warmUp) / perNode);
    if (nodes < needed)
      throw new Error(`the gated Pods do not fit; use --nodes fake:${needed} or more`);
  }

  /** Binds the warm-up Pods. From now on, waiting for Pods fails if `operator` has ended. */
  async warmUp(operator?: ManagedProcess): Promise<void> {
    this.#operator = operator;
    this.#owners = await this.#createOwners();
    this.#scheduler = await startScheduler(this.#cluster);
    await this.#createUntilBound('warm-up', this.#setup.warmUp);
  }

  measure(): Promise<Leg> {
    const { tasks } = this.#setup;
    return measureLeg(this.#cluster.dir, tasks, () => this.#createUntilBound(MEASURED, tasks));
  }

  async measuredPods(): Promise<readonly PodObject[]> {
    const pods = await podsOf(this.#connection, GUEST_NAMESPACE);
    return pods.filter(({ metadata }) => metadata.name.startsWith(MEASURED));
  }

  async stop(): Promise<void> {
    this.#connection.agent.destroy();
    await this.#scheduler?.stop();
  }

  /** The owners are ConfigMaps: they must exist for the garbage collector, and create no Pods. */
  async #createOwners(): Promise<readonly object[]> {
    const owners = Array.from({ length: this.#setup.owners }, (_, index) => ({
      metadata: { name: `owner-${index}`, labels: { owner: 'true' } },
    }));
    await createAll(
      this.#connection.access,
      `/api/v1/namespaces/${GUEST_NAMESPACE}/configmaps`,
      owners,
    );
    const list = await this.#cluster.kubectl(['get', 'configmaps', '-l=owner', '-o=json']);
    const { items } = JSON.parse(list) as { items: { metadata: { name: string; uid: string } }[] };
    const reference = { apiVersion: 'v1', kind: 'ConfigMap', controller: true };
    return items.map(({ metadata: { name, uid } }) => ({ ...reference, name, uid }));
  }

  async #admit(names: readonly string[]): Promise<void> {
    const kube = clientFor(this.#cluster);
    const admit = async ([index, name]: readonly [number, string]): Promise<void> => {
      const key = { namespace: GUEST_NAMESPACE, name };
      const status = { nominatedNodeName: `mezzo-fake-${(index % this.#setup.nodes) + 1}` };
      await kube.patch(PODS, key, 'merge', { status }, { subresource: 'status' });
      await kube.patch(PODS, key, 'merge', { spec: { schedulingGates: [] } });
    };
    try {
      await tryEach(names.entries(), admit, CONCURRENT_CREATIONS);
    } finally {
      await kube.close();
    }
  }

  async #createUntilBound(prefix: string, count: number): Promise<void> {
    const pods = Array.from({ length: count }, (_, index) => ({
      metadata: {
        name: `${prefix}-${String(index).padStart(6, '0')}`,
        ownerReferences: [this.#owners[index % this.#owners.length]],
      },
      spec: {
        containers: [CONTAINER],
        ...(this.#setup.admitsItself && { schedulingGates: [{ name: ADMISSION_GATE }] }),
      },
    }));
    await createAll(this.#connection.access, podPath(GUEST_NAMESPACE), pods);
    if (this.#setup.admitsItself) await this.#admit(pods.map(({ metadata }) => metadata.name));
    await untilNone('bound', async () => {
      for (const child of [this.#operator, this.#scheduler])
        if (child?.ended() !== undefined) throw new Error(await describeEnd(child));
      return await firstUnscheduled(this.#connection, GUEST_NAMESPACE);
    });
  }
}
