// Does only what every operator must do under the load: it caches the Pods, reads the usage
// reports, and answers each end of a task with one Pod. It decides nothing.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer, request } from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { parseObject, prepare } from '../../common/kube/objects.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { createPartSharing } from '../../operator/src/runtime/shareParts.ts';

interface Page {
  readonly metadata: { readonly continue: string; readonly resourceVersion: string };
  readonly items: readonly Pod[];
}

const flag = (name: string): string => process.argv[process.argv.indexOf(`--${name}`) + 1] ?? '';
const { clusters } = JSON.parse(readFileSync(flag('kubeconfig'), 'utf8')) as {
  clusters: [{ cluster: { server: string } }];
};
const pods = new Map<string | undefined, Pod>();
const shareParts = createPartSharing();
const pem = (name: string): string => readFileSync(join(flag('tls-dir'), name), 'utf8');
const [ca, cert, key] = [pem('ca.crt'), pem('tls.crt'), pem('tls.key')];

async function call(path: string, body?: object): Promise<IncomingMessage> {
  const method = body === undefined ? 'GET' : 'POST';
  const sent = request(`${clusters[0].cluster.server}/api/v1/${path}`, { method, ca });
  return (await once(sent.end(JSON.stringify(body)), 'response'))[0] as IncomingMessage;
}

function store(pod: Pod): void {
  shareParts(prepare<Pod>(PODS, pod));
  pods.set(pod.metadata.uid, pod);
}

/** Stores all Pods from this page on, and returns the version of the list. */
async function list(page = ''): Promise<string> {
  const { metadata, items } = (await json(await call(`pods?limit=500${page}`))) as Page;
  for (const pod of items) store(pod);
  return metadata.continue ? list(`&continue=${metadata.continue}`) : metadata.resourceVersion;
}

async function replace({ status: _status, ...pod }: Pod): Promise<void> {
  const { name, namespace, labels, annotations, ownerReferences } = pod.metadata;
  const metadata = { name: `${name}-next`, namespace, labels, annotations, ownerReferences };
  await json(await call(`namespaces/${namespace}/pods`, { ...pod, metadata }));
}

createInterface(await call(`pods?watch=true&resourceVersion=${await list()}`)).on(
  'line',
  (line) => {
    const { type, object } = parseObject(PODS, line) as { type: string; object: Pod };
    if (type === 'DELETED') pods.delete(object.metadata.uid);
    else if (type !== 'BOOKMARK') store(object);
    if (type === 'DELETED' || object.status?.phase === 'Failed') void replace(object);
  },
);

createServer({ cert, key, keepAliveTimeout: 0 }, (incoming, response) => {
  void json(incoming).then(() => response.writeHead(202, { 'content-length': 0 }).end());
}).listen(Number(flag('http-port')), '127.0.0.1');
