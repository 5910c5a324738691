import { ok, type Result, refuse } from '../../common/model/result.ts';
import { type Command, type FlagValues, parserOf } from '../../common/system/commandLine.ts';
import {
  ABSOLUTE_PATH,
  BOOLEAN,
  HTTP_URL,
  IP_ADDRESS,
  integer,
  oneOf,
  PATH,
  PORT_OR_ZERO,
  text,
} from '../../common/system/flagTypes.ts';
import type { LogLevel } from './adapters/jsonLogger.ts';
import { DEFAULT_MEMORY_CONFIG, type MemoryConfig } from './estimator/estimateMemory.ts';
import { DEFAULT_ESTIMATOR_CONFIG, type EstimatorConfig } from './estimator/types.ts';
import { type CgroupFlags, NODE_COMMAND, NODE_FLAGS } from './nodeFlags.ts';
import { NODE_USAGE_SOURCES, type NodeUsageSource } from './usage/usageSampler.ts';

export interface AgentConfig extends CgroupFlags {
  readonly node: string;
  /** Path of a kubeconfig. If undefined, the Pod's ServiceAccount is used. */
  readonly kubeconfig: string | undefined;
  readonly nodeUsage: NodeUsageSource;
  readonly httpPort: number;
  /** If undefined, only callers on this machine get metrics and usage. */
  readonly scrapers: ScrapersConfig | undefined;
  /** If undefined, the Mesos agent API is not served. */
  readonly mesos: MesosConfig | undefined;
  /** If undefined, custom executors are not supported on this node. */
  readonly executors: ExecutorConfig | undefined;
  readonly intervalMs: number;
  /** File with the actuator's status. Undefined if there is no actuator. */
  readonly lendingFile: string | undefined;
  readonly reportUrl: string | undefined;
  readonly reportCaFile: string | undefined;
  readonly tokenFile: string | undefined;
  readonly logLevel: LogLevel;
  readonly estimator: EstimatorConfig;
  /** If undefined, no memory is lent, even if the Agent object allows it. */
  readonly memory: MemoryConfig | undefined;
}

export interface ScrapersConfig {
  /** Port to listen on; 0 picks a free port. */
  readonly port: number;
  /** Folder with `tls.crt`, `tls.key` and `token`. */
  readonly dir: string;
}

export interface MesosConfig {
  readonly host: string;
  /** Port to listen on; 0 picks a free port. */
  readonly port: number;
  readonly podsDir: string;
  readonly logsDir: string;
}

export interface ExecutorConfig {
  readonly host: string;
  /** Port to listen on; 0 picks a free port. */
  readonly port: number;
  /** Host, or host:port, at which executors on this node reach the agent. */
  readonly advertised: string;
}

const SERVICE_ACCOUNT_TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token';
const ESTIMATOR = DEFAULT_ESTIMATOR_CONFIG;
const MEMORY = DEFAULT_MEMORY_CONFIG;
const PERCENT = integer(0, 100);

