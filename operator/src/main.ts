import { readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type AccessReviewer, createAccessReview } from '../../common/access/accessReview.ts';
import { ListenError } from '../../common/http/server.ts';
import { createKubeApi } from '../../common/kube/createKubeApi.ts';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { type CancelTimer, type Clock, repeat } from '../../common/ports/clock.ts';
import type { Journal } from '../../common/ports/journal.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { Logger } from '../../common/ports/logger.ts';
import type { SelfChecks } from '../../common/schema/http/operatorHealth.ts';
import { runCommand } from '../../common/system/commandLine.ts';
import { disablePretenuring } from '../../common/system/disablePretenuring.ts';
import { createHttpWebhook } from '../../common/system/httpWebhook.ts';
import { createLogger } from '../../common/system/logger.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { stopRequested } from '../../common/system/stopRequested.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { createSystemIds } from '../../common/system/systemIds.ts';
import { createSystemRng } from '../../common/system/systemRng.ts';
import { createApp, createProbeApp } from './api/app.ts';
import { ALLOW_ALL } from './api/auth/allowAll.ts';
import { createAuthenticator } from './api/auth/authenticator.ts';
import { createBasicCheck } from './api/auth/basic.ts';
import { createTokenReview } from './api/auth/tokenReview.ts';
import type { Authenticator } from './api/auth/types.ts';
import { watchExpiry } from './api/certificateExpiry.ts';
import type {
  CredentialsOptions,
  ReleaseCredentials,
} from './api/credentials/releaseCredentials.ts';
import { createGateWebhook } from './api/gateWebhook.ts';
import { type ListenerOptions, Listeners } from './api/listeners.ts';
import { journalCommand } from './commands/journal/command.ts';
import { serveJournal } from './commands/journal/serve.ts';
import type { CommandTools } from './commands/tools.ts';
import { uninstallCommand } from './commands/uninstall/command.ts';
import { configOf } from './configOf.ts';
import { type Flags, OPERATOR_COMMAND, parseFlags, shownFlags } from './flags.ts';
import { GATE_PROBE_INTERVAL_MS, GateProbe } from './guests/gateProbe.ts';
import { FLUSH_TIMEOUT_MS, JournalBuffer } from './journal/journalBuffer.ts';
import { startJournalRetention } from './journal/journalRetention.ts';
import { tlsWarningOf } from './journal/store/postgresTls.ts';
import { createThreadJournal } from './journal/store/threadJournal.ts';
import { appOptions } from './manager/appOptions.ts';
import { createOperator, type Operator } from './manager/operator.ts';
import { HANDED_OVER } from './manager/wireElection.ts';
import { canGrow } from './scheduler/placeholders/rules/placeholderPod.ts';
import { createMetrics, type PromMetrics } from './views/metrics.ts';

/** The chart names `ca.crt` in this folder as the CA of the journal's store. */
const OWN_TLS_DIR = '/tmp/mezzo-tls';

/**
 * The only place that constructs adapters. Exit codes: 0 stopped on request, 1 error, 2 invalid
 * flags, 3 leadership lost.
 */
async function main(argv: readonly string[]): Promise<number> {
  const subcommand = argv.includes('--version') ? undefined : argv[0];
  if (subcommand === 'uninstall')
    return await inCluster((tools) => uninstallCommand(argv.slice(1), tools, process.env));
  if (subcommand === 'journal') return await runJournal(argv.slice(1));
  return await runCommand(OPERATOR_COMMAND, argv, {
    parse: parseFlags,
    run: (flags) => run(flags, createLogger(flags.logLevel)),
  });
}

/**
 * Builds the adapters for a command that runs in its own Pod, separately from the operators, and
 * runs the command.
 */
async function inCluster(command: (tools: CommandTools) => Promise<number>): Promise<number> {
  const clock = createSystemClock();
  const log = createLogger(process.env['LOG_LEVEL'] ?? 'info');
  const api = createKubeApi({ source: { kind: 'default' }, clock, log });
  const code = await command({ api, clock, log });
  await api.close();
  return code;
}

async function runJournal(argv: readonly string[]): Promise<number> {
  const open = createThreadJournal;
  if (argv[0] === 'serve')
    return await inCluster((tools) =>
      serveJournal(argv.slice(1), { ...tools, open, stopped: stopRequested() }),
    );
  return await journalCommand(argv, { open, write: (text) => void process.stderr.write(text) });
}

