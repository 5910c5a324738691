import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { createPrometheus } from './prometheus.ts';

test('sends the current token, and only to a server that the CA verifies', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'mezzo-prometheus-'));
  const [tokenFile, caFile] = [join(dir, 'token'), join(dir, 'ca.crt')];
  const authority = await createAuthority('service-ca');
  await writeFile(caFile, authority.certificate);
  const { key, certificate: cert } = await issue(authority, {
    commonName: 'thanos',
    hosts: ['127.0.0.1'],
  });
  const server = createServer(
    { key, cert },
    ({ headers }, reply) => void reply.end(headers.authorization),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const prometheus = createPrometheus(url, { tokenFile, caFile });
  try {
    for (const token of ['first', 'renewed']) {
      await writeFile(tokenFile, `${token}\n`);
      expect(await prometheus.get('api')).toBe(`Bearer ${token}`);
    }
    await expect(createPrometheus(url, { tokenFile }).get('api')).rejects.toThrow(/certificate/);
  } finally {
    prometheus.close();
    server.close();
    await rm(dir, { recursive: true });
  }
});
