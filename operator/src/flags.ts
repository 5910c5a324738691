import { type PriorityClasses, TIERS } from '../../common/model/job.ts';
import { logUrlFault } from '../../common/model/logUrl.ts';
import { ok, type Result, refuse } from '../../common/model/result.ts';
import { GANG_OWNER_KINDS } from '../../common/schema/gangOwner.ts';
import { type Command, type FlagValues, parserOf } from '../../common/system/commandLine.ts';
import {
  type FlagType,
  HOST_AND_PORT,
  integer,
  isLoopback,
  list,
  matching,
  NAME,
  oneOf,
  PATH,
  PORT,
  PORT_OR_ZERO,
  PORT_RANGE,
  SERVER_FLAGS,
  SWITCH,
  someOf,
  text,
} from '../../common/system/flagTypes.ts';
import { type ApiLimits, DEFAULT_LIMITS } from './api/context.ts';
import {
  type JournalPlace,
  PLACE_RULE,
  placeOf,
  shownPlace,
} from './journal/store/journalPlace.ts';
import { API_PORT_FLAGS } from './manager/apiPortFlags.ts';
import { GATE_FLAGS } from './manager/gateFlags.ts';
import { PLACEHOLDER_FLAGS } from './manager/placeholderFlags.ts';
import { LABEL_KEYS, RESOURCE_NAMES, RESOURCES_BY_CLASS } from './manager/resourceFlags.ts';
import { SHARING_FLAGS } from './manager/sharingFlags.ts';
import { STAGE_FLAGS } from './manager/stageFlags.ts';

const DAY = 86_400;
const KIB = 1_024;
const IMAGE = text('IMAGE');
/** The upper bound follows from the server's connection limit: more streams could not be opened. */
const STREAMS = integer(1, 9_000);

const VOLUME_ROOT = matching(
  'PATH',
  'an absolute path at least two levels deep, such as /var/lib/mezzo/volumes',
  (given) => /^(\/[A-Za-z0-9_-][A-Za-z0-9._-]*){2,}$/.test(given),
);

const TIER_AND_CLASS = new RegExp(`^(${TIERS.join('|')})=[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`);

const CLASSES_BY_TIER: FlagType<PriorityClasses> = {
  placeholder: 'TIER=NAME',
  expected: `classes by tier (${TIERS.join(', ')}), such as production=high,revocable=low`,
  parse: (given) => {
    const entries = given.split(',').filter((entry) => entry !== '');
    if (!entries.every((entry) => TIER_AND_CLASS.test(entry))) return undefined;
    return Object.fromEntries(entries.map((entry) => entry.split('='))) as PriorityClasses;
  },
};

const JOURNAL: FlagType<JournalPlace> = {
  placeholder: 'FILE|URL',
  expected: `${PLACE_RULE}, or the URL of "operator journal serve" such as http://mezzo-journal:8080`,
  isSecret: true,
  parse: placeOf,
};

