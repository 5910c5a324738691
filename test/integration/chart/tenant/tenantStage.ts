import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import {
  isKubeError,
  type KubeObject,
  type PatchOptions,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NAMESPACES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { admitNamespace } from '../../../../local-cluster/up/gate.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
} from '../../operator/operatorCluster.ts';

export const DEPLOYMENTS: ResourceRef = {
  group: 'apps',
  version: 'v1',
  plural: 'deployments',
  kind: 'Deployment',
  namespaced: true,
};

export const DAEMON_SETS: ResourceRef = { ...DEPLOYMENTS, plural: 'daemonsets', kind: 'DaemonSet' };

/** Every Pod asks for one unit of 500 milli-CPUs, unless a move makes it larger. */
export const UNIT_MILLIS = 500;
/** Each team's limit, in units. The two limits together fill the cluster but for two units. */
export const LIMIT = 4;
export const OTHER = 'other';
const AS_TENANT = { impersonate: { user: 'tenant' } };

export const podSpec = (more: object = {}) => ({
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '500m' } } }],
  ...more,
});

export const deploymentSpec = (app: string, replicas: number, more: Partial<Pod> = {}) => ({
  replicas,
  selector: { matchLabels: { app } },
  template: {
    metadata: { ...more.metadata, labels: { ...more.metadata?.labels, app } },
    spec: podSpec(more.spec),
  },
});

export const jobSpec = (role: string, more: object = {}) => ({
  role,
  instances: 2,
  template: { image: 'app:1', resources: { cpus: '500m', mem: '16Mi' }, killGraceSeconds: 1 },
  ...more,
});

export const frameworkSpec = (podTemplate: object) => ({
  principal: 'tenant',
  tier: 'preemptible',
  templates: [{ name: 'worker', podTemplate }],
});

/** The outcome of a request: `allowed`, or the API server's reason. */
export type Verdict = string;

/**
 * Two teams on a real control plane with the chart's policies, set up as SECURITY.md advises. The
 * tenant has `edit` in her namespace, and may resize Pods there.
 */
export class TenantStage {
  readonly all: OperatorCluster;
  /** The operator's address. Its callers count as the tenant. */
  url = '';
  #operator: OperatorProcess | undefined;
  /** What the tenant has created since the last `clear`. */
  readonly #created: (readonly [ResourceRef, string])[] = [];

  private constructor(all: OperatorCluster) {
    this.all = all;
  }

  static async start(): Promise<TenantStage> {
    const allocatable = { cpu: '2500m', memory: '8Gi', pods: '110' };
    const all = await OperatorCluster.start({ chart: true, scheduler: true, allocatable });
    return new TenantStage(all);
  }

  /** `withoutPolicy` names a policy of the chart whose binding is deleted. */
  async setUp(withoutPolicy: string | undefined): Promise<void> {
    const { all } = this;
    const kubectl = (words: string) => all.cluster.kubectl(words.split(' '));
    await all.kube.create(NAMESPACES, { metadata: { name: OTHER } });
    for (const [path, tiers] of [
      [NAMESPACE, ['preemptible']],
      [OTHER, ['preemptible', 'production']],
    ] as const) {
      await all.make(ROLES, path, { path, namespaces: [path], tiers });
      await all.make(QUOTAS, path, { role: path, limits: { cpus: `${LIMIT * UNIT_MILLIS}m` } });
    }
    await kubectl(`annotate namespace ${OTHER} mezzo.dev/role=${OTHER}`);
    await kubectl('create clusterrole resize --verb=patch --resource=pods/resize');
    for (const role of ['edit', 'resize'])
      await kubectl(
        `create rolebinding ${role} -n ${NAMESPACE} --clusterrole=${role} --user=tenant`,
      );
    const asTenant = ['--anonymous-principal=tenant', `--framework-namespace=${NAMESPACE}`];
    this.#operator = await all.startOperator('operator', asTenant);
    this.url = this.#operator.url;
    for (const namespace of [NAMESPACE, OTHER]) await admitNamespace(all.cluster, namespace);
    const web = jobSpec(NAMESPACE, { priority: 1_000_000 });
    await eventually('the role edit to include jobs', () => this.#make(SERVICE_JOBS, 'web', web));
    await all.running('web', 2);
    await this.#make(DEPLOYMENTS, 'shop', deploymentSpec('shop', LIMIT));
    const metadata = { name: 'site', namespace: OTHER };
    await all.kube.create(DEPLOYMENTS, { metadata, spec: deploymentSpec('site', 2) } as KubeObject);
    if (withoutPolicy === undefined) return;
    const kind = `${withoutPolicy === 'gate' ? 'mutating' : 'validating'}admissionpolicybinding`;
    await kubectl(`delete ${kind} mezzo-system-mezzo-${withoutPolicy}`);
  }

  async pods(namespace = NAMESPACE): Promise<readonly Pod[]> {
    const { items } = await this.all.kube.list<Pod>(PODS, { namespace });
    return items;
  }

  #make(ref: ResourceRef, name: string, spec: object, metadata: object = {}): Promise<KubeObject> {
    const object = { metadata: { ...metadata, name, namespace: NAMESPACE }, spec };
    return this.all.kube.create(ref, object, AS_TENANT);
  }

