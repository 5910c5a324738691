import { describe, expect, test } from '@jest/globals';
import { parseFlags as parseActuatorFlags } from '../../../agent-daemonset/src/actuator/flags.ts';
import { parseConfig } from '../../../agent-daemonset/src/config.ts';
import type { Result } from '../../../common/model/result.ts';
import { parseFlags as parseConsoleFlags } from '../../../console/server/flags.ts';
import { parseServeFlags } from '../../../operator/src/commands/journal/serve.ts';
import { parseUngateFlags } from '../../../operator/src/commands/ungate/command.ts';
import { parseUninstallFlags } from '../../../operator/src/commands/uninstall/command.ts';
import { parseFlags } from '../../../operator/src/flags.ts';

// Every flag and variable of the releases, with a value that is not the default, and what it sets. The operator serves these
// fields by name at /flags, so a field that is renamed there is lost to a reader too.

type Settings = { readonly [field: string]: unknown };
type Environment = { readonly [name: string]: string };

function meaningOf(parsed: Result<object, string>): Settings {
  if (!parsed.ok) throw new Error(`refused now: ${parsed.refusal.split('\n')[0]}`);
  return parsed.value as Settings;
}

/** The variable that stands for a flag of the agent or the actuator. */
const variableOf = (flag: string): string =>
  flag === 'node' ? 'MEZZO_NODE_NAME' : `MEZZO_${flag.replaceAll('-', '_').toUpperCase()}`;

