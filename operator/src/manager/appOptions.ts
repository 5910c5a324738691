import { joinHostPort } from '../../../common/model/addresses.ts';
import type { AppOptions, Leadership, ProbeResult, StreamedTo } from '../api/context.ts';
import { MASTER_CAPABILITIES, type MasterFacts } from '../api/mesos/operatorApi/masterFacts.ts';
import type { OperatorApiOptions } from '../api/mesos/operatorApi/options.ts';
import type { Views } from '../views/types.ts';
import type { Operator } from './operator.ts';

/** The adapters and settings of one listener. */
export interface HttpOptions
  extends Pick<
      AppOptions,
      | 'clock'
      | 'log'
      | 'authenticator'
      | 'metricsAccess'
      | 'metricsToken'
      | 'httpsPort'
      | 'journal'
      | 'limits'
      | 'selfChecks'
      | 'logUrl'
    >,
    Pick<OperatorApiOptions, 'access' | 'impersonate' | 'flags' | 'logLevel'> {
  readonly version: string;
  /** Why a port that callers of the Service need is not open yet. */
  readonly closedPorts?: () => readonly string[];
  /** The address at which clients reach this process. */
  readonly advertised: { readonly ip: string; readonly port: number };
  readonly metrics: {
    readonly contentType: string;
    render(views: Views): Promise<string>;
    stream(reader: StreamedTo, change: number): void;
  };
  readonly agents: Pick<AppOptions['agents'], 'serviceAccount' | 'allowAnonymous'>;
}

/** Connects the HTTP API to an operator. Pass the result to `createApp` or `createProbeApp`. */
export function appOptions(operator: Operator, http: HttpOptions): AppOptions {
  const { clock, log, authenticator, metricsAccess, journal, limits, version } = http;
  const { access, impersonate, flags, logLevel, advertised, metrics, agents } = http;
  const { views, usage, feed, whatIf, kube, onLending, reportAnswerFor } = operator;
  return {
    clock,
    log,
    authenticator,
    metricsAccess,
    metricsToken: http.metricsToken,
    journal,
    unwrittenUsage: () => operator.unwrittenUsage(),
    limits,
    version,
    views,
    usage,
    feed,
    whatIf,
    whatIfManifest: operator.whatIfManifest,
    whatIfAdmit: operator.whatIfAdmit,
    selfChecks: http.selfChecks,
    logUrl: http.logUrl,
    advertisedAddress: joinHostPort(advertised.ip, advertised.port),
    httpsPort: http.httpsPort,
    leadership: () => leadershipOf(operator, http.httpsPort),
    probes: {
      live: () => probe(operator.liveness()),
      ready: () => probe(readinessOf(operator, http)),
    },
    metrics: async () => ({ contentType: metrics.contentType, body: await metrics.render(views) }),
    onStream: (reader, change) => metrics.stream(reader, change),
    operatorApi: {
      access,
      impersonate,
      flags,
      logLevel,
      kube,
      cluster: (scope) => operator.cluster(scope),
      facts: masterFacts(operator, http),
      onChange: (listener) => operator.onChange(listener),
      onWritten: (call) => operator.onWritten(call),
    },
    agents: {
      ...agents,
      onReport: ({ node, pods, nodeUsage, isFull }) => {
        usage.report(node, pods, nodeUsage.cpuMillis, isFull);
        if (isFull) operator.onFullNode(node);
      },
      onLending,
      reportAnswerFor,
    },
  };
}

function masterFacts(
  operator: Operator,
  { advertised: { ip, port }, clock }: HttpOptions,
): () => MasterFacts {
  const startMs = clock.nowMs();
  return () => {
    const term = operator.term();
    return {
      id: `mezzo-${term?.epoch ?? 0}`,
      pid: `master@${joinHostPort(ip, port)}`,
      hostname: ip,
      ip,
      port,
      startMs,
      electedMs: term?.sinceMs,
      buildUser: 'mezzo',
      capabilities: MASTER_CAPABILITIES,
    };
  };
}

/** The operator is asked last, because it takes its own answer for that of the probe. */
function readinessOf(operator: Operator, { closedPorts }: HttpOptions): readonly string[] {
  const closed = closedPorts?.() ?? [];
  return closed.length > 0 ? closed : operator.readiness();
}

function probe(faults: readonly string[]): ProbeResult {
  return faults.length === 0
    ? { ok: true, detail: { status: 'ok' } }
    : {
        ok: false,
        detail: Object.fromEntries(faults.map((fault, index) => [`fault${index + 1}`, fault])),
      };
}

function leadershipOf(operator: Operator, httpsPort: number | undefined): Leadership {
  if (operator.isLeader()) return { kind: 'self', hub: operator.hub() };
  const address = operator.leaderAddress();
  return address === undefined ? { kind: 'unknown' } : { kind: 'other', address, httpsPort };
}
