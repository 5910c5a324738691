import { describe, expect, test } from '@jest/globals';
import { usageOf } from '../../common/system/commandLine.ts';
import { OPERATOR_COMMAND, parseFlags, shownFlags } from './flags.ts';

const flags = (argv: readonly string[], environment: Record<string, string> = {}) =>
  parseFlags(argv, environment);
const valueOf = (argv: readonly string[], environment: Record<string, string> = {}) => {
  const parsed = flags(argv, environment);
  if (!parsed.ok) throw new Error(parsed.refusal);
  return parsed.value;
};

describe('flags', () => {
  test('are all optional', () => {
    expect(valueOf([])).toMatchObject({
      kubeconfig: undefined,
      httpHost: '0.0.0.0',
      httpPort: 8080,
      metricsPort: 8081,
      namespace: 'mezzo-system',
      insecureLoopback: false,
      anonymousPrincipal: undefined,
      advertiseIp: '127.0.0.1',
      defaultTaskImage: 'docker.io/library/busybox:1.36',
      frameworkNamespace: 'default',
      impersonate: false,
      agentServiceAccount: undefined,
      basicSecretsDir: undefined,
      audience: 'mezzo',
      offerTimeoutSeconds: 60,
      retentionSeconds: 120,
      leaseSeconds: 15,
      quarantineSeconds: 300,
      sizingWindowSeconds: 604_800,
      logLevel: 'info',
    });
  });
  test('take precedence over the environment, which takes precedence over defaults', () => {
    const environment = {
      POD_NAMESPACE: 'ns',
      POD_IP: '10.1.2.3',
      LOG_LEVEL: 'debug',
      MEZZO_AGENT_SERVICE_ACCOUNT: 'sa',
      MEZZO_LEASE_SECONDS: '60',
    };
    expect(valueOf([], environment)).toMatchObject({
      leaseSeconds: 60,
      namespace: 'ns',
      advertiseIp: '10.1.2.3',
      logLevel: 'debug',
      agentServiceAccount: 'sa',
    });
    expect(valueOf(['--namespace', 'other', '--log-level=warn'], environment)).toMatchObject({
      namespace: 'other',
      logLevel: 'warn',
    });
  });
  test.each([
    [[], true],
    [['--protect-metrics'], true],
    [['--insecure-loopback'], false],
    [['--insecure-loopback', '--protect-metrics'], true],
  ])('with %j, it is %s that metrics need a token', (args, expected) => {
    expect(valueOf(args).protectMetrics).toBe(expected);
  });

  test('--insecure-loopback listens on loopback and treats anonymous callers as the principal `local`', () => {
    expect(valueOf(['--insecure-loopback'])).toMatchObject({
      httpHost: '127.0.0.1',
      anonymousPrincipal: 'local',
    });
    expect(valueOf(['--insecure-loopback', '--http-host', '::1']).httpHost).toBe('::1');
  });
  test('can configure a separate listener for anonymous callers', () => {
    const argv = ['--anonymous-principal', 'old', '--anonymous-listen'];
    expect(valueOf([...argv, '127.0.0.1:5050'])).toMatchObject({
      anonymousListen: { host: '127.0.0.1', port: 5050 },
      anonymousPrincipal: 'old',
      tlsDir: undefined,
    });
    expect(valueOf([...argv, '[::1]:5050']).anonymousListen).toEqual({ host: '::1', port: 5050 });
    for (const wrong of ['5050', ':5050', 'a:0', 'a:70000', 'a:b:1'])
      expect(flags([...argv, wrong])).toMatchObject({
        ok: false,
        refusal: expect.stringContaining('must be HOST:PORT'),
      });
    expect(flags(['--anonymous-listen', '127.0.0.1:5050'])).toMatchObject({
      ok: false,
      refusal: expect.stringContaining('needs --anonymous-principal'),
    });
  });
  test('--volume-root must be an absolute path at least two levels deep', () => {
    expect(valueOf([])).toMatchObject({
      volumeRoot: '/var/lib/mezzo/volumes',
      volumeImage: undefined,
    });
    const given = ['--volume-root', '/data/volumes', '--volume-image', 'i:1'];
    expect(valueOf(given)).toMatchObject({ volumeRoot: '/data/volumes', volumeImage: 'i:1' });
    for (const root of ['/', '/var', 'var/lib', '/var/../etc', '/var/lib/', '/var//lib'])
      expect(flags(['--volume-root', root])).toMatchObject({
        ok: false,
        refusal: expect.stringContaining('--volume-root must be an absolute path'),
      });
  });
  test('--priority-classes maps each tier to a PriorityClass', () => {
    expect(valueOf([]).priorityClasses).toEqual({});
    const given = ['--priority-classes', 'production=high,revocable=low.v1'];
    const classes = { production: 'high', revocable: 'low.v1' };
    expect(valueOf(given).priorityClasses).toEqual(classes);
    const byChart = { MEZZO_PRIORITY_CLASSES: 'revocable=lowest' };
    expect(valueOf([], byChart).priorityClasses).toEqual({ revocable: 'lowest' });
    expect(valueOf(given, byChart).priorityClasses).toEqual(classes);
    for (const wrong of ['high', 'gold=high', 'production=', 'production=High'])
      expect(flags(['--priority-classes', wrong])).toMatchObject({
        ok: false,
        refusal: expect.stringContaining('--priority-classes must be classes by tier'),
      });
  });
  test('set the agent port range and the fetcher options, with no fetcher image by default', () => {
    expect(valueOf([])).toMatchObject({
      agentPorts: { begin: 20_000, end: 29_999 },
      fetcherImage: undefined,
      fetcherPullSecrets: [],
      fetchMaxBytes: 2 ** 30,
      fetchHosts: undefined,
    });
    const argv = [
      '--agent-ports',
      '5000-5001',
      '--agent-mesos-port',
      '6051',
      '--fetch-max-mb',
      '2',
      '--fetch-hosts',
      'a,b',
    ];
    const image = ['--fetcher-image', 'm:1', '--fetcher-pull-secrets', 'own,other'];
    expect(valueOf([...argv, ...image])).toMatchObject({
      agentPorts: { begin: 5000, end: 5001 },
      agentMesosPort: 6051,
      fetcherImage: 'm:1',
      fetcherPullSecrets: ['own', 'other'],
      fetchMaxBytes: 2 ** 21,
      fetchHosts: ['a', 'b'],
    });
    for (const range of ['1', '5-4', '0-9', '1-65536', 'a-b', ''])
      expect(flags(['--agent-ports', range])).toMatchObject({
        ok: false,
        refusal: expect.stringContaining('--agent-ports must be a range'),
      });
    expect(flags(['--fetch-max-mb', '0'])).toMatchObject({ ok: false });
  });
  test('API limits are converted from the units of their flags', () => {
    expect(valueOf([]).limits).toEqual({});
    const streams = ['--max-streams', '7', '--max-streams-per-principal', '3'];
    const waiting = ['--stream-records', '1000', '--stream-buffer-kb', '64'];
    const calls = ['--calls-per-second', '5', '--body-max-kb', '16'];
    expect(valueOf([...streams, ...waiting, ...calls]).limits).toEqual({
      maxStreams: 7,
      maxStreamsPerPrincipal: 3,
      streamRecords: 1000,
      streamBufferBytes: 65_536,
      callsPerSecond: 5,
      burst: 10,
      bodyBytes: 16_384,
    });
    expect(usageOf(OPERATOR_COMMAND)).toContain('request body. (16 to 65536; default: 4096)');
  });
  test('--metrics-port 0 serves everything on one port', () => {
    expect(valueOf(['--metrics-port', '0']).metricsPort).toBe(0);
  });
});

