import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { createClusterClient } from './clusterClient.ts';
import { whoIs } from './reviews.ts';

const folder = mkdtempSync(join(tmpdir(), 'mezzo-console-login-'));
const authority = await createAuthority('test');
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Authenticates like an API server: a certificate takes precedence over a token, and the token
 * `expired` is rejected.
 */
let server: Server;
beforeAll(async () => {
  const { key, certificate } = await issue(authority, { commonName: 'api', hosts: ['127.0.0.1'] });
  const tls = { key, cert: certificate, ca: authority.certificate, requestCert: true };
  server = createServer({ ...tls, rejectUnauthorized: false }, (request, response) => {
    const { subject } = (request.socket as TLSSocket).getPeerCertificate();
    const token = request.headers.authorization?.replace('Bearer ', '');
    const username = subject?.CN ?? token;
    request.resume();
    response.writeHead(username === undefined || username === 'expired' ? 401 : 201);
    response.end(JSON.stringify({ status: { userInfo: { username } } }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => {
  server.close();
  server.closeAllConnections();
  rmSync(folder, { recursive: true });
});

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** A console whose kubeconfig has this user. */
function clusterOf(user: object) {
  const path = join(folder, 'config');
  const cluster = {
    server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'certificate-authority-data': base64(authority.certificate),
  };
  const config = {
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  writeFileSync(path, JSON.stringify(config));
  const client = createClusterClient({
    source: { kind: 'file', path },
    clock: createSystemClock(),
  });
  closing.push(client.close);
  return client;
}

const execOf = (script: string): object => ({
  exec: {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: '/bin/sh',
    args: ['-c', script],
  },
});
const asToken = (token: string): string => `printf '{"status":{"token":"%s"}}' "${token}"`;
const { key, certificate } = await issue(authority, { commonName: 'owner' });

test.each<[string, object]>([
  ['a token', { token: 'owner' }],
  ['a login program', execOf(asToken('owner'))],
  [
    'a client certificate',
    { 'client-certificate-data': base64(certificate), 'client-key-data': base64(key) },
  ],
])(
  "with a kubeconfig that has %s, uses those credentials for the kubeconfig user, and each other user's own token",
  async (_what, user) => {
    const cluster = clusterOf(user);
    expect(await whoIs(cluster, { kind: 'own' })).toMatchObject({ user: 'owner' });
    expect(await whoIs(cluster, { kind: 'token', token: 'ana' })).toMatchObject({ user: 'ana' });
  },
);

test('refreshes an expired token from the exec plugin, so the kubeconfig user stays logged in', async () => {
  const path = join(folder, 'token');
  writeFileSync(path, 'expired');
  const cluster = clusterOf(execOf(`${asToken(`$(cat ${path})`)}; printf owner > ${path}`));
  expect(await whoIs(cluster, { kind: 'own' })).toMatchObject({ user: 'owner' });
});

test('rejects the kubeconfig user when the exec plugin returns the expired token again', async () => {
  const own = whoIs(clusterOf(execOf(asToken('expired'))), { kind: 'own' });
  await expect(own).rejects.toThrow(/does not accept this token/);
});
