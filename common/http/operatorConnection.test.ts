import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { textOf } from './httpConnection.ts';
import { OperatorConnection } from './operatorConnection.ts';

// `localhost` represents the operator's Service, and 127.0.0.1 the Pod that a standby redirects to.

const authority = createAuthority('operators');
const servers: Server[] = [];
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-connection-'));
});

afterEach(async () => {
  await rm(folder, { recursive: true });
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

async function serve(hosts: readonly string[]): Promise<number> {
  const pair = issue(authority, { commonName: 'operator', hosts });
  const server = createServer({ cert: pair.certificate, key: pair.key }, (_asked, response) =>
    response.end('here'),
  );
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

async function ask(port: number, ca = authority.certificate): Promise<string> {
  const caFile = join(folder, 'ca.crt');
  await writeFile(caFile, ca);
  const connection = new OperatorConnection({
    url: 'https://localhost:1/agent/v1/report',
    caFile,
    tokenFile: undefined,
    connections: 1,
    connectMs: 2_000,
  });
  try {
    const url = new URL(`https://127.0.0.1:${port}/`);
    return await textOf(await connection.post(url, '{}', AbortSignal.timeout(10_000)), 100);
  } finally {
    connection.close();
  }
}

test('follows a redirect to an IP address if its certificate is valid for the configured host name', async () => {
  expect(await ask(await serve(['localhost']))).toBe('here');
});

test('rejects a certificate that is valid only for the IP address, even from the trusted CA', async () => {
  await expect(ask(await serve(['127.0.0.1']))).rejects.toThrow(/localhost/);
});

test('rejects a certificate from another CA', async () => {
  const other = createAuthority('others').certificate;
  await expect(ask(await serve(['localhost']), other)).rejects.toThrow(/certificate/);
});
