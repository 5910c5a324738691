import { join } from 'node:path';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { isKubeError, type KubeObject, type ResourceRef } from '../../../common/ports/kubeApi.ts';
import { LEASES, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import {
  describeEnd,
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import {
  startTestCluster,
  type TestCluster,
  type TestClusterOptions,
} from '../../../local-cluster/testCluster.ts';
import { webhookArgs } from '../../../local-cluster/up/gate.ts';
import { installRelease } from '../../../local-cluster/up/release.ts';
import { createCrds } from '../crds/createCrds.ts';
import { clientFor } from '../kube/harness.ts';

export const NAMESPACE = 'team';
const SYSTEM = 'mezzo-system';
const REPOSITORY = join(import.meta.dirname, '../../..');
/** The bundle of test/gates/bundleOperator.mjs; without it, the sources. */
const OPERATOR = process.env['MEZZO_TEST_OPERATOR'] ?? join(REPOSITORY, 'operator/src/main.ts');
/** Generous timeout, because a process starts slowly on two busy cores. */
const TIMEOUT_MS = 60_000;

/** One operator process, as `npm run up` starts it. */
export interface OperatorProcess {
  readonly url: string;
  readonly metricsUrl: string;
  readonly process: ManagedProcess;
  isLeading(): Promise<boolean>;
}

export interface NodeOptions {
  readonly flags?: readonly string[];
  /** The operator program to run. Defaults to this checkout's operator. */
  readonly program?: string;
  /** Whether callers need a token and see only the objects that it permits. Defaults to false. */
  readonly checksCallers?: boolean;
}

interface OperatorClusterOptions extends TestClusterOptions {
  /** Whether operators run under the chart's RBAC rules, policies and gate. Defaults to false. */
  readonly chart?: boolean;
}

/**
 * A real API server with fake nodes and the committed CRDs. Operators run as separate processes.
 */
export class OperatorCluster {
  readonly cluster: TestCluster;
  readonly kube: KubeApiClient;
  readonly #operators: ManagedProcess[] = [];
  readonly #operatorKubeconfig: string;

  private constructor(cluster: TestCluster, operatorKubeconfig: string) {
    this.#operatorKubeconfig = operatorKubeconfig;
    this.cluster = cluster;
    this.kube = clientFor(cluster);
  }

  static async start({ chart, ...options }: OperatorClusterOptions = {}): Promise<OperatorCluster> {
    const cluster = await startTestCluster({ fakeNodes: 2, ...options });
    try {
      const accounts = chart ? await installRelease(cluster) : undefined;
      if (!chart) await createCrds(cluster);
      const made = new OperatorCluster(cluster, accounts?.operator ?? cluster.kubeconfigPath);
      for (const name of chart ? [NAMESPACE] : [SYSTEM, NAMESPACE])
        await made.kube.create(NAMESPACES, { metadata: { name } });
      return made;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#operators.map((child) => child.stop(2_000)));
    await this.kube.close();
    await this.cluster.stop();
  }

  /** Starts an operator and waits until it is ready. `name` names its log file. */
  async startOperator(
    name = 'operator',
    flags: readonly string[] = [],
    node: NodeOptions = {},
  ): Promise<OperatorProcess> {
    const [httpPort, metricsPort] = await freePorts(2);
    const metricsUrl = `http://127.0.0.1:${metricsPort}`;
    const child = await startProcess({
      name,
      command: process.execPath,
      args: [
        '--no-warnings',
        ...(node.flags ?? []),
        node.program ?? OPERATOR,
        '--kubeconfig',
        this.#operatorKubeconfig,
        '--http-port',
        String(httpPort),
        '--metrics-port',
        String(metricsPort),
        '--namespace',
        SYSTEM,
        node.checksCallers === true ? '--http-host=127.0.0.1' : '--insecure-loopback',
        ...webhookArgs(this.cluster.dir),
        ...flags,
      ],
      dir: this.cluster.dir,
      cwd: REPOSITORY,
      lifetime: 'parent',
    });
    this.#operators.push(child);
    const ready = async () => {
      const response = await fetch(`${metricsUrl}/readyz`, { signal: AbortSignal.timeout(3_000) });
      return response.ok ? true : undefined;
    };
    await waitFor(`${name} to be ready`, ready, {
      timeoutMs: TIMEOUT_MS,
      giveUp: () => child.ended() && 'it ended',
    }).catch(async (cause: unknown) => {
      throw new Error(await describeEnd(child), { cause });
    });
    const isLeading = async () => {
      const headers =
        node.checksCallers === true ? { authorization: `Bearer ${await this.scraperToken()}` } : {};
      const signal = AbortSignal.timeout(3_000);
      const response = await fetch(`${metricsUrl}/metrics`, { headers, signal });
      return /^mezzo_leader 1$/m.test(await response.text());
    };
    return { url: `http://127.0.0.1:${httpPort}`, metricsUrl, process: child, isLeading };
  }

  /** The token of a service account that may read metrics. */
  async scraperToken(): Promise<string> {
    await this.cluster.apply(`
{apiVersion: v1, kind: ServiceAccount, metadata: {name: scraper, namespace: kube-system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: scraper}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'system:monitoring'}
subjects: [{kind: ServiceAccount, name: scraper, namespace: kube-system}]`);
    const create = ['create', 'token', 'scraper', '-n', 'kube-system', '--audience=mezzo'];
    return (await this.cluster.kubectl(create)).trim();
  }

  /**
   * Starts an operator with all checks enabled, and returns its URL as soon as it serves calls. It
   * rejects anonymous callers, has the API server review each caller, and impersonates them.
   */
  async startSecureOperator(flags: readonly string[] = []): Promise<string> {
    const { url } = await this.startOperator('secure-operator', ['--impersonate', ...flags], {
      checksCallers: true,
    });
    return await eventually('the operator to lead', async () => {
      const response = await fetch(`${url}/api/v1/scheduler`, { method: 'POST' });
      return response.status === 503 ? undefined : url;
    });
  }

  /**
   * Kills an operator as in a crash, and releases its lease. Otherwise the next operator would wait
   * 15 seconds for the lease to expire, as it does in crash.test.ts.
   */
  async kill({ process: child }: OperatorProcess): Promise<void> {
    await child.kill('SIGKILL');
    const free = { spec: { holderIdentity: null } };
    await this.kube.patch(LEASES, { name: 'mezzo-operator', namespace: SYSTEM }, 'merge', free);
  }

  /** Creates a Mezzo object. Namespaced objects go into `NAMESPACE`. */
  async make<T extends KubeObject>(ref: ResourceRef, name: string, spec: object): Promise<T> {
    const metadata = { name, ...(ref.namespaced ? { namespace: NAMESPACE } : {}) };
    const object = { apiVersion: API_VERSION, kind: ref.kind, metadata, spec };
    return (await this.kube.create(ref, object)) as KubeObject as T;
  }

  async get<T extends KubeObject>(ref: ResourceRef, name: string): Promise<T> {
    return await this.kube.get<T>(ref, {
      name,
      ...(ref.namespaced ? { namespace: NAMESPACE } : {}),
    });
  }

  async remove(ref: ResourceRef, name: string): Promise<void> {
    const key = { name, ...(ref.namespaced ? { namespace: NAMESPACE } : {}) };
    await this.kube
      .delete(ref, key, { propagationPolicy: 'Background' })
      .catch((error: unknown) => {
        if (!isKubeError(error, 'notFound')) throw error;
      });
  }

  async change(ref: ResourceRef, name: string, patch: object): Promise<void> {
    const key = { name, ...(ref.namespaced ? { namespace: NAMESPACE } : {}) };
    await this.kube.patch(ref, key, 'merge', patch);
  }

  /**
   * Makes the CRDs of these kinds accept any spec and status, as a CRD from another version might.
   */
  async loosen(...kinds: readonly ResourceRef[]): Promise<void> {
    const anything = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
    const schema = { type: 'object', properties: { spec: anything, status: anything } };
    const version = '/spec/versions/0';
    const patch = JSON.stringify([
      { op: 'remove', path: `${version}/selectableFields` },
      { op: 'replace', path: `${version}/schema/openAPIV3Schema`, value: schema },
    ]);
    for (const { plural, group } of kinds) {
      const crd = ['crd', `${plural}.${group}`];
      await this.cluster.kubectl(['patch', ...crd, '--type=json', `--patch=${patch}`]);
    }
  }

  /** Returns all Pods of a job, including dead Pods, sorted by name. */
  async podsOf(job: string): Promise<readonly Pod[]> {
    const labelSelector = `${LABEL.job}=${job}`;
    const { items } = await this.kube.list<Pod>(PODS, { namespace: NAMESPACE, labelSelector });
    return items.toSorted((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1));
  }

  /** Returns a job's Pods that are running and not being deleted. */
  async runningOf(job: string): Promise<readonly Pod[]> {
    return (await this.podsOf(job)).filter(
      (pod) => pod.status?.phase === 'Running' && pod.metadata.deletionTimestamp === undefined,
    );
  }

  /** Waits until exactly `count` Pods of a job run and returns them. */
  async running(job: string, count: number): Promise<readonly Pod[]> {
    return await eventually(`${count} running tasks of ${job}`, async () => {
      const pods = await this.runningOf(job);
      return pods.length === count ? pods : undefined;
    });
  }

  /** Waits until an object's condition has the given reason, and returns the condition. */
  async condition(
    ref: ResourceRef,
    name: string,
    wanted: { readonly type: string; readonly reason: string },
  ): Promise<Condition> {
    let last: Condition | undefined;
    return await eventually(`${ref.kind} ${name} to report ${wanted.reason}`, async () => {
      const object = await this.get<WithConditions>(ref, name);
      last = object.status?.conditions?.find((condition) => condition.type === wanted.type);
      if (last?.reason === wanted.reason) return last;
      throw new Error(`it reports ${JSON.stringify(last)}`);
    });
  }

  /**
   * Waits until a ServiceJob gives this cause for its pending instances. An earlier cause may stay
   * in its status for 10 s under the same reason, so the first message is not the one to test.
   */
  async pending(job: string, cause: string | RegExp): Promise<void> {
    await eventually(`ServiceJob ${job} to say why it waits`, async () => {
      const { status } = await this.get<WithConditions>(SERVICE_JOBS, job);
      const ready = status?.conditions?.find(({ type }) => type === 'Ready');
      const message = ready?.reason === 'InstancesPending' ? ready.message : '';
      if (typeof cause === 'string' ? message.includes(cause) : cause.test(message)) return true;
      throw new Error(`it reports ${JSON.stringify(ready)} instead of ${String(cause)}`);
    });
  }

  /** Notes of the events about an object, oldest first. */
  async notesOn(name: string): Promise<readonly string[]> {
    const text = await this.cluster.kubectl([
      'get',
      'events.events.k8s.io',
      '--all-namespaces',
      '-o',
      'json',
    ]);
    const { items } = JSON.parse(text) as { items: EventObject[] };
    return items
      .filter((event) => event.regarding.name === name)
      .map((event) => `${event.type} ${event.reason}: ${event.note}`);
  }
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

interface WithConditions extends KubeObject {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

interface EventObject {
  readonly type: string;
  readonly reason: string;
  readonly note: string;
  readonly regarding: { readonly name: string };
}

/** Polls until the check returns a value. The timeout error includes the check's last error. */
export function eventually<T>(
  what: string,
  check: () => Promise<T | undefined>,
  timeoutMs = TIMEOUT_MS,
): Promise<T> {
  return waitFor(what, check, { timeoutMs, pollMs: 150 });
}

/** Returns a task template. Its image is never pulled, because the nodes are simulated. */
export const template = (cpus: string, more: object = {}): object => ({
  image: 'registry.example/app:1',
  resources: { cpus, mem: '64Mi' },
  killGraceSeconds: 1,
  ...more,
});