describe('operator', () => {
  const SERVED = ['--journal', 'https://journal.test:8080'];
  const GANG_KINDS = ['JobSet', 'LeaderWorkerSet', 'RayCluster', 'PyTorchJob', 'MPIJob'];

  test('without flags', () => {
    expect(meaningOf(parseFlags([], {}))).toMatchObject({
      httpHost: '0.0.0.0',
      httpPort: 8080,
      metricsPort: 8081,
      namespace: 'mezzo-system',
      insecureLoopback: false,
      advertiseIp: '127.0.0.1',
      defaultTaskImage: 'docker.io/library/busybox:1.36',
      volumeRoot: '/var/lib/mezzo/volumes',
      fetchMaxBytes: 2 ** 30,
      agentMesosPort: 5051,
      agentPorts: { begin: 20_000, end: 29_999 },
      frameworkNamespace: 'default',
      impersonate: false,
      audience: 'mezzo',
      offerTimeoutSeconds: 60,
      retentionSeconds: 120,
      lostAfterSeconds: 300,
      logLevel: 'info',
      limits: {},
      labelNodes: false,
      withoutAgents: false,
      leaseSeconds: 15,
      quarantineSeconds: 300,
      sizingWindowSeconds: 604_800,
      updateWebhooks: [],
      journal: undefined,
      journalDays: 30,
      protectMetrics: false,
      webhookTlsDir: undefined,
      webhookPort: 10_250,
      clusterPicksUser: false,
      runnerVolume: 'copy',
      deviceResources: {},
      fairnessExclude: [],
      reclaim: 'Never',
      reclaimAfterSeconds: 30,
      reclaimMinRunSeconds: 300,
      noticeWebhooks: [],
      clusterDomain: 'cluster.local',
      stageOwnerRole: 'edit',
      stageLabels: 'pod-security.kubernetes.io/enforce=baseline',
      placeholderClass: undefined,
      maxPlaceholders: 1_000,
      probeGate: false,
      gangsOf: [],
      topologyLevels: [],
      move: false,
    });
  });

  test.each<[string, readonly string[], Settings]>([
    ['--kubeconfig', ['/k'], { kubeconfig: '/k' }],
    ['--http-host', ['10.0.0.1'], { httpHost: '10.0.0.1' }],
    ['--http-port', ['1'], { httpPort: 1 }],
    ['--metrics-port', ['0'], { metricsPort: 0 }],
    ['--namespace', ['ns'], { namespace: 'ns' }],
    ['--leader-elect', [], {}],
    ['--insecure-loopback', [], { httpHost: '127.0.0.1', anonymousPrincipal: 'local' }],
    ['--anonymous-principal', ['old'], { anonymousPrincipal: 'old' }],
    [
      '--anonymous-listen',
      ['127.0.0.1:5050', '--anonymous-principal', 'old'],
      { anonymousListen: { host: '127.0.0.1', port: 5050 } },
    ],
    ['--tls-dir', ['/tls'], { tlsDir: '/tls' }],
    ['--advertise-ip', ['10.0.0.2'], { advertiseIp: '10.0.0.2' }],
    ['--default-task-image', ['i:1'], { defaultTaskImage: 'i:1' }],
    ['--volume-root', ['/data/volumes'], { volumeRoot: '/data/volumes' }],
    ['--volume-image', ['i:1'], { volumeImage: 'i:1' }],
    ['--fetcher-image', ['i:1'], { fetcherImage: 'i:1' }],
    ['--fetch-max-mb', ['2'], { fetchMaxBytes: 2 ** 21 }],
    ['--fetch-hosts', ['a,b'], { fetchHosts: ['a', 'b'] }],
    ['--agent-ports', ['1-2'], { agentPorts: { begin: 1, end: 2 } }],
    ['--agent-mesos-port', ['1'], { agentMesosPort: 1 }],
    ['--framework-namespace', ['ns'], { frameworkNamespace: 'ns' }],
    ['--impersonate', [], { impersonate: true }],
    ['--agent-service-account', ['sa'], { agentServiceAccount: 'sa' }],
    ['--basic-secrets-dir', ['/b'], { basicSecretsDir: '/b' }],
    ['--audience', ['a'], { audience: 'a' }],
    ['--offer-timeout-seconds', ['1'], { offerTimeoutSeconds: 1 }],
    ['--retention-seconds', ['0'], { retentionSeconds: 0 }],
    ['--lost-after-seconds', ['10'], { lostAfterSeconds: 10 }],
    ['--log-level', ['trace'], { logLevel: 'trace' }],
    ['--max-streams', ['9000'], { limits: { maxStreams: 9000 } }],
    ['--max-streams-per-principal', ['1'], { limits: { maxStreamsPerPrincipal: 1 } }],
    ['--stream-records', ['1000'], { limits: { streamRecords: 1000 } }],
    ['--stream-buffer-kb', ['64'], { limits: { streamBufferBytes: 65_536 } }],
    ['--calls-per-second', ['1'], { limits: { callsPerSecond: 1, burst: 2 } }],
    ['--body-max-kb', ['16'], { limits: { bodyBytes: 16_384 } }],
    ['--fetcher-pull-secrets', ['a,b'], { fetcherPullSecrets: ['a', 'b'] }],
    ['--label-nodes', [], { labelNodes: true }],
    ['--without-agents', [], { withoutAgents: true }],
    ['--lease-seconds', ['10'], { leaseSeconds: 10 }],
    ['--quarantine-seconds', ['0'], { quarantineSeconds: 0 }],
    ['--sizing-window-seconds', ['7'], { sizingWindowSeconds: 7 }],
    [
      '--update-webhooks',
      ['http://a.test/,http://b.test/'],
      { updateWebhooks: ['http://a.test/', 'http://b.test/'] },
    ],
    [
      '--priority-classes',
      ['production=a,preemptible=b,revocable=c'],
      { priorityClasses: { production: 'a', preemptible: 'b', revocable: 'c' } },
    ],
    ['--journal', ['/j.db'], { journal: { kind: 'file', path: '/j.db' } }],
    [
      '--journal-password-file',
      ['/p', '--journal', 'postgres://mezzo@db.test/mezzo'],
      { journal: { kind: 'postgres', passwordFile: '/p' } },
    ],
    ['--journal-token-file', ['/t', ...SERVED], { journal: { kind: 'http', tokenFile: '/t' } }],
    ['--journal-ca-file', ['/ca', ...SERVED], { journal: { caFile: '/ca' } }],
    ['--journal-tls-name', ['name', ...SERVED], { journal: { tlsName: 'name' } }],
    ['--journal-days', ['1'], { journalDays: 1 }],
    ['--protect-metrics', [], { protectMetrics: true }],
    ['--webhook-tls-dir', ['/tls'], { webhookTlsDir: '/tls' }],
    ['--webhook-port', ['1'], { webhookPort: 1 }],
    ['--cluster-picks-user', [], { clusterPicksUser: true }],
    ['--runner-volume', ['image'], { runnerVolume: 'image' }],
    ['--device-resources', ['a.test=gpus'], { deviceResources: { 'a.test': 'gpus' } }],
    ['--fairness-exclude', ['gpus,a.test/b'], { fairnessExclude: ['gpus', 'a.test/b'] }],
    ['--reclaim', ['Guarantee'], { reclaim: 'Guarantee' }],
    ['--reclaim', ['FairShare'], { reclaim: 'FairShare' }],
    ['--reclaim-after-seconds', ['0'], { reclaimAfterSeconds: 0 }],
    ['--reclaim-min-run-seconds', ['0'], { reclaimMinRunSeconds: 0 }],
    ['--notice-webhooks', ['http://a.test/'], { noticeWebhooks: ['http://a.test/'] }],
    ['--cluster-domain', ['a.test'], { clusterDomain: 'a.test' }],
    ['--stage-owner-role', ['admin'], { stageOwnerRole: 'admin' }],
    ['--stage-labels', ['a=b,c='], { stageLabels: 'a=b,c=' }],
    ['--placeholder-class', ['c'], { placeholderClass: 'c' }],
    ['--max-placeholders', ['10000'], { maxPlaceholders: 10_000 }],
    ['--probe-gate', ['true'], { probeGate: true }],
    ['--gangs-of', [GANG_KINDS.join()], { gangsOf: GANG_KINDS }],
    ['--topology-levels', ['a.test/block,rack'], { topologyLevels: ['a.test/block', 'rack'] }],
    ['--move', [], { move: true }],
    ['--half-life-seconds', ['60'], { halfLifeSeconds: 60 }],
    ['--half-life-seconds', ['7776000'], { halfLifeSeconds: 7_776_000 }],
    ['--kept-pods', ['0'], { keptPods: 0 }],
    ['--kept-pods', ['10000'], { keptPods: 10_000 }],
    ['--log-url', ['https://l.test/{pod}'], { logUrl: 'https://l.test/{pod}' }],
  ])('%s %j', (flag, values, meaning) => {
    expect(meaningOf(parseFlags([flag, ...values], {}))).toMatchObject(meaning);
  });

  test.each<[string, string, Settings]>([
    ['POD_NAMESPACE', 'ns', { namespace: 'ns' }],
    ['POD_IP', '10.0.0.1', { advertiseIp: '10.0.0.1' }],
    ['LOG_LEVEL', 'debug', { logLevel: 'debug' }],
    ['MEZZO_AGENT_SERVICE_ACCOUNT', 'sa', { agentServiceAccount: 'sa' }],
    ['MEZZO_LEASE_SECONDS', '3600', { leaseSeconds: 3_600 }],
    ['MEZZO_PRIORITY_CLASSES', 'revocable=c', { priorityClasses: { revocable: 'c' } }],
    ['MEZZO_JOURNAL', '/j.db', { journal: { kind: 'file', path: '/j.db' } }],
    ['MEZZO_WEBHOOK_TLS_DIR', '/tls', { webhookTlsDir: '/tls' }],
    ['MEZZO_WEBHOOK_LISTEN_PORT', '1', { webhookPort: 1 }],
    ['MEZZO_CLUSTER_DOMAIN', 'a.test', { clusterDomain: 'a.test' }],
    ['MEZZO_STAGE_OWNER_ROLE', 'admin', { stageOwnerRole: 'admin' }],
    ['MEZZO_STAGE_LABELS', 'a=b', { stageLabels: 'a=b' }],
    ['MEZZO_PROBE_GATE', 'true', { probeGate: true }],
  ])('%s=%s', (name, value, meaning) => {
    expect(meaningOf(parseFlags([], { [name]: value }))).toMatchObject(meaning);
  });

  test('uninstall', () => {
    const who = ['--namespace', 'ns', '--deployment', 'd'];
    const how = ['--tasks', 'stop', '--stop-timeout-seconds', '1', '--lease', 'l'];
    const byDefault = { tasks: 'keep', stopTimeoutMs: 120_000, lease: 'mezzo-operator' };
    expect(meaningOf(parseUninstallFlags(who))).toMatchObject(byDefault);
    expect(meaningOf(parseUninstallFlags([...who, ...how]))).toMatchObject({
      namespace: 'ns',
      deployment: 'd',
      lease: 'l',
      tasks: 'stop',
      stopTimeoutMs: 1_000,
    });
  });

  test('uninstall in a Job', () => {
    const who = ['--namespace', 'ns', '--deployment', 'd', '--task-namespaces', 'a,b'];
    const flags = ['--operator-pods', 'a=b', '--job', 'j', '--job-seconds', '1', '--gate', 'g'];
    const variables = {
      MEZZO_OPERATOR_PODS: 'a=b',
      MEZZO_UNINSTALL_GATE: 'g',
      MEZZO_UNINSTALL_JOB: 'j',
      MEZZO_UNINSTALL_JOB_SECONDS: '1',
    };
    const meaning = {
      namespaces: ['a', 'b'],
      podLabels: 'a=b',
      gate: 'g',
      job: { name: 'j', seconds: 1 },
    };
    expect(meaningOf(parseUninstallFlags([...who, ...flags]))).toMatchObject(meaning);
    expect(meaningOf(parseUninstallFlags(who, variables))).toMatchObject(meaning);
  });

  test('journal serve', () => {
    const required = ['--file', '/j.db', '--client', 'c'];
    const optional = [
      '--volume-size',
      '1Gi',
      '--audience',
      'a',
      '--port',
      '1',
      '--tls-dir',
      '/tls',
    ];
    expect(meaningOf(parseServeFlags(required))).toMatchObject({
      file: '/j.db',
      client: 'c',
      audience: 'mezzo-journal',
      port: 8080,
      maxBytes: undefined,
    });
    expect(meaningOf(parseServeFlags([...required, ...optional]))).toMatchObject({
      audience: 'a',
      port: 1,
      tlsDir: '/tls',
      maxBytes: expect.any(Number),
    });
  });
});

