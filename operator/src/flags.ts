import type { PriorityClasses } from '../../common/model/job.ts';
import type { Result } from '../../common/model/result.ts';
import {
  type Environment,
  type GivenFlags,
  isLoopback,
  logLevelOf,
  mustBe,
  readFlags,
  WrongFlag,
} from '../../common/system/givenFlags.ts';
import type { ApiLimits } from './api/context.ts';
import type { JournalPlace } from './journal/store/journalPlace.ts';
import { journalOf } from './journalFlag.ts';
import { LIMIT_USAGE, limitsOf } from './limitFlags.ts';
import { priorityClassesOf } from './priorityClassFlag.ts';

/** The flags of the operator, with their defaults. */
export interface Flags {
  readonly kubeconfig: string | undefined;
  readonly httpHost: string;
  readonly httpPort: number;
  readonly metricsPort: number;
  readonly protectMetrics: boolean;
  readonly namespace: string;
  readonly insecureLoopback: boolean;
  readonly anonymousPrincipal: string | undefined;
  /** A separate listener without TLS, the only one that accepts callers without credentials. */
  readonly anonymousListen: { readonly host: string; readonly port: number } | undefined;
  readonly tlsDir: string | undefined;
  readonly advertiseIp: string;
  readonly defaultTaskImage: string;
  readonly volumeRoot: string;
  readonly volumeImage: string | undefined;
  readonly fetcherImage: string | undefined;
  readonly fetcherPullSecrets: readonly string[];
  readonly fetchMaxBytes: number;
  readonly fetchHosts: readonly string[] | undefined;
  readonly agentMesosPort: number;
  readonly agentPorts: { readonly begin: number; readonly end: number };
  readonly frameworkNamespace: string;
  readonly impersonate: boolean;
  readonly labelNodes: boolean;
  readonly withoutAgents: boolean;
  readonly agentServiceAccount: string | undefined;
  readonly basicSecretsDir: string | undefined;
  readonly audience: string;
  readonly offerTimeoutSeconds: number;
  readonly retentionSeconds: number;
  readonly lostAfterSeconds: number;
  readonly leaseSeconds: number;
  readonly quarantineSeconds: number;
  readonly sizingWindowSeconds: number;
  /** URLs of the webhooks that are allowed to gate job updates. */
  readonly updateWebhooks: readonly string[];
  readonly priorityClasses: PriorityClasses;
  /** Location of the journal; undefined disables it. May contain a password, see `shownFlags`. */
  readonly journal: JournalPlace | undefined;
  readonly journalDays: number;
  readonly logLevel: string;
  /** Only the limits that were set by flags; the rest use their defaults. */
  readonly limits: Partial<ApiLimits>;
}