async function run(flags: Flags, log: Logger): Promise<number> {
  disablePretenuring();
  const clock = createSystemClock();
  const ids = createSystemIds();
  const metrics = createMetrics();
  const kube = createKubeApi({
    source:
      flags.kubeconfig === undefined
        ? { kind: 'default' }
        : { kind: 'file', path: flags.kubeconfig },
    clock,
    log,
    metrics: {
      callFinished: ({ verb, plural, code, durationMs }) =>
        metrics.kubeRequest(verb, plural, code, durationMs),
    },
  });
  const authorizer = flags.insecureLoopback ? ALLOW_ALL : createAccessReview({ kube, clock, log });
  const config = configOf(flags, `${hostname()}_${ids.uuid()}`);
  const kept = startJournal(flags, { clock, log, metrics, scheduler: config.identity });
  const operator = createOperator({
    kube,
    clock,
    rng: createSystemRng(),
    ids,
    log,
    metrics,
    authorizer,
    webhook: createHttpWebhook(),
    podLogs: kube.podLogs,
    ...(kept === undefined ? {} : { journal: kept.buffer, history: kept.journal }),
    config,
  });
  const { journal } = kept ?? {};
  const checked = {
    certificates: {},
    hasPlaceholders: canGrow(config.placeholders),
    hasManagedPlaceholders: config.placeholders !== undefined,
  };
  const parts = { operator, metrics, kube, clock, log, selfChecks: checked };
  const own = await ownCredentialsOf(flags, { kube, clock, ids, log });
  // Scheduling waits for no credential, and each server only for its own.
  const renewing = own?.start();
  const listeners = new Listeners({ clock, log });
  const servers = await listeners.start(
    listenersOf(flags, { ...parts, access: authorizer, journal, own, listeners }),
  );
  const stopped = stopRequested();
  const selfChecks = await startSelfChecks(flags, parts);
  log.info('operator started', {
    server: kube.server,
    httpPort: servers[0]?.port,
    namespace: flags.namespace,
  });
  operator.start().catch((error: unknown) => log.error('start failed', { error }));
  const lost = await Promise.race([stopped, operator.exited, listeners.failed]);
  const code = lost === 0 || lost === HANDED_OVER ? 0 : 3;
  if (code === 0) log.info('stopping on request', lost === 0 ? {} : { reason: lost });
  else log.error('this process must end', { reason: lost });
  for (const stop of selfChecks) stop();
  void renewing?.then((stop) => stop());
  await operator.stop();
  // After a lost lease the Pod is not ending, and a long wait would delay the restart.
  const flushed = kept?.stop(lost === 0 ? undefined : FLUSH_TIMEOUT_MS);
  await Promise.all([flushed, listeners.close(1_000)]);
  await kube.close();
  return code;
}

interface RunningJournal {
  readonly journal: Journal;
  readonly buffer: JournalBuffer;
  /** Flushes buffered entries. By default it keeps trying for as long as a Pod has to stop. */
  readonly stop: JournalBuffer['stop'];
}

function startJournal(
  flags: Flags,
  of: {
    readonly clock: Clock;
    readonly log: Logger;
    readonly metrics: PromMetrics;
    readonly scheduler: string;
  },
): RunningJournal | undefined {
  if (flags.journal === undefined) return undefined;
  const warning = tlsWarningOf(flags.journal, process.env);
  if (warning !== undefined) of.log.warn(warning);
  const journal = createThreadJournal(flags.journal);
  const buffer = new JournalBuffer({
    ...of,
    journal,
    onLost: (count) => of.metrics.journalLost(count),
  });
  of.metrics.followJournal(() => buffer.behindMs());
  const stopRetention = startJournalRetention({
    ...of,
    journal,
    keepMs: flags.journalDays * 86_400_000,
  });
  return {
    journal,
    buffer,
    stop: async (withinMs) => {
      stopRetention();
      await buffer.stop(withinMs);
    },
  };
}

interface ServerDependencies {
  readonly operator: Operator;
  readonly metrics: PromMetrics;
  readonly kube: KubeApi;
  readonly access: AccessReviewer;
  readonly clock: Clock;
  readonly log: Logger;
  readonly journal: Journal | undefined;
  readonly selfChecks: SelfChecks;
  readonly own: ReleaseCredentials | undefined;
  readonly listeners: Listeners;
}

/** Returns a function that builds the options of one listener's application. */
function optionsOf(flags: Flags, parts: ServerDependencies) {
  const { operator, metrics, kube, access, clock, log, journal, selfChecks, own } = parts;
  return (anonymousPrincipal: string | undefined) =>
    appOptions(operator, {
      clock,
      log,
      metrics,
      access,
      journal,
      selfChecks,
      logUrl: flags.logUrl,
      authenticator: authenticatorOf(flags, { kube, clock, log }, anonymousPrincipal),
      metricsAccess: flags.protectMetrics ? access : undefined,
      metricsToken: own && (() => own.metricsToken),
      // Not the ports with the operator's own certificate: a replica that is not ready gates no Pods.
      closedPorts: () => parts.listeners.faultsOf('--http-port', '--webhook-port'),
      version: programVersion(),
      advertised: { ip: flags.advertiseIp, port: flags.httpPort || flags.httpsPort },
      httpsPort: own && flags.httpsPort,
      limits: flags.limits,
      impersonate: flags.impersonate && !flags.insecureLoopback,
      flags: shownFlags(flags),
      logLevel: flags.logLevel,
      agents: {
        serviceAccount:
          flags.agentServiceAccount ?? `system:serviceaccount:${flags.namespace}:mezzo-agent`,
        allowAnonymous: flags.insecureLoopback,
      },
    });
}

/** The node agents and actuators of 5,000 nodes alone keep 10,000 connections open. */
const API_LIMITS = { maxConnections: 20_000, acceptors: 32 };