  /** Creates an object as the tenant. */
  create(ref: ResourceRef, name: string, spec: object, metadata: object = {}): Promise<Verdict> {
    this.#created.push([ref, name]);
    return verdictOf(this.#make(ref, name, spec, metadata));
  }

  /** The same for a kind that has other fields than a spec. */
  createObject(ref: ResourceRef, name: string, fields: object): Promise<Verdict> {
    this.#created.push([ref, name]);
    const object = { metadata: { name, namespace: NAMESPACE }, ...fields };
    return verdictOf(this.all.kube.create(ref, object, AS_TENANT));
  }

  /** Sends a patch as the tenant. A list is a JSON patch, and any other body a merge patch. */
  patch(ref: ResourceRef, name: string, body: object, options?: PatchOptions): Promise<Verdict> {
    const key = { name, namespace: NAMESPACE };
    const type = Array.isArray(body) ? 'json' : 'merge';
    return verdictOf(this.all.kube.patch(ref, key, type, body, { ...options, ...AS_TENANT }));
  }

  /** Lets the tenant win a race against the operator. `act` must take only a few seconds. */
  async whileOperatorLags(act: () => Promise<unknown>): Promise<void> {
    const pid = this.#operator?.process.pid;
    if (!pid) throw new Error('no operator runs');
    process.kill(pid, 'SIGSTOP');
    await act().finally(() => process.kill(pid, 'SIGCONT'));
  }

  /** Gives her a budget that forbids every eviction, until the next `clear`. */
  forbidEvictions(): Promise<Verdict> {
    return this.create(DISRUPTION_BUDGETS, 'all', { selector: {}, minAvailable: 1_000 });
  }

  async scaleOther(replicas: number): Promise<void> {
    const key = { name: 'site', namespace: OTHER };
    await this.all.kube.patch(DEPLOYMENTS, key, 'merge', { spec: { replicas } });
  }

  /** Deletes what the moves have created, and all her Pods but the unchanged tasks of `web`. */
  async clear(): Promise<void> {
    for (const [ref, name] of this.#created.splice(0)) await this.all.remove(ref, name);
    for (const pod of await this.pods())
      if (!isUnchangedTask(pod))
        await this.all.kube.delete(PODS, keyOf(pod), {}).catch((error: unknown) => {
          if (!isKubeError(error, 'notFound')) throw error;
        });
  }
}

const isUnchangedTask = ({ metadata, spec }: Pod): boolean =>
  metadata.name.startsWith('web-') &&
  metadata.ownerReferences !== undefined &&
  spec.containers[0]?.resources?.requests?.['cpu'] === '500m';

const verdictOf = (call: Promise<unknown>): Promise<Verdict> =>
  call.then(
    () => 'allowed',
    (error: unknown) => (isKubeError(error, 'notFound') ? 'gone' : errorMessage(error)),
  );
