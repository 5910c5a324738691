import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { buildMezzoImage } from '../../../images/build.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { OPERATOR_NAMESPACE } from '../../../local-cluster/up/apply.ts';
import {
  type OperatorEndpoints,
  startAgents,
  startOperator,
} from '../../../local-cluster/up/hostProcesses.ts';
import { type Accounts, installRelease } from '../../../local-cluster/up/release.ts';
import { Reader } from '../../support/reader.ts';
import { LONG_LEASE } from '../leases.ts';

const MINUTE = 60_000;

interface Parts {
  readonly cluster: TestCluster;
  readonly reader: Reader;
  readonly accounts: Accounts;
  /** Reference to the image that contains the operator, agent and fetcher. */
  readonly image: string;
  readonly dir: string;
  readonly httpPort: number;
}

/** A Pod with the annotations that Mezzo writes to identify its owner. */
export type FrameworkPod = Pod & {
  readonly metadata: {
    readonly uid: string;
    readonly annotations: Readonly<Record<string, string>>;
  };
};

/**
 * A command that runs until `letEnd` is called. If the command ran for a fixed time, its Pod could
 * be gone before a slow machine has read the log.
 */
export const UNTIL_STOPPED = 'until [ -f stop ]; do sleep 0.2; done';

/**
 * Runs Mezzo from the working tree, next to one real kubelet. The suites share this installation,
 * and kill its processes.
 */
export class HostMezzo {
  #parts: Parts | undefined;
  #operator: OperatorEndpoints | undefined;
  #agent: ManagedProcess | undefined;

  async start(): Promise<void> {
    const dir = await mkdtemp(join(tmpdir(), 'mezzo-e2e-frameworks-'));
    const building = buildMezzoImage(join(dir, 'mezzo.tar'));
    const cluster = await startTestCluster({ realNodes: 1 });
    const [httpPort = 0] = await freePorts(1);
    const image = await building;
    await cluster.realNodes?.importImage(image.path);
    const accounts = await installRelease(cluster);
    const reader = new Reader(cluster);
    this.#parts = { cluster, reader, accounts, dir, httpPort, image: image.reference };
    await this.startOperator();
    await this.startAgent();
  }

  async stop(): Promise<void> {
    await this.#agent?.stop();
    await this.#operator?.process.stop();
    await this.#parts?.cluster.stop();
    if (this.#parts) await rm(this.#parts.dir, { recursive: true, force: true });
  }

  get cluster(): TestCluster {
    return this.#started.cluster;
  }

  get reader(): Reader {
    return this.#started.reader;
  }

  /** Pods of frameworks' tasks and executors. */
  /** Leaves out the failed Pods that are kept for their logs. */
  frameworkPods(): Promise<readonly FrameworkPod[]> {
    return this.reader.list(PODS, 'mezzo.dev/framework,!mezzo.dev/kept');
  }

  get image(): string {
    return this.#started.image;
  }

  /** The current operator. All operators use the same address. */
  get operator(): OperatorEndpoints {
    if (this.#operator === undefined) throw new Error('the operator was not started');
    return this.#operator;
  }

  get agent(): ManagedProcess {
    if (this.#agent === undefined) throw new Error('the agent was not started');
    return this.#agent;
  }

  /** Host address on the nodes' bridge, where Pods reach servers on this machine. */
  get hostAddress(): string {
    const [node] = this.cluster.realNodes?.nodes ?? [];
    return (node?.address ?? '').replace(/\.\d+$/, '.1');
  }

  /**
   * Resolves when no framework task has a Pod, so that the next suite starts with an empty node.
   */
  async awaitNoTasks(): Promise<void> {
    const isEmpty = async (): Promise<true | undefined> =>
      (await this.frameworkPods()).length === 0 || undefined;
    await waitFor('every Pod to be released', isEmpty, { timeoutMs: MINUTE });
  }

  async letEnd(pod: string): Promise<void> {
    await this.cluster.kubectl(['exec', pod, '--', 'touch', 'stop']).catch((error: unknown) => {
      // The container may end, and kill `touch`, before that has exited.
      if (!String(error).includes('exit code 137')) throw error;
    });
  }

  /**
   * Kills the operator and starts a new operator without waiting for the lease to expire. e2e/jobs
   * covers lease expiry.
   */
  async replaceOperator(awayMs = 0): Promise<void> {
    await this.operator.process.kill('SIGKILL');
    await sleep(awayMs);
    await this.cluster.kubectl(['delete', 'lease', '--all', '-n', OPERATOR_NAMESPACE]);
    await this.startOperator();
  }

  /** Resolves when the operator is the leader, has loaded all state and serves requests. */
  async startOperator(): Promise<void> {
    const { accounts, dir, httpPort, image } = this.#started;
    this.#operator = await startOperator({
      dir,
      kubeconfigPath: accounts.operator,
      lifetime: 'parent',
      httpPort,
      operatorArgs: ['--fetcher-image', image, LONG_LEASE],
    });
    const { schedulerUrl } = this.#operator;
    // Send an invalid call: a ready operator rejects it as invalid rather than as unavailable.
    const call = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
    const answers = async (): Promise<true | undefined> =>
      (await fetch(`${schedulerUrl}/api/v1/scheduler`, call)).status === 400 || undefined;
    await waitFor('the operator to answer', answers, { timeoutMs: MINUTE });
  }

  /** Starts the node agent. Resolves when the operator can reach executors through it. */
  async startAgent(): Promise<void> {
    const { accounts, cluster, dir } = this.#started;
    const before = await this.#streamsOfAgents();
    [this.#agent] = await startAgents({
      dir,
      kubeconfigOn: accounts.agentOn,
      lifetime: 'parent',
      nodes: cluster.realNodes?.nodes ?? [],
      schedulerUrl: this.operator.schedulerUrl,
    });
    const connected = async (): Promise<true | undefined> =>
      (await this.#streamsOfAgents()) > before || undefined;
    await waitFor("the agent's stream to the operator", connected, { timeoutMs: MINUTE });
  }

  async #streamsOfAgents(): Promise<number> {
    const log = await this.operator.process.logTail(10_000);
    return log.split('node agent serves executors').length - 1;
  }

  get #started(): Parts {
    if (this.#parts === undefined) throw new Error('the cluster was not started');
    return this.#parts;
  }
}