const FLAGS = {
  kubeconfig: {
    type: PATH,
    fallback: "$KUBECONFIG, ~/.kube/config, then the Pod's ServiceAccount",
    help: 'Kubeconfig of the cluster.',
  },
  namespace: {
    type: NAME,
    variable: 'POD_NAMESPACE',
    default: 'mezzo-system',
    help: 'Namespace of the lease.',
  },
  'lease-seconds': {
    type: integer(10, 3_600),
    variable: 'MEZZO_LEASE_SECONDS',
    default: 15,
    help: 'Another replica may take over when the leader has not renewed its lease for this long.',
  },
  'log-level': SERVER_FLAGS['log-level'],

  'http-host': {
    type: text('ADDRESS'),
    fallback: 'all addresses; 127.0.0.1 with --insecure-loopback',
    help: 'Address to listen on.',
  },
  ...API_PORT_FLAGS,
  'advertise-ip': {
    type: text('IP'),
    variable: 'POD_IP',
    default: '127.0.0.1',
    help: 'Address at which frameworks and standby replicas reach this process.',
  },
  'metrics-port': {
    type: PORT_OR_ZERO,
    default: 8081,
    help: 'Second port for /metrics, /livez and /readyz. With 0, only the HTTP port serves them.',
  },
  'protect-metrics': {
    type: SWITCH,
    help: 'Require a token for /metrics even with --insecure-loopback. Otherwise it always needs one.',
  },
  ...GATE_FLAGS,

  audience: { type: NAME, default: 'mezzo', help: 'Audience that bearer tokens must have.' },
  'basic-secrets-dir': {
    type: PATH,
    help: 'Accept HTTP Basic. The folder has one file per principal, which contains its secret.',
  },
  'agent-service-account': {
    type: NAME,
    variable: 'MEZZO_AGENT_SERVICE_ACCOUNT',
    fallback: "mezzo-agent in the lease's namespace",
    help: 'Account of the node agents, as system:serviceaccount:NAMESPACE:NAME.',
  },
  'insecure-loopback': {
    type: SWITCH,
    help: 'Listen on 127.0.0.1 and accept callers without credentials. Only for local clusters.',
  },
  'anonymous-principal': {
    type: NAME,
    fallback: 'none; local with --insecure-loopback',
    help: 'Principal of callers without credentials. Required with --anonymous-listen.',
  },
  'anonymous-listen': {
    type: HOST_AND_PORT,
    help: 'Separate listener, without TLS, for callers that have no credentials. The main listener then requires credentials.',
  },

  'framework-namespace': {
    type: NAME,
    default: 'default',
    help: 'Namespace for frameworks that have none of their own.',
  },
  impersonate: {
    type: SWITCH,
    help: "Impersonate a framework's principal when creating its Pods.",
  },
  // The minimum is 1 second: offers that expired immediately would be reissued in a tight loop.
  'offer-timeout-seconds': {
    type: integer(1, DAY),
    default: 60,
    help: 'Time after which an unanswered offer expires.',
  },
  'default-task-image': {
    type: IMAGE,
    default: 'docker.io/library/busybox:1.36',
    help: 'Default image for tasks of frameworks.',
  },
  'agent-ports': {
    type: PORT_RANGE,
    default: '20000-29999',
    help: 'Ports of every node that are offered to frameworks.',
  },
  'agent-mesos-port': { type: PORT, default: 5051, help: 'Agent port shown in offers and views.' },
  'volume-root': {
    type: VOLUME_ROOT,
    default: '/var/lib/mezzo/volumes',
    help: 'Folder on every node that holds persistent volumes.',
  },
  'volume-image': {
    type: IMAGE,
    fallback: 'the default task image',
    help: 'Image that creates and removes volume folders. It needs sh, mkdir, chmod and rm.',
  },
  'fetcher-image': {
    type: IMAGE,
    help: "Mezzo's own image, which downloads the URIs of tasks and provides the runner of processes. Without it, both are rejected.",
  },
  'fetcher-pull-secrets': {
    type: list('NAME'),
    fallback: "the service account's",
    help: 'Pull Secrets for the fetcher image, in the namespaces of the tasks.',
  },
  'cluster-picks-user': {
    type: SWITCH,
    help: 'Set no user ID for tasks that specify none, because the cluster assigns one, as OpenShift does. Without this flag, such tasks run as 65534.',
  },
  'runner-volume': {
    type: oneOf('KIND', ['copy', 'image'] as const),
    default: 'copy',
    help: 'How the runner of processes gets into a task: as a copy, or as an image volume, which all nodes must support.',
  },
  'fetch-max-mb': {
    type: integer(1, 1_048_576),
    default: 1_024,
    help: "Maximum total size of one task's downloads.",
  },
  'fetch-hosts': { type: list('HOST'), fallback: 'any', help: 'Hosts that URIs may point to.' },

  'priority-classes': {
    type: CLASSES_BY_TIER,
    variable: 'MEZZO_PRIORITY_CLASSES',
    help: 'PriorityClass for the Pods of each tier, separated by commas.',
  },
  'gangs-of': {
    type: someOf('KIND', GANG_OWNER_KINDS),
    help: 'Kinds whose managed Pods start as gangs, separated by commas. RayCluster covers RayJobs.',
  },
  'device-resources': {
    type: RESOURCES_BY_CLASS,
    help: 'Resource that the devices of each DeviceClass count as in quotas and shares, separated by commas.',
  },
  'fairness-exclude': {
    type: RESOURCE_NAMES,
    help: 'Resources that do not count towards the shares that order roles and jobs, separated by commas.',
  },
  'topology-levels': {
    type: LABEL_KEYS,
    help: 'Node labels of the topology levels, separated by commas, the widest level first. Mezzo keeps the members of a gang, and tasks with devices, close together by these labels.',
  },
  'retention-seconds': {
    type: integer(0, DAY),
    default: 120,
    help: 'How long the Pod of an ended task is retained. Some Pods stay longer: see --kept-pods.',
  },
  'kept-pods': {
    type: integer(0, 10_000),
    fallback: '1000; 0 if --retention-seconds is below 120',
    help: 'Maximum number of ended Pods in the cluster that are retained for their logs.',
  },
  'log-url': {
    type: text('URL'),
    help: 'Address of a task in your log store, with placeholders such as {namespace} and {pod}.',
  },
  ...SHARING_FLAGS,
  'lost-after-seconds': {
    type: integer(10, DAY),
    default: 300,
    help: 'Tasks are replaced when their node has not been ready for this long.',
  },
  'quarantine-seconds': {
    type: integer(0, DAY),
    default: 300,
    help: 'No Pod is deleted for this long after the API server was restored from a backup.',
  },
  'sizing-window-seconds': {
    type: integer(7, 365 * DAY),
    default: 7 * DAY,
    help: "How long a job's usage is measured before the job is reported as oversized.",
  },
  'update-webhooks': {
    type: list('URL'),
    help: 'URLs that the steps of an update may call, including their subpaths.',
  },
  'notice-webhooks': {
    type: list('URL'),
    help: 'URLs to which jobs and roles may send notifications (spec.notify), including their subpaths.',
  },
  ...STAGE_FLAGS,
  ...PLACEHOLDER_FLAGS,
  'label-nodes': {
    type: SWITCH,
    help: 'Label nodes with their hardware, using the label names of node-feature-discovery.',
  },
  'without-agents': {
    type: SWITCH,
    help: 'Run without node agents, so that missing reports are not an error.',
  },

  journal: {
    type: JOURNAL,
    variable: 'MEZZO_JOURNAL',
    help: 'Where to record the history of tasks and jobs. A SQLite file serves one replica. PostgreSQL (postgres://mezzo@db.example.com/mezzo) or "operator journal serve" (http://mezzo-journal:8080) is shared by all replicas.',
  },
  'journal-days': {
    type: integer(1, 3_650),
    default: 30,
    help: 'How long entries are kept. Usage does not expire.',
  },
  'journal-password-file': {
    type: PATH,
    fallback: 'the password in the URL, or $PGPASSWORD',
    help: 'File with the password for PostgreSQL.',
  },
  'journal-token-file': { type: PATH, help: 'File with the bearer token for the journal server.' },
  'journal-ca-file': {
    type: PATH,
    fallback: 'the public CAs',
    help: 'CA certificates that verify the journal server.',
  },
  'journal-tls-name': {
    type: NAME,
    fallback: 'the host of the URL',
    help: "Name in the journal server's certificate.",
  },

  // These flags have no default here, because the API applies `DEFAULT_LIMITS` itself.
  'max-streams': {
    type: STREAMS,
    fallback: `${DEFAULT_LIMITS.maxStreams}`,
    help: 'Maximum number of connected frameworks.',
  },
  'max-streams-per-principal': {
    type: STREAMS,
    fallback: `${DEFAULT_LIMITS.maxStreamsPerPrincipal}`,
    help: 'Maximum number of connected frameworks per principal.',
  },
  'stream-records': {
    type: integer(1_000, 1_000_000),
    fallback: `${DEFAULT_LIMITS.streamRecords}`,
    help: 'A reader is disconnected when this many records or offers are queued for it.',
  },
  'stream-buffer-kb': {
    type: integer(64, 65_536),
    fallback: `${DEFAULT_LIMITS.streamBufferBytes / KIB}`,
    help: 'Data that is buffered per connection before further records are queued.',
  },
  'calls-per-second': {
    type: integer(1, 1_000_000),
    fallback: `${DEFAULT_LIMITS.callsPerSecond}`,
    help: 'Rate limit per principal and per framework. A burst may be twice as large.',
  },
  'body-max-kb': {
    type: integer(16, 65_536),
    fallback: `${DEFAULT_LIMITS.bodyBytes / KIB}`,
    help: 'Maximum size of a request body.',
  },
} as const;

