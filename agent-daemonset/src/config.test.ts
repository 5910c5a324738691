import { describe, expect, test } from '@jest/globals';
import { parseConfig } from './config.ts';
import { DEFAULT_MEMORY_CONFIG } from './estimator/estimateMemory.ts';
import { DEFAULT_ESTIMATOR_CONFIG } from './estimator/types.ts';

const IN_POD = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };
const TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token';

describe('parseConfig', () => {
  test('requires only the node name when running in a Pod', () => {
    expect(parseConfig(['--node', 'node-1'], IN_POD)).toEqual({
      ok: true,
      value: {
        node: 'node-1',
        kubeconfig: undefined,
        cgroupRoot: '/',
        nodeUsage: 'machine',
        paths: { proc: '/proc', sys: '/sys' },
        httpPort: 9102,
        intervalMs: 5000,
        lendingFile: undefined,
        reportUrl: undefined,
        reportCaFile: undefined,
        tokenFile: TOKEN,
        logLevel: 'info',
        estimator: DEFAULT_ESTIMATOR_CONFIG,
      },
    });
  });

  test('reads every setting from the environment, and lets flags override it', () => {
    const result = parseConfig(['--interval-seconds', '2', '--sys=/host/sys/'], {
      ...IN_POD,
      MEZZO_NODE_NAME: 'node-1',
      MEZZO_INTERVAL_SECONDS: '9',
      MEZZO_PROC: '/host/proc',
      MEZZO_CGROUP_ROOT: '/mezzo-node-1',
      MEZZO_REPORT_URL: 'https://mezzo.mezzo-system:8443/agent/v1/report',
      MEZZO_MAX_REVOCABLE_PERCENT: '0',
      MEZZO_LEND_GUARANTEED: 'false',
      MEZZO_NODE_USAGE: 'cgroup-root',
      MEZZO_SIGMAS: '0',
    });
    expect(result).toMatchObject({
      ok: true,
      value: {
        node: 'node-1',
        intervalMs: 2000,
        paths: { proc: '/host/proc', sys: '/host/sys' },
        cgroupRoot: '/mezzo-node-1',
        reportUrl: 'https://mezzo.mezzo-system:8443/agent/v1/report',
        nodeUsage: 'cgroup-root',
        estimator: { maxPercent: 0, lendGuaranteed: false, sigmas: 0 },
      },
    });
  });

  test('uses no token with a kubeconfig unless --token-file is set', () => {
    const flags = ['--node', 'node-1', '--kubeconfig', '/tmp/kubeconfig'];
    expect(parseConfig(flags, {})).toMatchObject({ ok: true, value: { tokenFile: undefined } });
    expect(parseConfig([...flags, '--token-file', '/t'], {})).toMatchObject({
      value: { tokenFile: '/t' },
    });
  });

  test('extends the staleness timeout for a long sampling interval', () => {
    expect(parseConfig(['--node', 'n', '--interval-seconds', '60'], IN_POD)).toMatchObject({
      value: { estimator: { staleAfterMs: 180_000 } },
    });
  });

  test('lends memory only with --lend-memory, which requires an actuator', () => {
    const lends = ['--node', 'n', '--lend-memory', 'true', '--report-url', 'http://o:1'];
    expect(parseConfig(['--node', 'n'], IN_POD)).toMatchObject({ value: { memory: undefined } });
    expect(
      parseConfig([...lends, '--lending-file', '/l', '--memory-margin-percent', '50'], IN_POD),
    ).toMatchObject({ value: { memory: { ...DEFAULT_MEMORY_CONFIG, marginPercent: 50 } } });
    expect(parseConfig(lends, IN_POD)).toMatchObject({
      refusal: '--lend-memory needs --lending-file: only the actuator can reclaim memory',
    });
  });

  test('sets the listen address and the advertised address for custom executors', () => {
    const args = ['--node', 'n', '--report-url', 'http://o:1', '--executor-port', '5061'];
    expect(parseConfig(['--node', 'n'], IN_POD)).toMatchObject({ value: { executors: undefined } });
    expect(parseConfig([...args, '--executor-host', '192.0.2.1'], IN_POD)).toMatchObject({
      value: { executors: { host: '192.0.2.1', port: 5061, advertised: '192.0.2.1' } },
    });
    expect(parseConfig([...args, '--executor-advertise', 'node-1:15061'], IN_POD)).toMatchObject({
      value: { executors: { host: '0.0.0.0', port: 5061, advertised: 'node-1:15061' } },
    });
  });

  test('enables the Mesos agent API only if --mesos-port is set', () => {
    expect(parseConfig(['--node', 'n'], IN_POD)).toMatchObject({ value: { mesos: undefined } });
    const args = ['--node', 'n', '--report-url', 'http://o:1', '--mesos-port', '5051'];
    expect(parseConfig(args, IN_POD)).toMatchObject({
      value: {
        mesos: {
          host: '127.0.0.1',
          port: 5051,
          podsDir: '/var/lib/kubelet/pods',
          logsDir: '/var/log/pods',
        },
      },
    });
  });

  test.each([
    { args: [], says: '--node is missing; give it or set MEZZO_NODE_NAME' },
    { args: ['--node', 'Node_1'], says: '--node must be the name of a Node' },
    { args: ['--node', 'n', '--interval-seconds', '0'], says: 'a whole number from 1 to 60' },
    { args: ['--node', 'n', '--interval-seconds', '1.5'], says: '1 to 60, not "1.5"' },
    { args: ['--node', 'n', '--http-port', '70000'], says: 'a whole number from 0 to 65535' },
    { args: ['--node', 'n', '--http-port', ''], says: '0 to 65535, not ""' },
    { args: ['--node', 'n', '--cgroup-root', 'kubelet'], says: 'must be an absolute path' },
    { args: ['--node', 'n', '--report-url', 'operator:8080'], says: 'an http:// or https://' },
    { args: ['--node', 'n', '--report-url', 'not a url'], says: 'an http:// or https://' },
    { args: ['--node', 'n', '--log-level', 'loud'], says: 'one of debug, info, warn, error' },
    { args: ['--node', 'n', '--lend-guaranteed', 'yes'], says: 'one of true, false' },
    { args: ['--node', 'n', '--grow-percent', '0'], says: 'a whole number from 1 to 100' },
    { args: ['--node', 'n', '--mesos-port', '5051'], says: '--mesos-port needs --report-url' },
    {
      args: [
        '--node',
        'n',
        '--report-url',
        'http://o',
        '--mesos-port',
        '5051',
        '--mesos-host',
        'o',
      ],
      says: '--mesos-host must be an IP address',
    },
    {
      args: ['--node', 'n', '--report-url', 'http://o', '--mesos-port', '5051', '--pods-dir', 'x'],
      says: '--pods-dir must be an absolute path',
    },
    {
      args: ['--node', 'n', '--executor-port', '5061'],
      says: '--executor-port needs --report-url',
    },
    {
      args: ['--node', 'n', '--report-url', 'http://o', '--executor-port', '5061'],
      says: '--executor-advertise must be the host',
    },
    { args: ['--node', 'n', '--lend-memory', 'true'], says: '--lend-memory needs --report-url' },
    { args: ['--node', 'n', '--bogus', '1'], says: "Unknown option '--bogus'" },
    { args: ['--node', 'n', 'stray'], says: "Unexpected argument 'stray'" },
    { args: ['--node'], says: '--node' },
  ])('rejects $args with a reason', ({ args, says }) => {
    expect(parseConfig(args, IN_POD)).toEqual({
      ok: false,
      refusal: expect.stringContaining(says),
    });
  });

  test('requires a kubeconfig outside a Pod', () => {
    expect(parseConfig(['--node', 'n'], {})).toEqual({
      ok: false,
      refusal: '--kubeconfig is required when the node agent runs outside a cluster',
    });
  });
});
