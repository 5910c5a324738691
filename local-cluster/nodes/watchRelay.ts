import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { ControlPlane } from '../controlPlane.ts';

export interface WatchRelay {
  readonly url: string;
  stop(): void;
}

const HOST = '127.0.0.1';
const WATCH_SECONDS = '86400';

/**
 * Relays the requests of the cluster's administrator, and keeps their watches from ending: they get
 * a timeout of a day, and their events are buffered for a slow reader.
 *
 * kwok begins every new watch with all Pods. With thousands of them it falls behind, so the API server
 * ends that watch too, and this repeats for as long as Pods change.
 * Source: kwok 0.8, `pkg/utils/informer`, `Option.setup`.
 */
export async function startWatchRelay({
  url,
  pki,
}: Pick<ControlPlane, 'url' | 'pki'>): Promise<WatchRelay> {
  const ca = pki.authority.certificate;
  const own = await pki.issueTo('watch-relay', { commonName: 'watch-relay', hosts: [HOST] });
  const { key, certificate: cert } = pki.admin;
  const agent = new Agent({ ca, key, cert, keepAlive: true });
  const tls = { ca, key: own.key, cert: own.certificate, requestCert: true };
  const server = createServer({ ...tls, keepAliveTimeout: 0 }, (incoming, outgoing) => {
    const { method, headers } = incoming;
    const path = incoming.url?.replace(/\b(timeoutSeconds=)\d+/, `$1${WATCH_SECONDS}`);
    const relayed = request(url, { method, path, headers, agent }, (answer) => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
      if (path !== incoming.url) outgoing.flushHeaders();
      answer.on('data', (chunk) => outgoing.write(chunk));
      answer.on('close', () => outgoing.end());
    });
    relayed.on('error', () => outgoing.destroy());
    outgoing.on('close', () => outgoing.writableEnded || relayed.destroy());
    incoming.pipe(relayed);
  });
  const { fingerprint256 } = new X509Certificate(cert);
  server.prependListener('secureConnection', (socket) => {
    if (socket.getPeerCertificate().fingerprint256 !== fingerprint256) socket.destroy();
  });
  await once(server.listen(0, HOST), 'listening');
  return {
    url: `https://${HOST}:${(server.address() as AddressInfo).port}`,
    stop() {
      server.close().closeAllConnections();
      agent.destroy();
    },
  };
}