export const OPERATOR_COMMAND: Command<typeof FLAGS> = {
  name: 'operator',
  synopsis: ['[flags]', 'uninstall …', 'journal …'],
  description: "Runs Mezzo's operator. Each subcommand has its own --help.",
  flags: FLAGS,
};

type Values = FlagValues<typeof FLAGS>;

/**
 * The operator's settings. `GET /flags` serves them by field name, so the field names are part of
 * the public API.
 */
export type Flags = ReturnType<typeof settingsOf>;

export const parseFlags = parserOf(OPERATOR_COMMAND, (values): Result<Flags, string> => {
  const conflict = conflictIn(values);
  return conflict === undefined ? ok(settingsOf(values)) : refuse(conflict);
});

/** Explains the first combination of flags that is not allowed. */
function conflictIn(flags: Values): string | undefined {
  const { httpHost, httpPort, journal } = flags;
  if (httpPort === 0 && flags.serviceName === undefined)
    return '--http-port 0 needs --service-name: otherwise no port serves the API';
  if (httpPort !== 0 && httpPort === flags.metricsPort)
    return `--http-port and --metrics-port are both ${httpPort}; use different ports, or set --metrics-port to 0 to serve metrics on the HTTP port`;
  if (
    flags.webhookTlsDir !== undefined &&
    [httpPort, flags.metricsPort].includes(flags.webhookPort)
  )
    return `--webhook-port ${flags.webhookPort} is also the HTTP port or the metrics port; use another port`;
  if (flags.anonymousListen !== undefined && flags.anonymousPrincipal === undefined)
    return '--anonymous-listen needs --anonymous-principal: the principal for callers on that listener';
  if (flags.insecureLoopback && httpHost !== undefined && !isLoopback(httpHost))
    return `--http-host ${httpHost} with --insecure-loopback would accept unauthenticated callers from any address; use 127.0.0.1 or omit one of the two flags`;
  if (flags.journalPasswordFile !== undefined && journal?.kind !== 'postgres')
    return '--journal-password-file needs --journal with the URL of a PostgreSQL database';
  const serverFlag = flags.journalTokenFile ?? flags.journalCaFile ?? flags.journalTlsName;
  if (serverFlag !== undefined && journal?.kind !== 'http')
    return '--journal-token-file, --journal-ca-file and --journal-tls-name need --journal with the URL of "operator journal serve"';
  const fault = flags.logUrl === undefined ? undefined : logUrlFault(flags.logUrl);
  return fault && `--log-url (the chart value logUrl) ${fault}`;
}

