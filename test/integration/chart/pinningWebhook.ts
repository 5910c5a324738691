import type { RequestListener } from 'node:http';
import { json } from 'node:stream/consumers';
import { type RunningServer, startServer } from '../../../common/http/server.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { silentLog as log } from '../../support/frameworkHarness.ts';

/** The metadata of a Pod that the webhook pins. */
export const PINNED = { labels: { pinned: 'true' } };

/** The labels of a Pod to which the webhook adds a sidecar instead. */
export const MESHED = { pinned: 'meshed' };

const PIN = { op: 'add', path: '/spec/nodeName', value: 'node-1' };
const SIDECAR = { name: 'mesh', image: 'mesh', resources: { requests: { cpu: '100m' } } };
const INJECT = { op: 'add', path: '/spec/containers/-', value: SIDECAR };

const app: RequestListener = (request, reply) =>
  void json(request).then((body) => {
    const { request: asked, ...review } = body as { request: { uid: string; object: Pod } };
    const isMeshed = asked.object.metadata.labels?.['pinned'] === MESHED.pinned;
    const patch = btoa(JSON.stringify([isMeshed ? INJECT : PIN]));
    const response = { uid: asked.uid, allowed: true, patchType: 'JSONPatch', patch };
    reply.setHeader('Content-Type', 'application/json');
    return reply.end(JSON.stringify({ ...review, response }));
  });

/** Installs a webhook that gives Pods a node or a sidecar. Its name makes the API server call it after the gate. */
export async function startPinning(cluster: TestCluster, tlsDir: string): Promise<RunningServer> {
  const clock = createSystemClock();
  const server = await startServer({ app, host: '127.0.0.1', port: 0, tlsDir, clock, log });
  const webhook = {
    name: 'pin.example.org',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: {
      url: `https://127.0.0.1:${server.port}`,
      caBundle: btoa(cluster.pki.authority.certificate),
    },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    objectSelector: { matchExpressions: [{ key: 'pinned', operator: 'Exists' }] },
  };
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: 'pin' },
      webhooks: [webhook],
    }),
  );
  return server;
}