describe('ungate', () => {
  const WATCHDOG = { MEZZO_UNGATE_AFTER_SECONDS: '30', MEZZO_UNGATE_NAMESPACES: 'a,b' };

  test.each<[readonly string[], Environment, Settings]>([
    [['--now', '--kubeconfig', '/k'], {}, { now: true, kubeconfig: '/k', namespaces: undefined }],
    [['--after-seconds', '1', '--namespaces', 'a'], {}, { afterSeconds: 1, namespaces: ['a'] }],
    [[], WATCHDOG, { afterSeconds: 30, namespaces: ['a', 'b'] }],
    [['--release-namespace', 'ns'], WATCHDOG, { releaseNamespace: 'ns' }],
    [[], { ...WATCHDOG, MEZZO_UNGATE_RELEASE_NAMESPACE: 'ns' }, { releaseNamespace: 'ns' }],
    [['--list'], WATCHDOG, { list: true, afterSeconds: undefined }],
  ])('%j with %j', (args, variables, meaning) => {
    expect(meaningOf(parseUngateFlags(args, variables))).toMatchObject(meaning);
  });
});

describe('agent', () => {
  const IN_POD = { KUBERNETES_SERVICE_HOST: '10.96.0.1', MEZZO_NODE_NAME: 'node-1' };
  /** All that it may serve is on: most flags say how. */
  const SERVING = {
    ...IN_POD,
    MEZZO_REPORT_URL: 'http://operator.test/agent/v1/report',
    MEZZO_MESOS_PORT: '5051',
    MEZZO_EXECUTOR_PORT: '5061',
    MEZZO_EXECUTOR_ADVERTISE: 'executors.test',
    MEZZO_LENDING_FILE: '/lending',
    MEZZO_LEND_MEMORY: 'true',
  };
  const configOf = (args: readonly string[], env: Environment) => meaningOf(parseConfig(args, env));

  test('without flags', () => {
    expect(configOf([], IN_POD)).toMatchObject({
      node: 'node-1',
      cgroupRoot: '/',
      nodeUsage: 'machine',
      paths: { proc: '/proc', sys: '/sys' },
      httpPort: 9102,
      intervalMs: 5000,
      tokenFile: '/var/run/secrets/kubernetes.io/serviceaccount/token',
      logLevel: 'info',
      lendingFile: undefined,
      memory: undefined,
    });
    const { mesos, executors } = configOf([], SERVING);
    const kubelet = { podsDir: '/var/lib/kubelet/pods', logsDir: '/var/log/pods' };
    expect(mesos).toMatchObject({ host: '127.0.0.1', port: 5051, ...kubelet });
    expect(executors).toMatchObject({ host: '0.0.0.0', port: 5061, advertised: 'executors.test' });
  });

  describe.each<[string, string, Settings]>([
    ['node', 'node-2', { node: 'node-2' }],
    ['kubeconfig', '/k', { kubeconfig: '/k' }],
    ['cgroup-root', '/c', { cgroupRoot: '/c' }],
    ['node-usage', 'cgroup-root', { nodeUsage: 'cgroup-root' }],
    ['proc', '/host/proc', { paths: { proc: '/host/proc' } }],
    ['sys', '/host/sys', { paths: { sys: '/host/sys' } }],
    ['http-port', '0', { httpPort: 0 }],
    ['mesos-port', '1', { mesos: { port: 1 } }],
    ['mesos-host', '10.0.0.1', { mesos: { host: '10.0.0.1' } }],
    ['executor-port', '1', { executors: { port: 1 } }],
    ['executor-host', '10.0.0.1', { executors: { host: '10.0.0.1' } }],
    ['executor-advertise', 'a:1', { executors: { advertised: 'a:1' } }],
    ['pods-dir', '/pods', { mesos: { podsDir: '/pods' } }],
    ['pod-logs-dir', '/logs', { mesos: { logsDir: '/logs' } }],
    ['interval-seconds', '60', { intervalMs: 60_000 }],
    ['report-url', 'https://o/r', { reportUrl: 'https://o/r' }],
    ['report-ca-file', '/ca', { reportCaFile: '/ca' }],
    ['token-file', '/t', { tokenFile: '/t' }],
    ['log-level', 'warn', { logLevel: 'warn' }],
    ['warmup-samples', '60', { estimator: { warmupSamples: 60 } }],
    ['sigmas', '0', { estimator: { sigmas: 0 } }],
    ['margin-percent', '1000', { estimator: { marginPercent: 1000 } }],
    ['reserve-percent', '100', { estimator: { reservePercent: 100 } }],
    ['max-revocable-percent', '0', { estimator: { maxPercent: 0 } }],
    ['grow-percent', '100', { estimator: { growPercent: 100 } }],
    ['calm-samples', '1000', { estimator: { calmSamples: 1000 } }],
    ['lend-guaranteed', 'false', { estimator: { lendGuaranteed: false } }],
    ['room-percent', '100', { estimator: { roomPercent: 100 } }],
    ['lending-file', '/l', { lendingFile: '/l' }],
    ['lend-memory', 'false', { memory: undefined }],
    ['memory-margin-percent', '1000', { memory: { marginPercent: 1000 } }],
    ['memory-reserve-percent', '100', { memory: { reservePercent: 100 } }],
  ])('--%s %s', (flag, value, meaning) => {
    test('as a flag', () => {
      expect(configOf([`--${flag}`, value], SERVING)).toMatchObject(meaning);
    });
    const variable = variableOf(flag);
    test(`as ${variable}`, () => {
      expect(configOf([], { ...SERVING, [variable]: value })).toMatchObject(meaning);
    });
  });
});

