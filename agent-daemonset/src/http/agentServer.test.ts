import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { OperatorClient } from '../../../common/http/operatorClient.ts';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { type AgentViews, startAgentServer, startScrapersServer } from './agentServer.ts';
import type { Listener } from './listen.ts';

const VIEWS: AgentViews = {
  health: () => ({ healthy: true, message: 'ok' }),
  usage: () => ({ figures: 1 }),
  metrics: () => Promise.resolve('figures 1'),
};
const REFUSED = /401: .*-metrics-token, over HTTPS/;

const dir = mkdtempSync(join(tmpdir(), 'mezzo-agent-server-'));
const write = (name: string, text: string): void => writeFileSync(join(dir, name), text);
let servers: Record<'http' | 'https', Listener>;

beforeAll(async () => {
  const authority = await createAuthority('test');
  const { certificate, key } = await issue(authority, {
    commonName: 'agent',
    hosts: ['127.0.0.1'],
  });
  const files = { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const options = { dir, port: 0, clock: new FakeClock(), log: silentLog };
  servers = {
    http: await startAgentServer(VIEWS, 0, 'nobody'),
    https: await startScrapersServer(VIEWS, options),
  };
});

afterAll(async () => {
  for (const server of Object.values(servers)) await server.close();
  rmSync(dir, { recursive: true });
});

async function get(scheme: keyof typeof servers, path: string, token?: string): Promise<string> {
  write('sent', token ?? '');
  const client = new OperatorClient({
    url: `${scheme}://127.0.0.1:${servers[scheme].port}`,
    caFile: join(dir, 'ca.crt'),
    tokenFile: token === undefined ? undefined : join(dir, 'sent'),
  });
  return await client
    .text(path)
    .catch(String)
    .finally(() => client.close());
}

test.each(['/metrics', '/usage'])('%s needs the current token and TLS', async (path) => {
  write('token', 'first\n');
  expect(await get('https', path, 'first')).toContain('figures');
  expect(await get('https', path)).toMatch(REFUSED);
  expect(await get('http', path)).toMatch(REFUSED);
  expect(await get('http', path, 'first')).toMatch(REFUSED);
  write('token', 'second');
  expect(await get('https', path, 'first')).toMatch(REFUSED);
  expect(await get('https', path, 'second')).toContain('figures');
  write('token', '');
  expect(await get('https', path, '')).toMatch(REFUSED);
});

test.each(['http', 'https'] as const)('the health needs no token over %s', async (scheme) => {
  expect(await get(scheme, '/healthz')).toBe('ok\n');
});
