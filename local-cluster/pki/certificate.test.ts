import { X509Certificate } from 'node:crypto';
import { connect, createServer } from 'node:tls';
import { describe, expect, test } from '@jest/globals';
import { createAuthority, issue } from './certificate.ts';

const authority = await createAuthority('test-ca');

describe('certificates of a local cluster', () => {
  test('are signed by their authority and carry user and groups', async () => {
    const { certificate } = await issue(authority, {
      commonName: 'system:node:n1',
      organizations: ['system:nodes', 'other'],
    });
    const parsed = new X509Certificate(certificate);
    const root = new X509Certificate(authority.certificate);
    expect(root.ca).toBe(true);
    expect(parsed.ca).toBe(false);
    expect(parsed.verify(root.publicKey)).toBe(true);
    expect(parsed.subject).toBe('O=system:nodes\nO=other\nCN=system:node:n1');
    expect(parsed.issuer).toBe('CN=test-ca');
  });

  test('are valid only for the given host names and IP addresses', async () => {
    const hosts = ['localhost', 'kubernetes.default.svc', '127.0.0.1', '10.200.255.1'];
    const { certificate } = await issue(authority, { commonName: 'api', hosts });
    const parsed = new X509Certificate(certificate);
    expect(parsed.checkHost('kubernetes.default.svc')).toBe('kubernetes.default.svc');
    expect(parsed.checkIP('10.200.255.1')).toBe('10.200.255.1');
    expect(parsed.checkIP('10.200.255.2')).toBeUndefined();
  });

  test.each(['::1', 'fd6d:657a:200:255::11', '1:2:3:4:5:6:7:8'])('can name %s', async (address) => {
    const { certificate } = await issue(authority, { commonName: 'api', hosts: [address] });
    expect(new X509Certificate(certificate).checkIP(address)).toBe(address);
  });

  test('work for mutual TLS', async () => {
    const server = await issue(authority, { commonName: 'server', hosts: ['localhost'] });
    const client = await issue(authority, { commonName: 'client' });
    const ca = authority.certificate;
    const listener = createServer(
      { key: server.key, cert: server.certificate, ca, requestCert: true },
      (socket) => socket.end(String(socket.getPeerCertificate().subject.CN)),
    );
    await new Promise<void>((done) => listener.listen(0, '127.0.0.1', done));
    const address = listener.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const options = { port, host: '127.0.0.1', servername: 'localhost', ca };
    const socket = connect({ ...options, key: client.key, cert: client.certificate });
    let heard = '';
    for await (const chunk of socket) heard += String(chunk);
    expect(heard).toBe('client');
    await new Promise((done) => listener.close(done));
  });
});
