import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { Credentials, loadKubeConfig } from './credentials.ts';
import { KubeConfig } from './kubeConfig.ts';

const folder = mkdtempSync(join(tmpdir(), 'mezzo-kubeconfig-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a file and returns its path. */
function write(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

/** A kubeconfig whose cluster, user and context have this name. */
const configOf = (name: string, cluster: object, user: object): string =>
  JSON.stringify({
    clusters: [{ name, cluster: { server: 'https://api.test', ...cluster } }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });

describe('a kubeconfig', () => {
  test('resolves file paths relative to its own folder, and prefers files over inline data', async () => {
    for (const name of ['ca.crt', 'tls.crt', 'tls.key']) write(name, `of ${name}`);
    const cluster = {
      'certificate-authority': 'ca.crt',
      'certificate-authority-data': 'b3RoZXI=',
      'tls-server-name': 'inside',
    };
    const user = { 'client-certificate': 'tls.crt', 'client-key': 'tls.key' };
    const config = new KubeConfig();
    config.loadFromFile(write('files', configOf('files', cluster, user)));
    const { ca, cert, key, servername } = await config.requestOptions();
    expect([ca, cert, key].map(String)).toEqual(['of ca.crt', 'of tls.crt', 'of tls.key']);
    expect(servername).toBe('inside');
  });

  test.each([
    ['./bin/login', join(folder, 'bin/login')],
    ['/bin/login', '/bin/login'],
    ['login', 'login'],
  ])('resolves the exec plug-in %s to the same path as kubectl', (command, path) => {
    const config = new KubeConfig();
    config.loadFromFile(write('plugin', configOf('plugin', {}, { exec: { command } })));
    expect(config.getCurrentUser()?.exec).toEqual({ command: path });
  });

  test('is merged with the other files in KUBECONFIG, and the first definition wins, as in kubectl', () => {
    const former = process.env['KUBECONFIG'];
    const paths = [
      join(folder, 'missing'),
      write('one', configOf('first', {}, { token: 'a' })),
      write('two', configOf('second', {}, { token: 'b' })),
      write('three', configOf('first', {}, { tokenFile: 'c' })),
    ];
    process.env['KUBECONFIG'] = paths.join(delimiter);
    try {
      const config = loadKubeConfig({ kind: 'default' });
      expect(config.getUsers()).toMatchObject([
        { name: 'first', token: 'a', authProvider: undefined },
        { name: 'second', token: 'b' },
      ]);
      expect(config.getCurrentCluster()?.name).toBe('first');
    } finally {
      if (former === undefined) delete process.env['KUBECONFIG'];
      else process.env['KUBECONFIG'] = former;
    }
  });

  test('may contain unused contexts that have no cluster', () => {
    const whole = JSON.parse(configOf('whole', {}, {})) as { contexts: object[] };
    const contexts = [{ name: 'torso', context: { namespace: 'apps' } }, ...whole.contexts];
    const config = new KubeConfig();
    config.loadFromString(JSON.stringify({ ...whole, contexts }));
    expect(config.getCurrentCluster()?.name).toBe('whole');
  });

  test("uses the cluster's CA certificate even if it has no user", async () => {
    const cluster = { server: 'https://api.test', 'certificate-authority-data': 'b3du' };
    const config = new KubeConfig();
    config.loadFromString(
      JSON.stringify({
        clusters: [{ name: 'open', cluster }],
        contexts: [{ name: 'open', context: { cluster: 'open' } }],
        'current-context': 'open',
      }),
    );
    expect(String((await config.requestOptions()).ca)).toBe('own');
  });

  test('does not send credentials over plain HTTP', async () => {
    const config = new KubeConfig();
    config.loadFromString(configOf('plain', { server: 'http://api.test' }, { token: 'secret' }));
    await expect(config.requestOptions()).rejects.toThrow(
      /^cluster "plain" has the address http:\/\/api\.test, .* insecure-skip-tls-verify: true/,
    );
  });

  test('passes the request details to an exec plug-in in KUBERNETES_EXEC_INFO', async () => {
    const apiVersion = 'client.authentication.k8s.io/v1';
    const script = 'JSON.stringify({ status: { token: process.env.KUBERNETES_EXEC_INFO } })';
    const exec = { apiVersion, command: process.execPath, args: ['-p', script] };
    const config = new KubeConfig();
    config.loadFromString(configOf('info', {}, { exec }));
    const info = { apiVersion, kind: 'ExecCredential', spec: { interactive: false } };
    const { headers } = await config.credential();
    expect(headers).toEqual({ authorization: `Bearer ${JSON.stringify(info)}` });
  });

  test('supports the OpenID Connect auth provider', async () => {
    const part = (content: object): string =>
      Buffer.from(JSON.stringify(content)).toString('base64url');
    const token = `${part({ alg: 'none' })}.${part({ exp: 99_999_999_999 })}.x`;
    const provider = { name: 'oidc', config: { 'id-token': token } };
    const config = new KubeConfig();
    config.loadFromString(configOf('oidc', {}, { 'auth-provider': provider }));
    const { headers } = await new Credentials(config, new FakeClock()).current();
    expect(headers).toEqual({ authorization: `Bearer ${token}` });
  });
});

test.each(['', '# no clusters yet\n', 'clusters: [{name: unused, cluster: {}}]'])(
  'accepts the kubeconfig %j, as kubectl does',
  (text) => {
    expect(() => new KubeConfig().loadFromString(text)).not.toThrow();
  },
);

test("HTTPS_PROXY applies to a kubeconfig, but not to a Pod's own API server", () => {
  const [config, env] = [new KubeConfig(), { HTTPS_PROXY: 'http://proxy.test' }];
  config.loadFromString(configOf('outside', {}, {}));
  expect(config.proxy(env)?.host).toBe('proxy.test');
  config.loadFromCluster();
  expect(config.proxy(env)).toBeUndefined();
});