const FLAGS = {
  ...NODE_FLAGS,
  kubeconfig: {
    type: PATH,
    fallback: "the Pod's ServiceAccount",
    help: 'Kubeconfig of the cluster.',
  },
  'node-usage': {
    type: oneOf('SOURCE', NODE_USAGE_SOURCES),
    default: 'machine',
    help: "What counts as the node's usage. Choose cgroup-root if several nodes share a machine.",
  },
  'interval-seconds': { type: integer(1, 60), default: 5, help: 'Time between samples.' },
  'http-port': {
    type: PORT_OR_ZERO,
    default: 9102,
    help: 'Port of /healthz. Without --metrics-dir, it also serves /usage and /metrics to callers on this machine. 0 picks a free port.',
  },
  'metrics-dir': {
    type: PATH,
    help: 'Serve /usage and /metrics over HTTPS. The folder has tls.crt, tls.key, and the file token with the bearer token that callers must send. Changed files are reloaded.',
  },
  'https-metrics-port': {
    type: PORT_OR_ZERO,
    default: 9103,
    help: 'Port for --metrics-dir. 0 picks a free port.',
  },
  'report-url': { type: HTTP_URL, help: 'Post usage reports to this URL of the operator.' },
  'token-file': {
    type: PATH,
    fallback: "the Pod's token; none with --kubeconfig",
    help: 'File with the bearer token for the operator.',
  },

  'mesos-port': {
    type: PORT_OR_ZERO,
    help: 'Serve the Mesos agent API on this port, usually 5051.',
  },
  'mesos-host': {
    type: IP_ADDRESS,
    default: '127.0.0.1',
    help: 'Address on which the Mesos agent API listens.',
  },
  'pods-dir': {
    type: ABSOLUTE_PATH,
    default: '/var/lib/kubelet/pods',
    help: "Mount point of the kubelet's directory of Pods.",
  },
  'pod-logs-dir': {
    type: ABSOLUTE_PATH,
    default: '/var/log/pods',
    help: 'Mount point of the logs of Pods.',
  },
  'executor-port': {
    type: PORT_OR_ZERO,
    help: 'Serve the v1 executor API for custom executors on this port.',
  },
  'executor-host': {
    type: IP_ADDRESS,
    default: '0.0.0.0',
    help: 'Address on which the executor API listens.',
  },
  'executor-advertise': {
    type: text('HOST'),
    fallback: '--executor-host',
    help: "Host or host:port at which this node's Pods reach the executor API. It must stay valid when the node agent's Pod is replaced.",
  },

  'lending-file': {
    type: ABSOLUTE_PATH,
    help: 'File in which the actuator reports whether CPU may be oversubscribed. Nothing is oversubscribed while the file is missing or stale.',
  },
  'warmup-samples': {
    type: integer(1, 60),
    default: ESTIMATOR.warmupSamples,
    help: 'Samples to take before any CPU is oversubscribed.',
  },
  sigmas: {
    type: integer(0, 10),
    default: ESTIMATOR.sigmas,
    help: 'Headroom for a rise in the CPU usage of non-revocable Pods, in standard deviations of earlier rises.',
  },
  'room-percent': {
    type: PERCENT,
    default: ESTIMATOR.roomPercent,
    help: 'Minimum headroom, in percent of the CPUs.',
  },
  'margin-percent': {
    type: integer(0, 1000),
    default: ESTIMATOR.marginPercent,
    help: 'Extra margin, as a percentage of the headroom.',
  },
  'reserve-percent': {
    type: PERCENT,
    default: ESTIMATOR.reservePercent,
    help: 'Percentage of the CPUs that is never oversubscribed.',
  },
  'max-revocable-percent': {
    type: PERCENT,
    default: ESTIMATOR.maxPercent,
    help: 'Maximum percentage of the CPUs that revocable Pods may use. 0 turns oversubscription off.',
  },
  'grow-percent': {
    type: integer(1, 100),
    default: ESTIMATOR.growPercent,
    help: 'How much the revocable capacity grows in one step, in percent of the CPUs.',
  },
  'calm-samples': {
    type: integer(1, 1000),
    default: ESTIMATOR.calmSamples,
    help: 'Number of samples that must show idle capacity before the revocable capacity grows by one step.',
  },
  'lend-guaranteed': {
    type: BOOLEAN,
    default: ESTIMATOR.lendGuaranteed,
    help: 'Oversubscribe the unused CPU of Guaranteed Pods. CPUs that the static CPU manager pins are never oversubscribed.',
  },
  'lend-memory': {
    type: BOOLEAN,
    default: false,
    help: 'Oversubscribe memory too, if the Agent object allows it (spec.overcommit.revocableMemory).',
  },
  'memory-margin-percent': {
    type: integer(0, 1000),
    default: MEMORY.marginPercent,
    help: 'Margin above the peak memory usage of non-revocable Pods, in percent of that peak.',
  },
  'memory-reserve-percent': {
    type: PERCENT,
    default: MEMORY.reservePercent,
    help: 'Percentage of the memory that stays available even if all revocable memory is in use.',
  },
} as const;

export const AGENT_COMMAND: Command<typeof FLAGS> = {
  ...NODE_COMMAND,
  name: 'mezzo-agent',
  description:
    'Reports the hardware and usage of a node, and estimates how much of it can be oversubscribed.',
  flags: FLAGS,
};

