import type { Result } from '../../../common/model/result.ts';
import { LOG_LEVELS, type LogLevel } from '../adapters/jsonLogger.ts';
import {
  BadFlag,
  type Environment,
  type Flag,
  FlagReader,
  helpOf,
  readFlags,
} from '../flagReader.ts';
import type { HostPaths } from '../inventory/types.ts';
import { type ActuatorConfig, DEFAULT_ACTUATOR_CONFIG } from './types.ts';

export interface ActuatorFlags {
  readonly node: string;
  readonly cgroupRoot: string;
  readonly paths: HostPaths;
  /** How to reach the operator. May be undefined only with `liftOnly`. */
  readonly operator:
    | {
        readonly url: string;
        readonly tokenFile: string | undefined;
        readonly caFile: string | undefined;
      }
    | undefined;
  readonly lendingFile: string | undefined;
  readonly liftOnly: boolean;
  readonly logLevel: LogLevel;
  readonly config: ActuatorConfig;
}

const FLAGS = {
  node: { help: 'name of the Kubernetes Node this runs on (required)' },
  'cgroup-root': { default: '/', help: "the kubelet's cgroupRoot; its cgroup driver is detected" },
  proc: { default: '/proc', help: "where the host's procfs is mounted" },
  sys: { default: '/sys', help: "where the host's sysfs is mounted; Pod cgroups must be writable" },
  'report-url': {
    help: 'address at which the node agent posts usage reports; the actuator calls the same operator',
  },
  'report-ca-file': { help: 'CA certificate (PEM) for --report-url' },
  'token-file': { help: 'file with the bearer token for --report-url; if unset, no token is sent' },
  'lending-file': { help: 'file in which the actuator reports whether CPU may be lent' },
  'evict-after-seconds': {
    default: String(DEFAULT_ACTUATOR_CONFIG.longestMs / 1000),
    help: 'evict a revocable Pod after it has been heavily throttled for this long',
  },
  'lift-limits': {
    default: 'false',
    help: 'if true, lift the limits that a killed actuator left on the node, then exit',
  },
  'log-level': { default: 'info', help: LOG_LEVELS.join(', ') },
} as const satisfies { readonly [flag: string]: Flag };

type FlagName = keyof typeof FLAGS;

export const parseFlags = (
  args: readonly string[],
  env: Environment,
): Result<ActuatorFlags, string> =>
  readFlags(() => read(new FlagReader<FlagName>(FLAGS, args, env)));

export const usageText = (): string => helpOf('agent-daemonset/src/actuator/main.ts', FLAGS);

function read(flags: FlagReader<FlagName>): ActuatorFlags {
  const liftOnly = flags.oneOf('lift-limits', ['true', 'false']) === 'true';
  const url = flags.url('report-url');
  if (url === undefined && !liftOnly) {
    throw new BadFlag('--report-url is missing: only the operator knows which Pods borrow');
  }
  const longestMs = flags.integer('evict-after-seconds', 1, 86_400) * 1000;
  return {
    node: flags.nodeName('node'),
    cgroupRoot: flags.path('cgroup-root'),
    paths: { proc: flags.path('proc'), sys: flags.path('sys') },
    operator:
      url === undefined
        ? undefined
        : { url, tokenFile: flags.text('token-file'), caFile: flags.text('report-ca-file') },
    lendingFile: flags.text('lending-file') === undefined ? undefined : flags.path('lending-file'),
    liftOnly,
    logLevel: flags.oneOf('log-level', LOG_LEVELS),
    config: {
      ...DEFAULT_ACTUATOR_CONFIG,
      longestMs,
      owedMs: Math.min(DEFAULT_ACTUATOR_CONFIG.owedMs, longestMs),
    },
  };
}