function listenersOf(flags: Flags, parts: ServerDependencies): ListenerOptions {
  const optionsFor = optionsOf(flags, parts);
  const { httpHost: host, httpPort, tlsDir, anonymousListen, anonymousPrincipal } = flags;
  // Both ports of the API share one application, and so its limits.
  const app = createApp(optionsFor(anonymousListen === undefined ? anonymousPrincipal : undefined));
  const api = { app, host, ...API_LIMITS };
  const probes = { app: createProbeApp(optionsFor(undefined)), host };
  const given: ListenerOptions = {};
  if (httpPort !== 0) given['--http-port'] = { ...api, port: httpPort, tlsDir };
  if (anonymousListen !== undefined) {
    // A firewall may guard this port for one address family only.
    const address = { ...anonymousListen, isHostLiteral: true };
    given['--anonymous-listen'] = { app: createApp(optionsFor(anonymousPrincipal)), ...address };
  }
  if (flags.webhookTlsDir !== undefined) {
    const address = { host, port: flags.webhookPort, tlsDir: flags.webhookTlsDir };
    // The API server keeps its connections to a Pod that has left the Service. If one ends during a
    // call, the new Pod gets no gate.
    const cluster = { kube: parts.kube, namespace: flags.namespace };
    const webhook = { app: createGateWebhook(parts.log, cluster), drainMs: 2_000 };
    given['--webhook-port'] = { ...webhook, ...address };
  }
  if (flags.metricsPort !== 0) given['--metrics-port'] = { ...probes, port: flags.metricsPort };
  const withOwnTls = parts.own && {
    '--https-port': { ...api, port: flags.httpsPort, tlsDir: OWN_TLS_DIR },
    '--https-metrics-port': { ...probes, port: flags.httpsMetricsPort, tlsDir: OWN_TLS_DIR },
  };
  return { ...given, ...withOwnTls };
}

async function ownCredentialsOf(
  { serviceName: service, serviceHosts = [], advertiseIp, namespace, webhookSecret }: Flags,
  tools: Pick<CredentialsOptions, 'kube' | 'clock' | 'ids' | 'log'>,
): Promise<ReleaseCredentials | undefined> {
  if (service === undefined) return undefined;
  // The journal's store and the other commands need not load the library for certificates.
  const loaded = await import('./api/credentials/releaseCredentials.ts');
  const place = { service, namespace, hosts: [...serviceHosts, advertiseIp], dir: OWN_TLS_DIR };
  return new loaded.ReleaseCredentials({ ...tools, ...place, webhookSecret });
}

/** Watches the expiry of the certificates and, on the leader, tests the gate. */
async function startSelfChecks(
  flags: Flags,
  {
    operator,
    metrics,
    kube,
    clock,
    log,
    selfChecks,
  }: Omit<ServerDependencies, 'access' | 'journal' | 'own' | 'listeners'>,
): Promise<readonly CancelTimer[]> {
  const stops: CancelTimer[] = [];
  const own = flags.serviceName === undefined ? undefined : OWN_TLS_DIR;
  const dirs = { api: flags.tlsDir, own, webhook: flags.webhookTlsDir };
  for (const [server, dir] of Object.entries(dirs)) {
    const onExpiry = (expiryMs: number) => {
      selfChecks.certificates[server] = expiryMs;
      metrics.certificateExpiry(server, expiryMs);
    };
    if (dir !== undefined) stops.push(await watchExpiry({ dir, clock, log, onExpiry }));
  }
  if (!flags.probeGate) return stops;
  const probe = new GateProbe({
    kube,
    log,
    onResult: (result) => {
      selfChecks.gate = result;
      metrics.gateProbe(result);
    },
    namespace: flags.namespace,
    image: flags.defaultTaskImage,
  });
  const tick = () => void (operator.isLeader() && probe.run());
  return [...stops, repeat(clock, GATE_PROBE_INTERVAL_MS, tick)];
}

const authenticatorOf = (
  { audience, basicSecretsDir }: Flags,
  tools: Pick<ServerDependencies, 'kube' | 'clock' | 'log'>,
  anonymousPrincipal: string | undefined,
): Authenticator =>
  createAuthenticator({
    bearer: createTokenReview({ ...tools, audience }),
    basic:
      basicSecretsDir === undefined
        ? undefined
        : createBasicCheck(() => readSecrets(basicSecretsDir)),
    anonymousPrincipal,
  });

/**
 * Reads one file per principal. Called at each check, so a changed Secret takes effect immediately.
 * Skips hidden files, which the volume mount creates.
 */
function readSecrets(directory: string): ReadonlyMap<string, string> {
  const names = readdirSync(directory).filter((name) => !name.startsWith('.'));
  return new Map(names.map((name) => [name, readFileSync(join(directory, name), 'utf8').trim()]));
}

process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
  const stack = error instanceof Error && !(error instanceof ListenError) ? error.stack : undefined;
  process.stderr.write(`operator: ${stack ?? errorMessage(error)}\n`);
  return 1;
});
// Exit explicitly, so that open client connections do not keep the process alive.
process.exit();