export const USAGE = `usage: operator [flags]           run the operator
       operator uninstall …      release all objects that wait for the operator
       operator journal …        copy a journal, back it up, or serve it

  --kubeconfig PATH             cluster to run against (default: the Pod's own, then ~/.kube/config)
  --http-port N                 scheduler API, views, agent reports (default 8080)
  --http-host ADDRESS           address to listen on (default: all, with --insecure-loopback 127.0.0.1)
  --metrics-port N              /metrics, /livez, /readyz (default 8081; 0: on the http port only)
  --protect-metrics             /metrics (which names jobs of all namespaces) requires credentials and
                                permission to get that path (default: open, on both ports)
  --namespace NAME              namespace of the lease (default mezzo-system)
  --leader-elect                accepted for compatibility; leader election is always on
  --advertise-ip IP             address at which frameworks and standbys reach this process (default $POD_IP or 127.0.0.1)
  --default-task-image IMAGE    image for framework tasks that specify none
  --volume-root PATH            folder on every node that holds persistent volumes (default /var/lib/mezzo/volumes)
  --volume-image IMAGE          image that manages volume folders; needs sh, mkdir, chmod, rm (default: the task image)
  --fetcher-image IMAGE         Mezzo's own image: fetches the URIs of framework tasks (default: URIs are refused)
  --fetcher-pull-secrets NAMES  pull Secrets for the fetcher image, in frameworks' namespaces (default: the service account's)
  --fetch-max-mb N              total download limit for one task's URIs (default 1024)
  --fetch-hosts HOST,HOST       hosts URIs may be fetched from (default: any)
  --agent-ports BEGIN-END       ports of every node that are offered to frameworks (default 20000-29999)
  --agent-mesos-port N          agent port reported in offers and views (default 5051)
  --framework-namespace NAME    where frameworks without a namespace of their own run (default: default)
  --impersonate                 create framework Pods as the framework's principal
  --agent-service-account NAME  system:serviceaccount:NS:NAME of the node agents
  --basic-secrets-dir PATH      enable HTTP Basic; one file per principal, containing its secret
  --audience NAME               audience of bearer tokens (default mezzo)
  --offer-timeout-seconds N     time after which an unanswered offer ends (default 60)
  --retention-seconds N         how long the Pod of an ended task is kept (default 120)
  --lost-after-seconds N        time after which tasks of a node that is not ready are replaced (default 300)
  --label-nodes                 write the hardware of nodes as labels, named as node-feature-discovery does
  --without-agents              run without node agents; missing reports are not an error
  --lease-seconds N             time without a renewal after which another process may lead
                                (default $MEZZO_LEASE_SECONDS or 15)
  --quarantine-seconds N        time without Pod deletions after the API server was restored from a backup (default 300)
  --sizing-window-seconds N     how long a job's usage is measured before it is reported as oversized
                                (default 604800, a week)
  --update-webhooks URL,URL     URLs that update steps may call, including their subpaths (default: none)
  --priority-classes TIER=NAME  PriorityClass of the Pods of each tier, separated by commas
                                (default $MEZZO_PRIORITY_CLASSES, or none)
  --journal FILE|URL            store the history of tasks and jobs in this SQLite file, which covers this
                                replica only, or for all replicas in a PostgreSQL database
                                such as postgres://mezzo@db.example.com/mezzo, or in an "operator journal serve"
                                server such as http://mezzo-journal:8080 (default $MEZZO_JOURNAL, or no journal)
  --journal-password-file PATH  file with the password for that database (default: the URL's, or $PGPASSWORD)
  --journal-token-file PATH     file with the bearer token for "operator journal serve"
  --journal-ca-file PATH        CA certificates to verify the journal server (default: public CAs)
  --journal-tls-name NAME       name in the journal server's certificate (default: the URL's host)
  --journal-days N              days to keep journal entries (default 30)
  --insecure-loopback           listen on 127.0.0.1 and accept callers without credentials; for local clusters only
  --anonymous-principal NAME    principal of callers without credentials (with --insecure-loopback: local)
  --anonymous-listen HOST:PORT  separate listener, without TLS, for callers without credentials: they act as
                                --anonymous-principal there, and the other listener refuses them
  --tls-dir PATH                serve TLS on the http port; tls.crt and tls.key there are reloaded when they change
  --log-level LEVEL             trace, debug, info, warn, error (default $LOG_LEVEL or info)

HTTP API limits:
${LIMIT_USAGE}
`;

/**
 * Parses the command line. An error names the invalid flag and the allowed values; for `--help` it
 * is the usage text.
 */
export const parseFlags = (
  argv: readonly string[],
  environment: Environment,
): Result<Flags, string> => readFlags(USAGE, argv, (given) => flagsOf(given, environment));

const LAST_PORT = 65_535;
const DAY = 86_400;