test.each([
  [['--journal', 'mysql://mezzo:hidden@db/mezzo']],
  [['--journal', 'postgres://mezzo:1/hidden@db/mezzo']],
  [['postgres://mezzo:hidden@db/mezzo']],
])('the error for %j does not show the password', (argv) => {
  const refused = flags(argv);
  expect(refused.ok).toBe(false);
  expect(JSON.stringify(refused)).not.toContain('hidden');
});

describe('an invalid flag is rejected with its name and the allowed values', () => {
  test.each<[readonly string[], string]>([
    [['--http-port', 'http'], '--http-port must be a whole number from 0 to 65535, not "http"'],
    [['--max-streams', '0'], '--max-streams must be a whole number from 1 to 9000, not "0"'],
    [['--body-max-kb', '4x'], '--body-max-kb must be a whole number from 16 to 65536, not "4x"'],
    [['--http-port', ''], '--http-port must be a whole number from 0 to 65535, not ""'],
    [['--lease-seconds', '9'], '--lease-seconds must be a whole number from 10 to 3600, not "9"'],
    [['--http-port', '0'], '--http-port 0 needs --service-name: otherwise no port serves the API'],
    [['--http-port=-1'], '--http-port must be a whole number from 0 to 65535, not "-1"'],
    [
      ['--metrics-port', '65536'],
      '--metrics-port must be a whole number from 0 to 65535, not "65536"',
    ],
    [
      ['--metrics-port', '80.5'],
      '--metrics-port must be a whole number from 0 to 65535, not "80.5"',
    ],
    [
      ['--offer-timeout-seconds', '0'],
      '--offer-timeout-seconds must be a whole number from 1 to 86400, not "0"',
    ],
    [
      ['--retention-seconds', '1e3'],
      '--retention-seconds must be a whole number from 0 to 86400, not "1e3"',
    ],
    [
      ['--http-port', '9000', '--metrics-port', '9000'],
      '--http-port and --metrics-port are both 9000; use different ports, or set --metrics-port to 0 to serve metrics on the HTTP port',
    ],
    [['--journal-days', '0'], '--journal-days must be a whole number from 1 to 3650, not "0"'],
    [
      ['--journal', '/journal.db', '--journal-password-file', '/run/password'],
      '--journal-password-file needs --journal with the URL of a PostgreSQL database',
    ],
    [
      ['--journal', '/journal.db', '--journal-token-file', '/run/token'],
      '--journal-token-file, --journal-ca-file and --journal-tls-name need --journal with the URL of "operator journal serve"',
    ],
    [
      ['--log-level', 'loud'],
      '--log-level must be one of trace, debug, info, warn, error, not "loud"',
    ],
    [
      ['--insecure-loopback', '--http-host', '0.0.0.0'],
      '--http-host 0.0.0.0 with --insecure-loopback would accept unauthenticated callers from any address; use 127.0.0.1 or omit one of the two flags',
    ],
  ])('%s', (argv, refusal) => {
    expect(flags(argv)).toEqual({ ok: false, refusal });
  });
  test.each<[Record<string, string>, RegExp]>([
    [{ LOG_LEVEL: 'loud' }, /^--log-level \(from LOG_LEVEL\) must be .* not "loud"$/],
    [
      { MEZZO_LEASE_SECONDS: '9' },
      /^--lease-seconds \(from MEZZO_LEASE_SECONDS\) must be .* not "9"$/,
    ],
  ])('also when the environment sets %j', (environment, refusal) => {
    expect(flags([], environment)).toEqual({
      ok: false,
      refusal: expect.stringMatching(refusal),
    });
  });
});

test("shows the flags as text, without the journal's password", () => {
  const shown = shownFlags(
    valueOf(['--journal', 'postgres://mezzo:hidden@db/mezzo?password=hidden']),
  );
  expect(shown).toMatchObject({ http_port: '8080', journal: 'postgres://mezzo@db/mezzo' });
  expect(JSON.stringify(shown)).not.toContain('hidden');
});