describe('actuator', () => {
  const REQUIRED = { MEZZO_NODE_NAME: 'node-1', MEZZO_REPORT_URL: 'http://operator.test/r' };

  test('without flags', () => {
    expect(meaningOf(parseActuatorFlags([], REQUIRED))).toMatchObject({
      cgroupRoot: '/',
      paths: { proc: '/proc', sys: '/sys' },
      liftOnly: false,
      logLevel: 'info',
    });
  });

  test.each<[string, string, Settings]>([
    ['node', 'node-2', { node: 'node-2' }],
    ['cgroup-root', '/c', { cgroupRoot: '/c' }],
    ['proc', '/host/proc', { paths: { proc: '/host/proc' } }],
    ['sys', '/host/sys', { paths: { sys: '/host/sys' } }],
    ['report-url', 'https://o/r', { operator: { url: 'https://o/r' } }],
    ['report-ca-file', '/ca', { operator: { caFile: '/ca' } }],
    ['token-file', '/t', { operator: { tokenFile: '/t' } }],
    ['lending-file', '/l', { lendingFile: '/l' }],
    ['evict-after-seconds', '1', { config: { longestMs: 1_000 } }],
    ['lift-limits', 'true', { liftOnly: true }],
    ['log-level', 'warn', { logLevel: 'warn' }],
  ])('--%s %s, as a flag and as a variable', (flag, value, meaning) => {
    expect(meaningOf(parseActuatorFlags([`--${flag}`, value], REQUIRED))).toMatchObject(meaning);
    const variables = { ...REQUIRED, [variableOf(flag)]: value };
    expect(meaningOf(parseActuatorFlags([], variables))).toMatchObject(meaning);
  });
});

