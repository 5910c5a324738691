import { join } from 'node:path';
import type { NodeUsageSource } from '../../agent-daemonset/src/usage/usageSampler.ts';
import type { KubeApiClient } from '../../common/kube/createKubeApi.ts';
import { AGENT_REPORT_PATH } from '../../common/schema/http/agentReport.ts';
import type { RealNode } from '../../local-cluster/nodes/realNodes.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { type ManagedProcess, startProcess } from '../../local-cluster/support/managedProcess.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import { OPERATOR_NAMESPACE } from '../../local-cluster/up/apply.ts';
import {
  type HostOptions,
  NODE_FLAGS,
  type OperatorEndpoints,
  startOperator,
} from '../../local-cluster/up/hostProcesses.ts';
import { type Accounts, installRelease } from '../../local-cluster/up/release.ts';
import { clientFor } from '../integration/kube/harness.ts';

export interface LendingOptions {
  readonly hasActuator?: boolean;
  /** Whether kube-scheduler runs, which the Pods of other controllers need. */
  readonly hasScheduler?: boolean;
  /** By default only the node's own Pods count, because etcd and other processes share this machine. */
  readonly nodeUsage?: NodeUsageSource;
  readonly agentArgs?: readonly string[];
}

interface Parts {
  readonly cluster: TestCluster;
  readonly node: RealNode;
  readonly accounts: Accounts;
  readonly host: HostOptions;
  readonly agentPort: number;
  readonly options: LendingOptions;
}

/**
 * One real kubelet, plus the operator, node agent and actuator as local processes with the chart's
 * permissions.
 */
export class LendingNode {
  readonly kube: KubeApiClient;
  readonly #parts: Parts;
  #operator: OperatorEndpoints;
  #agent: ManagedProcess | undefined;
  #actuator: ManagedProcess | undefined;

  private constructor(parts: Parts, operator: OperatorEndpoints) {
    this.#parts = parts;
    this.#operator = operator;
    this.kube = clientFor(parts.cluster);
  }

  static async start(options: LendingOptions = {}): Promise<LendingNode> {
    const cluster = await startTestCluster({
      realNodes: 1,
      scheduler: options.hasScheduler === true,
    });
    try {
      const [node] = cluster.realNodes?.nodes ?? [];
      if (node === undefined) throw new Error('the cluster has no real node');
      const accounts = await installRelease(cluster, {
        helmFlags: [`--set=agent.actuator.enabled=${options.hasActuator === true}`],
      });
      const [httpPort = 0, agentPort = 0] = await freePorts(2);
      const host: HostOptions = {
        dir: cluster.dir,
        kubeconfigPath: accounts.operator,
        lifetime: 'parent',
        httpPort,
      };
      const parts = { cluster, node, accounts, host, agentPort, options };
      const started = new LendingNode(parts, await startOperator(host));
      await started.startAgent();
      await started.#startActuator();
      return started;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    // Stop the actuator first, so that it removes its CPU limits.
    for (const child of [this.#actuator, this.#agent, this.#operator.process]) await child?.stop();
    await this.kube.close();
    await this.#parts.cluster.stop();
  }

  get cluster(): TestCluster {
    return this.#parts.cluster;
  }

  get node(): RealNode {
    return this.#parts.node;
  }

  /** The current operator. */
  get operator(): OperatorEndpoints {
    return this.#operator;
  }

  /** Host and port of the agent's `/metrics`. */
  get agentAddress(): string {
    return `127.0.0.1:${this.#parts.agentPort}`;
  }

  async killOperator(): Promise<void> {
    await this.#operator.process.kill('SIGKILL');
  }

  /**
   * Starts a new operator at the same address. Does not wait for the killed operator's lease to
   * expire.
   */
  async reviveOperator(): Promise<void> {
    await this.cluster.kubectl(['delete', 'lease', '--all', '-n', OPERATOR_NAMESPACE]);
    this.#operator = await startOperator(this.#parts.host);
  }

  async killAgent(): Promise<void> {
    await this.#agent?.kill('SIGKILL');
  }

  async startAgent(): Promise<void> {
    const { accounts, agentPort, node, options } = this.#parts;
    this.#agent = await this.#start('agent', 'agent-daemonset/src/main.ts', [
      '--kubeconfig',
      await accounts.agentOn(node.name),
      '--node-usage',
      options.nodeUsage ?? 'cgroup-root',
      '--http-port',
      String(agentPort),
      ...(options.agentArgs ?? []),
    ]);
  }

  async #startActuator(): Promise<void> {
    if (this.#parts.options.hasActuator === true)
      this.#actuator = await this.#start('actuator', 'agent-daemonset/src/actuator/main.ts', []);
  }

  async #start(name: string, program: string, args: readonly string[]): Promise<ManagedProcess> {
    const { cluster, node, options } = this.#parts;
    return await startProcess({
      name,
      command: process.execPath,
      args: [
        ...NODE_FLAGS,
        join(REPOSITORY, program),
        '--node',
        node.name,
        '--cgroup-root',
        node.cgroupRoot,
        '--report-url',
        `${this.#operator.schedulerUrl}${AGENT_REPORT_PATH}`,
        ...(options.hasActuator === true ? ['--lending-file', join(cluster.dir, 'lending')] : []),
        ...args,
      ],
      dir: cluster.dir,
      cwd: REPOSITORY,
      lifetime: 'parent',
    });
  }
}
