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
  /** Absent with `liftOnly`. */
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
  sys: { default: '/sys', help: "where the host's sysfs is mounted, the cgroups of Pods writable" },
  'report-url': {
    help: 'address at which the node agent posts usage reports; the actuator calls the same operator',
  },
  'report-ca-file': { help: 'CA certificate (PEM) of that address' },
  'token-file': { help: 'bearer token for that address; none without it' },
  'lending-file': { help: 'file in which the actuator reports whether CPU may be lent' },
  'evict-after-seconds': {
    default: String(DEFAULT_ACTUATOR_CONFIG.longestMs / 1000),
    help: 'time after which a revocable Pod that is limited to little CPU is evicted',
  },
  'lift-limits': {
    default: 'false',
    help: 'true only lifts the limits that a killed actuator has left on the node, then exits',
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
