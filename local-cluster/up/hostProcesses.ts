import { join } from 'node:path';
import type { RealNode } from '../nodes/realNodes.ts';
import { freePorts } from '../support/freePorts.ts';
import { httpReady } from '../support/httpReady.ts';
import { type Lifetime, type ManagedProcess, startProcess } from '../support/managedProcess.ts';
import { REPOSITORY } from '../support/paths.ts';
import { programPath } from '../support/programs.ts';
import { OPERATOR_NAMESPACE } from './apply.ts';
import { webhookArgs } from './gate.ts';

// Runs Mezzo's own processes on this machine. In a checkout they run from the working tree, so
// `npm run down && npm run up` picks up a change.

export interface OperatorEndpoints {
  readonly schedulerUrl: string;
  readonly metricsUrl: string;
  readonly process: ManagedProcess;
}

export interface HostOptions {
  readonly dir: string;
  readonly kubeconfigPath: string;
  readonly lifetime: Lifetime;
  /** Extra command-line flags for the operator. */
  readonly operatorArgs?: readonly string[];
  /** Port of the operator's API or of the web console. Default: a free port. */
  readonly httpPort?: number;
  /** Port on which the node agents serve the Mesos agent API. If absent, they do not serve it. */
  readonly agentMesosPort?: number;
}

export const NODE_FLAGS = ['--disable-warning=ExperimentalWarning'];
/** Flags of a node agent that shorten its warm-up, so that CPU is lent soon. */
export const QUICK_ESTIMATES = [
  '--interval-seconds',
  '2',
  '--warmup-samples',
  '5',
  '--calm-samples',
  '2',
];
/** The operator's route for usage reports, see common/schema/http/agentReport.ts. */
const REPORT_PATH = '/agent/v1/report';

/** Starts the operator and waits until it is ready. */
export async function startOperator(options: HostOptions): Promise<OperatorEndpoints> {
  const [freePort, metricsPort] = await freePorts(2);
  const httpPort = options.httpPort ?? freePort;
  const schedulerUrl = `http://127.0.0.1:${httpPort}`;
  const metricsUrl = `http://127.0.0.1:${metricsPort}`;
  const child = await startProcess({
    name: 'operator',
    command: process.execPath,
    args: [
      ...NODE_FLAGS,
      programPath('operator'),
      '--kubeconfig',
      options.kubeconfigPath,
      '--http-port',
      String(httpPort),
      '--metrics-port',
      String(metricsPort),
      '--namespace',
      OPERATOR_NAMESPACE,
      '--default-task-image',
      'mezzo.local/busybox:1',
      '--insecure-loopback',
      '--journal',
      join(options.dir, 'journal.db'),
      ...(options.agentMesosPort === undefined
        ? []
        : ['--agent-mesos-port', String(options.agentMesosPort)]),
      ...webhookArgs(options.dir),
      '--probe-gate=true',
      ...(options.operatorArgs ?? []),
    ],
    dir: options.dir,
    cwd: REPOSITORY,
    lifetime: options.lifetime,
  });
  await httpReady('the operator', `${metricsUrl}/readyz`, child);
  return { schedulerUrl, metricsUrl, process: child };
}

/** Starts a node agent for each real node. */
export async function startAgents(
  options: Omit<HostOptions, 'kubeconfigPath'> & {
    readonly nodes: readonly RealNode[];
    readonly schedulerUrl: string;
    /**
     * Returns the kubeconfig for a node's agent. Each agent has its own credentials, which identify
     * its node.
     */
    readonly kubeconfigOn: (node: string) => Promise<string>;
    /** Whether `startActuators` is called too. Each agent then lends only while its actuator works. */
    readonly hasActuators?: boolean;
  },
): Promise<readonly ManagedProcess[]> {
  return Promise.all(
    options.nodes.map(async (node) =>
      startProcess({
        name: `agent-${node.name}`,
        command: process.execPath,
        args: [
          ...NODE_FLAGS,
          programPath('agent'),
          '--kubeconfig',
          await options.kubeconfigOn(node.name),
          '--node',
          node.name,
          '--cgroup-root',
          node.cgroupRoot,
          // Several nodes share this machine, so each agent counts only the Pods on its own node.
          '--node-usage',
          'cgroup-root',
          ...QUICK_ESTIMATES,
          ...(options.hasActuators === true ? lendingArgs(options.dir, node) : []),
          '--http-port',
          '0',
          '--report-url',
          `${options.schedulerUrl}${REPORT_PATH}`,
          ...mesosArgs(options.nodes.indexOf(node), node, options.agentMesosPort),
          ...executorArgs(options.nodes.indexOf(node), node),
        ],
        dir: options.dir,
        cwd: REPOSITORY,
        lifetime: options.lifetime,
      }),
    ),
  );
}

/** Starts an actuator for each real node, which takes lent CPU back. */
export function startActuators(
  options: Pick<HostOptions, 'dir' | 'lifetime'> & {
    readonly nodes: readonly RealNode[];
    readonly schedulerUrl: string;
  },
): Promise<readonly ManagedProcess[]> {
  const { dir, lifetime, nodes, schedulerUrl } = options;
  return Promise.all(
    nodes.map((node) =>
      startProcess({
        name: `actuator-${node.name}`,
        command: process.execPath,
        args: [
          ...NODE_FLAGS,
          programPath('actuator'),
          '--node',
          node.name,
          '--cgroup-root',
          node.cgroupRoot,
          '--report-url',
          `${schedulerUrl}${REPORT_PATH}`,
          ...lendingArgs(dir, node),
        ],
        dir,
        cwd: REPOSITORY,
        lifetime,
      }),
    ),
  );
}

const lendingArgs = (dir: string, { name }: RealNode): readonly string[] => [
  '--lending-file',
  join(dir, `lending-${name}`),
];

/**
 * Returns the agent's address for the node with this zero-based index. All agents of a cluster use
 * the same port, so each agent needs its own address. The addresses are on loopback, where callers
 * need no credentials.
 */
export const agentMesosHost = (index: number): string => `127.0.0.${index + 2}`;

function mesosArgs(index: number, node: RealNode, port: number | undefined): readonly string[] {
  if (port === undefined) return [];
  return [
    '--mesos-host',
    agentMesosHost(index),
    '--mesos-port',
    String(port),
    // The folders that the node has mounted over /var/lib and /var/log, see nodeNamespace.ts.
    '--pods-dir',
    join(node.dir, 'var-lib', 'kubelet', 'pods'),
    '--pod-logs-dir',
    join(node.dir, 'var-log', 'pods'),
  ];
}

/**
 * The first agent's port for custom executors. A fixed port is safe, because each cluster has its
 * own address.
 */
const FIRST_EXECUTOR_PORT = 5061;

/**
 * Returns the flags for the agent's executor endpoint. Pods reach this machine through the bridge
 * between the nodes; see nodeNetwork.ts.
 */
function executorArgs(index: number, { address }: RealNode): readonly string[] {
  const host = address.replace(/\.\d+$/, '.1');
  return ['--executor-host', host, '--executor-port', String(FIRST_EXECUTOR_PORT + index)];
}

/** Starts the example framework, which uses only the scheduler API. */
export async function startFramework(
  options: Omit<HostOptions, 'kubeconfigPath'> & { schedulerUrl: string },
): Promise<ManagedProcess> {
  return startProcess({
    name: 'framework',
    command: process.execPath,
    args: [...NODE_FLAGS, programPath('framework'), '--url', options.schedulerUrl],
    dir: options.dir,
    lifetime: options.lifetime,
  });
}
