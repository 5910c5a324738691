import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';

export interface PodWebhook {
  stop(): void;
}

/** Registers a mutating webhook that applies a JSON patch to each new Pod with these labels. */
export async function startPodWebhook(
  cluster: TestCluster,
  matchLabels: Readonly<Record<string, string>>,
  patch: readonly object[],
): Promise<PodWebhook> {
  const subject = { commonName: 'webhook', hosts: ['127.0.0.1'] };
  const { key, certificate: cert } = await cluster.pki.issueTo('webhook', subject);
  const answer = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { request, ...type } = (await json(incoming)) as { request: { uid: string } };
    const change = { patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) };
    const response = { uid: request.uid, allowed: true, ...change };
    outgoing.setHeader('content-type', 'application/json');
    outgoing.end(JSON.stringify({ ...type, response }));
  };
  const server = createServer({ key, cert }, (incoming, outgoing) => {
    answer(incoming, outgoing).catch(() => outgoing.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const caBundle = btoa(cluster.pki.authority.certificate);
  const webhook = {
    name: 'pods.mezzo.test',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle },
    objectSelector: { matchLabels },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
  };
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: 'pods' },
      webhooks: [webhook],
    }),
  );
  return { stop: () => server.close().closeAllConnections() };
}
