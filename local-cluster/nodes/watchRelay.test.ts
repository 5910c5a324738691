import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { adminAccess, apiCall } from '../apiProbe.ts';
import { createClusterPki } from '../clusterPki.ts';
import { startWatchRelay } from './watchRelay.ts';

test("lengthens the administrator's watches, and relays nobody else", async () => {
  const dir = await mkdtemp(join(tmpdir(), 'mezzo-relay-'));
  const hosts = ['127.0.0.1'];
  const pki = await createClusterPki(dir, hosts);
  const { key, certificate: cert } = await pki.issueTo('echo', { commonName: 'echo', hosts });
  const paths: unknown[] = [];
  const server = createServer({ key, cert }, ({ url }, response) => {
    paths.push(url);
    response.writeHead(410).end('gone');
  });
  await once(server.listen(0, hosts[0]), 'listening');
  const { port } = server.address() as AddressInfo;
  const relay = await startWatchRelay({ url: `https://${hosts[0]}:${port}`, pki });
  try {
    const admin = adminAccess({ url: relay.url, pki });
    const other = { ...admin, credentials: pki.controllerManager };
    await expect(apiCall(other, { path: '/other' })).rejects.toThrow(/hang up|ECONNRESET|EPIPE/);
    const path = '/pods?timeoutSeconds=300&watch=true';
    expect(await apiCall(admin, { path })).toMatchObject({ status: 410, body: 'gone' });
    expect(paths).toEqual(['/pods?timeoutSeconds=86400&watch=true']);
  } finally {
    relay.stop();
    server.close().closeAllConnections();
    await rm(dir, { recursive: true });
  }
});