function flagsOf(given: GivenFlags, environment: Environment): Flags {
  const insecure = given.has('insecure-loopback');
  return {
    ...portsOf(given),
    ...anonymousOf(given, insecure),
    kubeconfig: given.text('kubeconfig'),
    httpHost: hostOf(given, insecure),
    namespace: given.text('namespace') ?? environment['POD_NAMESPACE'] ?? 'mezzo-system',
    protectMetrics: given.has('protect-metrics'),
    insecureLoopback: insecure,
    tlsDir: given.text('tls-dir'),
    advertiseIp: given.text('advertise-ip') ?? environment['POD_IP'] ?? '127.0.0.1',
    defaultTaskImage: given.text('default-task-image') ?? 'docker.io/library/busybox:1.36',
    volumeRoot: volumeRootOf(given),
    volumeImage: given.text('volume-image'),
    fetcherImage: given.text('fetcher-image'),
    fetcherPullSecrets: listOf(given.text('fetcher-pull-secrets')) ?? [],
    fetchMaxBytes: (given.number('fetch-max-mb', 1, 1_048_576) ?? 1_024) * 1_048_576,
    fetchHosts: listOf(given.text('fetch-hosts')),
    agentPorts: portRangeOf(given.text('agent-ports') ?? '20000-29999'),
    agentMesosPort: given.number('agent-mesos-port', 1, LAST_PORT) ?? 5_051,
    frameworkNamespace: given.text('framework-namespace') ?? 'default',
    impersonate: given.has('impersonate'),
    labelNodes: given.has('label-nodes'),
    withoutAgents: given.has('without-agents'),
    agentServiceAccount:
      given.text('agent-service-account') ?? environment['MEZZO_AGENT_SERVICE_ACCOUNT'],
    basicSecretsDir: given.text('basic-secrets-dir'),
    audience: given.text('audience') ?? 'mezzo',
    // The minimum is 1 s, because offers that expired immediately would be reissued in a tight
    // loop.
    offerTimeoutSeconds: given.number('offer-timeout-seconds', 1, DAY) ?? 60,
    retentionSeconds: given.number('retention-seconds', 0, DAY) ?? 120,
    lostAfterSeconds: given.number('lost-after-seconds', 10, DAY) ?? 300,
    leaseSeconds:
      given.number('lease-seconds', 10, 3_600, environment['MEZZO_LEASE_SECONDS']) ?? 15,
    quarantineSeconds: given.number('quarantine-seconds', 0, DAY) ?? 300,
    sizingWindowSeconds: given.number('sizing-window-seconds', 7, 365 * DAY) ?? 7 * DAY,
    updateWebhooks: listOf(given.text('update-webhooks')) ?? [],
    priorityClasses: priorityClassesOf(
      given.text('priority-classes') ?? environment['MEZZO_PRIORITY_CLASSES'],
    ),
    journal: journalOf(given, environment),
    journalDays: given.number('journal-days', 1, 3_650) ?? 30,
    logLevel: logLevelOf(given, environment),
    limits: limitsOf(given),
  };
}

function portsOf(given: GivenFlags): Pick<Flags, 'httpPort' | 'metricsPort'> {
  const httpPort = given.number('http-port', 1, LAST_PORT) ?? 8080;
  const metricsPort = given.number('metrics-port', 0, LAST_PORT) ?? 8081;
  if (httpPort !== metricsPort) return { httpPort, metricsPort };
  throw new WrongFlag(
    `--http-port and --metrics-port are both ${httpPort}; choose another, or 0 for --metrics-port to serve both on one`,
  );
}

function hostOf(given: GivenFlags, insecure: boolean): string {
  const host = given.text('http-host') ?? (insecure ? '127.0.0.1' : '0.0.0.0');
  if (!insecure || isLoopback(host)) return host;
  throw new WrongFlag(
    `--http-host ${host} with --insecure-loopback would accept unauthenticated callers from any address; use 127.0.0.1 or omit one of the two flags`,
  );
}

function anonymousOf(
  given: GivenFlags,
  insecure: boolean,
): Pick<Flags, 'anonymousPrincipal' | 'anonymousListen'> {
  const principal = given.text('anonymous-principal');
  const listen = given.text('anonymous-listen');
  if (listen !== undefined && principal === undefined)
    throw new WrongFlag(
      '--anonymous-listen needs --anonymous-principal: the principal for callers on that listener',
    );
  return {
    anonymousPrincipal: principal ?? (insecure ? 'local' : undefined),
    anonymousListen: listen === undefined ? undefined : addressOf(listen),
  };
}

/** Splits a comma-separated list. */
const listOf = (text: string | undefined): readonly string[] | undefined =>
  text?.split(',').filter((part) => part !== '');

function volumeRootOf(given: GivenFlags): string {
  const root = given.text('volume-root') ?? '/var/lib/mezzo/volumes';
  if (/^(\/[A-Za-z0-9_-][A-Za-z0-9._-]*){2,}$/.test(root)) return root;
  const path = 'an absolute path of two folders or more, such as /var/lib/mezzo/volumes';
  throw mustBe('volume-root', path, root);
}

function portRangeOf(text: string): Flags['agentPorts'] {
  const match = /^([0-9]{1,5})-([0-9]{1,5})$/.exec(text);
  const [begin, end] = [Number(match?.[1]), Number(match?.[2])];
  if (begin >= 1 && begin <= end && end <= 65_535) return { begin, end };
  throw mustBe('agent-ports', 'a range such as 20000-29999', text);
}

/** Removes the brackets of an IPv6 address such as `[::1]:5050`. */
function addressOf(text: string): NonNullable<Flags['anonymousListen']> {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):([0-9]{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host !== undefined && port >= 1 && port <= 65_535) return { host, port };
  throw mustBe('anonymous-listen', 'HOST:PORT such as 127.0.0.1:5050', text);
}