function settingsOf({
  fetchMaxMb,
  journalPasswordFile: passwordFile,
  journalTokenFile: tokenFile,
  journalCaFile: caFile,
  journalTlsName: tlsName,
  maxStreams,
  maxStreamsPerPrincipal,
  streamRecords,
  streamBufferKb,
  callsPerSecond,
  bodyMaxKb,
  ...flags
}: Values) {
  let { journal } = flags;
  if (journal?.kind === 'postgres') journal = { ...journal, passwordFile };
  if (journal?.kind === 'http') journal = { ...journal, tokenFile, caFile, tlsName };
  const limits: Partial<ApiLimits> = {
    ...(maxStreams && { maxStreams }),
    ...(maxStreamsPerPrincipal && { maxStreamsPerPrincipal }),
    ...(streamRecords && { streamRecords }),
    ...(streamBufferKb && { streamBufferBytes: streamBufferKb * KIB }),
    ...(callsPerSecond && { callsPerSecond, burst: 2 * callsPerSecond }),
    ...(bodyMaxKb && { bodyBytes: bodyMaxKb * KIB }),
  };
  return {
    ...flags,
    httpHost: flags.httpHost ?? (flags.insecureLoopback ? '127.0.0.1' : '0.0.0.0'),
    protectMetrics: flags.protectMetrics || !flags.insecureLoopback,
    anonymousPrincipal: flags.anonymousPrincipal ?? (flags.insecureLoopback ? 'local' : undefined),
    fetchMaxBytes: fetchMaxMb * KIB * KIB,
    fetcherPullSecrets: flags.fetcherPullSecrets ?? [],
    updateWebhooks: flags.updateWebhooks ?? [],
    noticeWebhooks: flags.noticeWebhooks ?? [],
    topologyLevels: flags.topologyLevels ?? [],
    fairnessExclude: flags.fairnessExclude ?? [],
    deviceResources: flags.deviceResources ?? {},
    gangsOf: flags.gangsOf ?? [],
    priorityClasses: flags.priorityClasses ?? {},
    journal,
    limits,
  };
}

/**
 * Returns the flags as Mesos reports them: a map from name to text. The journal's password is
 * omitted. Other secrets are stored in files, and only the file paths are shown.
 */
export function shownFlags({ limits, journal, ...flags }: Flags): Record<string, string> {
  const shown = { ...flags, journal: journal && shownPlace(journal), ...limits };
  return Object.fromEntries(
    Object.entries(shown)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [
        name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
        typeof value === 'object' ? JSON.stringify(value) : String(value),
      ]),
  );
}
