import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { OperatorClient } from './operatorClient.ts';

// `localhost` represents the operator's Service, and 127.0.0.1 the Pod that a standby redirects to.

const authority = await createAuthority('operators');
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

/** Starts a server that redirects to `location`. Without `location`, the server responds itself. */
async function serve(hosts: readonly string[], location?: string): Promise<number> {
  const pair = await issue(authority, { commonName: 'operator', hosts });
  const server = createServer({ cert: pair.certificate, key: pair.key }, (_request, response) =>
    location === undefined ? response.end('here') : response.writeHead(307, { location }).end(),
  );
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

async function get(url: string, ca = authority.certificate, tlsName?: string): Promise<string> {
  const caFile = join(folder, 'ca.crt');
  await writeFile(caFile, ca);
  const client = new OperatorClient({ url, caFile, tlsName });
  return await client.text('/').finally(() => client.close());
}

/** Reaches the server at `port` through a standby's redirect. */
async function ask(port: number, ca?: string): Promise<string> {
  const standby = await serve(['localhost'], `//127.0.0.1:${port}/`);
  return await get(`https://localhost:${standby}`, ca);
}

test('follows a redirect to an IP address if its certificate is valid for the configured host name', async () => {
  expect(await ask(await serve(['localhost']))).toBe('here');
});

test('rejects a certificate that is valid only for the IP address, even from the trusted CA', async () => {
  await expect(ask(await serve(['127.0.0.1']))).rejects.toThrow(/localhost/);
});

test('rejects a certificate from another CA', async () => {
  const other = (await createAuthority('others')).certificate;
  await expect(ask(await serve(['localhost']), other)).rejects.toThrow(/certificate/);
});

test('verifies the certificate against tlsName instead of the host of the URL', async () => {
  const url = `https://127.0.0.1:${await serve(['journal.test'])}`;
  expect(await get(url, authority.certificate, 'journal.test')).toBe('here');
  await expect(get(url, authority.certificate, 'other.test')).rejects.toThrow(/other\.test/);
});

test('does not follow a redirect from https to http', async () => {
  const standby = await serve(['localhost'], `http://127.0.0.1:${await serve(['localhost'])}/`);
  await expect(get(`https://localhost:${standby}`)).rejects.toThrow('from https: to http:');
});
