import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keyOf } from '../../../../common/model/keys.ts';
import { PERSISTENT_VOLUME_CLAIMS, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim, Pod } from '../../../../common/schema/kubeObjects.ts';
import { startScheduler } from '../../../../local-cluster/controlPlane.ts';
import type { ManagedProcess } from '../../../../local-cluster/support/managedProcess.ts';
import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import { OperatorCluster } from '../operatorCluster.ts';
import { volumeSpec } from './claims.ts';
import { type DrawnCase, OWN_GATE, SECOND_SCHEDULER } from './drawCases.ts';
import { type Manifest, OUTSIDE, PRIORITIES } from './podCase.ts';
import { OF_EXTENDER } from './sizes.ts';

/** The namespace of the run without Mezzo. */
export const PLAIN = 'plain';
const FEATURES = hasKubernetes(35)
  ? ['--feature-gates=TaintTolerationComparisonOperators=true']
  : [];
/** No controller of nodes or garbage runs, so nodes and owners stay as a case writes them. */
const CONTROLLERS = [
  'persistentvolume-binder',
  'ephemeral-volume',
  'resourceclaim-controller',
  'clusterrole-aggregation',
];
const WRITERS = 8;

async function forEach<T>(items: readonly T[], write: (item: T) => Promise<unknown>) {
  const queue = items.values();
  const work = async () => {
    for (const item of queue) await write(item);
  };
  await Promise.all(Array.from({ length: WRITERS }, work));
}

/** A control plane with kube-scheduler and the chart's policies. Its nodes have no kubelets. */
export class CaseCluster {
  readonly all: OperatorCluster;
  readonly #created = new Set<string>();
  #scheduler: ManagedProcess | undefined;

  private constructor(all: OperatorCluster) {
    this.all = all;
  }

  static async start(): Promise<CaseCluster> {
    const all = await OperatorCluster.start({
      chart: true,
      fakeNodes: 0,
      apiServerArgs: [
        '--disable-admission-plugins=TaintNodesByCondition,ServiceAccount',
        ...FEATURES,
      ],
      controllerManagerArgs: [
        `--controllers=${CONTROLLERS.join()}`,
        '--kube-api-qps=200',
        '--pvclaimbinder-sync-period=2s',
      ],
    });
    return new CaseCluster(all);
  }

  async setUp(): Promise<void> {
    const { cluster } = this.all;
    const pluginConfig = [{ name: 'NodeResourcesFit', args: { ignoredResources: [OF_EXTENDER] } }];
    const config = {
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      clientConnection: { kubeconfig: join(cluster.dir, 'scheduler.kubeconfig'), qps: 200 },
      podMaxBackoffSeconds: 1,
      profiles: ['default-scheduler', SECOND_SCHEDULER].map((schedulerName) => ({
        schedulerName,
        pluginConfig,
      })),
    };
    const path = join(cluster.dir, 'scheduler.json');
    await writeFile(path, JSON.stringify(config));
    this.#scheduler = await startScheduler(cluster, [`--config=${path}`, ...FEATURES]);
    for (const name of [PLAIN, OUTSIDE])
      await this.#create({
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name, labels: { purpose: name } },
      });
    for (const [name, value] of Object.entries(PRIORITIES))
      await this.#create({
        apiVersion: 'scheduling.k8s.io/v1',
        kind: 'PriorityClass',
        metadata: { name },
        value,
      });
  }

  async stop(): Promise<void> {
    await this.#scheduler?.stop();
    await this.all.stop();
  }

  /** Creates the cases in a namespace. The nodes of an earlier run are used again. */
  async submit(cases: readonly DrawnCase[], namespace: string): Promise<void> {
    const drafts = cases.map(({ draftIn }) => draftIn(namespace));
    await forEach(drafts, async (draft) => {
      for (const object of draft.surroundings()) await this.#create(object);
    });
    await forEach(drafts, (draft) => this.#create(draft.pod()));
  }

  /** Acts as the provisioner and as the owner of the second gate. Returns the Pods without a node. */
  async step(namespace: string): Promise<readonly Pod[]> {
    const { kube } = this.all;
    const claims = await kube.list<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS, { namespace });
    await forEach(claims.items, (claim) => this.#provision(claim));
    const { items } = await kube.list<Pod>(PODS, { namespace, fieldSelector: 'spec.nodeName=' });
    for (const pod of items) {
      const at = pod.spec.schedulingGates?.findIndex(({ name }) => name === OWN_GATE) ?? -1;
      if (at >= 0)
        await kube.patch(PODS, keyOf(pod), 'json', [
          { op: 'remove', path: `/spec/schedulingGates/${at}` },
        ]);
    }
    return items;
  }

  /** Returns the names of the Pods that Mezzo has released without a node. */
  async unplacedIn(namespace: string): Promise<readonly string[]> {
    const { items } = await this.all.kube.list<Pod>(PODS, { namespace });
    return items.flatMap(({ metadata: { name, annotations } }) =>
      annotations?.['mezzo.dev/admitted-as']?.includes('"unplaced"') ? name : [],
    );
  }

  async deletePods(): Promise<void> {
    const { items } = await this.all.kube.list<Pod>(PODS, {});
    await forEach(items, (pod) => this.all.kube.delete(PODS, keyOf(pod), {}));
  }

  async #provision({ metadata, spec }: PersistentVolumeClaim): Promise<void> {
    const { name, namespace, uid, annotations } = metadata;
    if (annotations?.['volume.kubernetes.io/storage-provisioner'] === undefined) return;
    await this.#create({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: `pvc-${uid}` },
      spec: { ...volumeSpec(spec.storageClassName ?? ''), claimRef: { name, namespace, uid } },
    });
  }

  /** Creates an object, unless an earlier call has. */
  async #create(object: Manifest): Promise<void> {
    const { apiVersion, kind, metadata } = object;
    const key = [kind, metadata.namespace, metadata.name].join();
    if (this.#created.has(key)) return;
    this.#created.add(key);
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const plural = `${kind.toLowerCase()}${kind.endsWith('s') ? 'es' : 's'}`;
    await this.all.kube.create(
      { group, version, kind, plural, namespaced: 'namespace' in metadata },
      object,
    );
  }
}