type Values = FlagValues<typeof FLAGS>;

export const parseConfig = parserOf(AGENT_COMMAND, (flags, env): Result<AgentConfig, string> => {
  if (flags.kubeconfig === undefined && !env['KUBERNETES_SERVICE_HOST'])
    return refuse('--kubeconfig is required when the node agent runs outside a cluster');
  const conflict = conflictIn(flags);
  return conflict === undefined ? ok(configOf(flags)) : refuse(conflict);
});

/** Returns an error message for the first combination of flags that is not allowed. */
function conflictIn(flags: Values): string | undefined {
  const servesExecutors = flags.executorPort !== undefined;
  if (flags.reportUrl === undefined) {
    if (flags.mesosPort !== undefined)
      return '--mesos-port needs --report-url: the operator authorizes the callers';
    if (servesExecutors)
      return '--executor-port needs --report-url: the operator controls the executors';
    if (flags.lendMemory)
      return '--lend-memory needs --report-url: the operator knows the memory requests';
  }
  if (flags.lendMemory && flags.lendingFile === undefined)
    return '--lend-memory needs --lending-file: only the actuator can reclaim memory';
  const advertised = flags.executorAdvertise ?? flags.executorHost;
  if (servesExecutors && !isReachable(advertised))
    return `--executor-advertise must be the host, or host:port, at which Pods of this node reach the node agent, not "${advertised}"`;
  return undefined;
}

const isReachable = (host: string): boolean =>
  host !== '0.0.0.0' && host !== '::' && /^[A-Za-z0-9.:[\]-]{1,255}$/.test(host);

function configOf(flags: Values): AgentConfig {
  const { mesosPort, executorPort, executorHost, executorAdvertise = executorHost } = flags;
  const intervalMs = flags.intervalSeconds * 1000;
  return {
    node: flags.node,
    kubeconfig: flags.kubeconfig,
    podUid: flags.podUid,
    cgroupRoot: flags.cgroupRoot,
    nodeUsage: flags.nodeUsage,
    paths: { proc: flags.proc, sys: flags.sys },
    httpPort: flags.httpPort,
    scrapers:
      flags.metricsDir === undefined
        ? undefined
        : { port: flags.httpsMetricsPort, dir: flags.metricsDir },
    mesos:
      mesosPort === undefined
        ? undefined
        : {
            host: flags.mesosHost,
            port: mesosPort,
            podsDir: flags.podsDir,
            logsDir: flags.podLogsDir,
          },
    executors:
      executorPort === undefined
        ? undefined
        : { host: executorHost, port: executorPort, advertised: executorAdvertise },
    intervalMs,
    lendingFile: flags.lendingFile,
    reportUrl: flags.reportUrl,
    reportCaFile: flags.reportCaFile,
    // Without a kubeconfig the agent runs in a Pod, which has a token.
    tokenFile: flags.tokenFile ?? (flags.kubeconfig ? undefined : SERVICE_ACCOUNT_TOKEN),
    logLevel: flags.logLevel,
    ...lendingOf(flags, intervalMs),
  };
}

function lendingOf(flags: Values, intervalMs: number): Pick<AgentConfig, 'estimator' | 'memory'> {
  // Long intervals must not be mistaken for missing data.
  const minStaleAfterMs = 3 * intervalMs;
  const estimator = {
    ...ESTIMATOR,
    staleAfterMs: Math.max(ESTIMATOR.staleAfterMs, minStaleAfterMs),
    warmupSamples: flags.warmupSamples,
    sigmas: flags.sigmas,
    roomPercent: flags.roomPercent,
    marginPercent: flags.marginPercent,
    reservePercent: flags.reservePercent,
    maxPercent: flags.maxRevocablePercent,
    growPercent: flags.growPercent,
    calmSamples: flags.calmSamples,
    lendGuaranteed: flags.lendGuaranteed,
  };
  const memory = {
    ...MEMORY,
    staleAfterMs: Math.max(MEMORY.staleAfterMs, minStaleAfterMs),
    marginPercent: flags.memoryMarginPercent,
    reservePercent: flags.memoryReservePercent,
  };
  return { estimator, memory: flags.lendMemory ? memory : undefined };
}