describe('console', () => {
  const PROMETHEUS = ['--prometheus-url', 'https://p.test'];
  const flagsOf = (args: readonly string[], env: Environment = {}) =>
    meaningOf(parseConsoleFlags(['--operator-url', 'http://operator.test', ...args], env));

  test('without flags', () => {
    expect(flagsOf([])).toMatchObject({
      operatorUrl: 'http://operator.test',
      httpHost: '127.0.0.1',
      httpPort: 8090,
      readOnly: false,
      logLevel: 'info',
    });
  });

  test.each<[string, readonly string[], Settings]>([
    ['--operator-token-file', ['/t'], { operatorTokenFile: '/t' }],
    ['--operator-ca-file', ['/ca'], { operatorCaFile: '/ca' }],
    ['--prometheus-url', ['http://p.test:9090/p'], { prometheusUrl: 'http://p.test:9090/p' }],
    ['--prometheus-token-file', ['/t', ...PROMETHEUS], { prometheusTokenFile: '/t' }],
    ['--prometheus-ca-file', ['/ca', ...PROMETHEUS], { prometheusCaFile: '/ca' }],
    ['--kubeconfig', ['/k'], { kubeconfig: '/k' }],
    ['--http-port', ['1'], { httpPort: 1 }],
    ['--http-host', ['10.0.0.1'], { httpHost: '10.0.0.1' }],
    ['--tls-dir', ['/tls'], { tlsDir: '/tls' }],
    ['--pages', ['/p'], { pages: '/p' }],
    ['--cluster-name', ['c'], { clusterName: 'c' }],
    ['--read-only', [], { readOnly: true }],
    ['--login-code-file', ['/l'], { loginCodeFile: '/l' }],
    ['--log-level', ['trace'], { logLevel: 'trace' }],
  ])('%s %j', (flag, values, meaning) => {
    expect(flagsOf([flag, ...values])).toMatchObject(meaning);
  });

  test('variables', () => {
    const variables = { LOG_LEVEL: 'debug', KUBERNETES_SERVICE_HOST: '10.96.0.1' };
    expect(flagsOf([], variables)).toMatchObject({ logLevel: 'debug', httpHost: '0.0.0.0' });
  });
});
