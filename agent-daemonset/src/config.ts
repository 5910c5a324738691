import { isIP } from 'node:net';
import type { Result } from '../../common/model/result.ts';
import { LOG_LEVELS, type LogLevel } from './adapters/jsonLogger.ts';
import { DEFAULT_MEMORY_CONFIG, type MemoryConfig } from './estimator/estimateMemory.ts';
import { DEFAULT_ESTIMATOR_CONFIG, type EstimatorConfig } from './estimator/types.ts';
import {
  BadFlag,
  type Environment,
  type Flag,
  FlagReader,
  helpOf,
  readFlags,
} from './flagReader.ts';
import type { HostPaths } from './inventory/types.ts';
import { NODE_USAGE_SOURCES, type NodeUsageSource } from './usage/usageSampler.ts';

export interface AgentConfig {
  readonly node: string;
  /** Path of a kubeconfig. If undefined, the Pod's ServiceAccount is used. */
  readonly kubeconfig: string | undefined;
  readonly cgroupRoot: string;
  readonly nodeUsage: NodeUsageSource;
  readonly paths: HostPaths;
  readonly httpPort: number;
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

/**
 * All flags. Each can also be set by an environment variable (`--report-url` by MEZZO_REPORT_URL,
 * `--node` by MEZZO_NODE_NAME); the flag takes precedence.
 */
const FLAGS = {
  node: { help: 'name of the Kubernetes Node this runs on (required)' },
  kubeconfig: { help: "path of a kubeconfig; if unset, the Pod's ServiceAccount is used" },
  'cgroup-root': { default: '/', help: "the kubelet's cgroupRoot; its cgroup driver is detected" },
  'node-usage': {
    default: 'machine',
    help: 'what counts as usage of the node: machine, or cgroup-root if several nodes share a machine',
  },
  proc: { default: '/proc', help: "where the host's procfs is mounted" },
  sys: { default: '/sys', help: "where the host's sysfs is mounted" },
  'http-port': {
    default: '9102',
    help: 'port of /healthz, /usage and /metrics; 0 picks a free port',
  },
  'mesos-port': {
    help: 'port of the Mesos agent API for old clients, usually 5051; disabled if unset',
  },
  'mesos-host': { default: '127.0.0.1', help: 'listen address for --mesos-port' },
  'executor-port': {
    help: 'port of the v1 executor API for custom executors; disabled if unset',
  },
  'executor-host': { default: '0.0.0.0', help: 'listen address for --executor-port' },
  'executor-advertise': {
    help: "host, or host:port, at which Pods of this node reach --executor-port; must stay valid when the agent's Pod is replaced",
  },
  'pods-dir': {
    default: '/var/lib/kubelet/pods',
    help: "where the kubelet's directory of Pods is mounted",
  },
  'pod-logs-dir': { default: '/var/log/pods', help: 'where the logs of Pods are mounted' },
  'interval-seconds': { default: '5', help: 'time between samples, 1 to 60' },
  'lending-file': {
    help: 'file in which the actuator reports whether CPU may be lent; nothing is lent while it is missing or stale',
  },
  'report-url': { help: 'address to which usage reports are posted; if unset, none are sent' },
  'report-ca-file': { help: 'CA certificate (PEM) for --report-url' },
  'token-file': {
    help: `file with the bearer token for reports; in a Pod, defaults to ${SERVICE_ACCOUNT_TOKEN}`,
  },
  'log-level': { default: 'info', help: LOG_LEVELS.join(', ') },
  'warmup-samples': {
    default: String(ESTIMATOR.warmupSamples),
    help: 'samples before any CPU is lent',
  },
  sigmas: {
    default: String(ESTIMATOR.sigmas),
    help: 'CPU headroom kept for usage spikes, in standard deviations of past increases, 0 to 10',
  },
  'room-percent': {
    default: String(ESTIMATOR.roomPercent),
    help: 'minimum CPU headroom kept for usage spikes, in percent of the CPUs',
  },
  'margin-percent': {
    default: String(ESTIMATOR.marginPercent),
    help: 'safety margin added to the CPU headroom, in percent of the headroom',
  },
  'reserve-percent': {
    default: String(ESTIMATOR.reservePercent),
    help: 'percentage of the CPUs that is never lent',
  },
  'max-revocable-percent': {
    default: String(ESTIMATOR.maxPercent),
    help: 'highest percentage of the CPUs that may be lent; 0 disables lending',
  },
  'grow-percent': {
    default: String(ESTIMATOR.growPercent),
    help: 'step by which lent CPU grows, in percent of the CPUs',
  },
  'calm-samples': {
    default: String(ESTIMATOR.calmSamples),
    help: 'consecutive samples with spare CPU required before lent CPU grows by a step',
  },
  'lend-guaranteed': {
    default: String(ESTIMATOR.lendGuaranteed),
    help: 'whether CPU of Guaranteed Pods is lent; CPUs that the kubelet pins (static CPU manager) never are',
  },
  'lend-memory': {
    default: 'false',
    help: 'if true, also lend memory where the Agent object allows it (spec.overcommit.revocableMemory)',
  },
  'memory-margin-percent': {
    default: String(MEMORY.marginPercent),
    help: 'safety margin above the peak memory usage of owners, in percent of that peak',
  },
  'memory-reserve-percent': {
    default: String(MEMORY.reservePercent),
    help: 'percentage of the memory that stays available even if all lent memory is in use',
  },
} as const satisfies { readonly [flag: string]: Flag };

type FlagName = keyof typeof FLAGS;

/** Parses flags and environment. Errors name the flag, its value and the allowed values. */
export const parseConfig = (
  args: readonly string[],
  env: Environment,
): Result<AgentConfig, string> => readFlags(() => readConfig(args, env));

export const usageText = (): string => helpOf('agent-daemonset/src/main.ts', FLAGS);

function readConfig(args: readonly string[], env: Environment): AgentConfig {
  const flags = new FlagReader<FlagName>(FLAGS, args, env);
  const text = (name: FlagName): string | undefined => flags.text(name);
  const integer = (name: FlagName, min: number, max: number): number =>
    flags.integer(name, min, max);
  const path = (name: FlagName): string => flags.path(name);
  const node = flags.nodeName('node');
  if (text('kubeconfig') === undefined && !env['KUBERNETES_SERVICE_HOST']) {
    throw new BadFlag('--kubeconfig is missing, and this is not a Pod of a cluster; give its path');
  }
  if (text('mesos-port') !== undefined && text('report-url') === undefined) {
    throw new BadFlag('--mesos-port needs --report-url: the operator authorizes the callers');
  }
  const intervalMs = integer('interval-seconds', 1, 60) * 1000;
  return {
    node,
    kubeconfig: text('kubeconfig'),
    cgroupRoot: path('cgroup-root'),
    nodeUsage: flags.oneOf('node-usage', NODE_USAGE_SOURCES),
    paths: { proc: path('proc'), sys: path('sys') },
    httpPort: integer('http-port', 0, 65535),
    mesos:
      text('mesos-port') === undefined
        ? undefined
        : {
            host: address('mesos-host', text('mesos-host')),
            port: integer('mesos-port', 0, 65535),
            podsDir: path('pods-dir'),
            logsDir: path('pod-logs-dir'),
          },
    executors: executorConfig(text, integer),
    intervalMs,
    lendingFile: text('lending-file') === undefined ? undefined : path('lending-file'),
    reportUrl: flags.url('report-url'),
    reportCaFile: text('report-ca-file'),
    // Without a kubeconfig the agent runs in a Pod, which has a token.
    tokenFile: text('token-file') ?? (text('kubeconfig') ? undefined : SERVICE_ACCOUNT_TOKEN),
    logLevel: flags.oneOf('log-level', LOG_LEVELS),
    estimator: {
      ...ESTIMATOR,
      // Long intervals must not be mistaken for missing data.
      staleAfterMs: Math.max(ESTIMATOR.staleAfterMs, 3 * intervalMs),
      warmupSamples: integer('warmup-samples', 1, 60),
      sigmas: integer('sigmas', 0, 10),
      roomPercent: integer('room-percent', 0, 100),
      marginPercent: integer('margin-percent', 0, 1000),
      reservePercent: integer('reserve-percent', 0, 100),
      maxPercent: integer('max-revocable-percent', 0, 100),
      growPercent: integer('grow-percent', 1, 100),
      calmSamples: integer('calm-samples', 1, 1000),
      lendGuaranteed: flags.oneOf('lend-guaranteed', ['true', 'false']) === 'true',
    },
    memory: memoryConfig(flags, intervalMs),
  };
}

function memoryConfig(flags: FlagReader<FlagName>, intervalMs: number): MemoryConfig | undefined {
  if (flags.oneOf('lend-memory', ['true', 'false']) === 'false') return undefined;
  if (flags.text('report-url') === undefined)
    throw new BadFlag('--lend-memory needs --report-url: the operator knows the memory requests');
  if (flags.text('lending-file') === undefined)
    throw new BadFlag('--lend-memory needs --lending-file: only the actuator can reclaim memory');
  return {
    ...MEMORY,
    staleAfterMs: Math.max(MEMORY.staleAfterMs, 3 * intervalMs),
    marginPercent: flags.integer('memory-margin-percent', 0, 1000),
    reservePercent: flags.integer('memory-reserve-percent', 0, 100),
  };
}

function executorConfig(
  text: (name: FlagName) => string | undefined,
  integer: (name: FlagName, min: number, max: number) => number,
): ExecutorConfig | undefined {
  if (text('executor-port') === undefined) return undefined;
  if (text('report-url') === undefined)
    throw new BadFlag('--executor-port needs --report-url: the operator controls the executors');
  const host = address('executor-host', text('executor-host'));
  const advertised = text('executor-advertise') ?? host;
  if (['0.0.0.0', '::'].includes(advertised) || !/^[A-Za-z0-9.:[\]-]{1,255}$/.test(advertised))
    throw new BadFlag(
      `--executor-advertise is "${advertised}"; it takes the host, or host:port, at which Pods of this node reach the agent`,
    );
  return { host, port: integer('executor-port', 0, 65535), advertised };
}

function address(name: string, value: string | undefined): string {
  if (value === undefined || isIP(value) === 0) {
    throw new BadFlag(`--${name} is "${value ?? ''}"; it takes an IP address, such as 127.0.0.1`);
  }
  return value;
}
