import { chmod, mkdir } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { writeNodeRootfs } from '../../../local-cluster/images/nodeRootfs.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { type ChartCluster, installChart, NAMESPACE } from '../../e2e/chart/cluster.ts';
import { codeBlocksIn } from '../../support/codeBlocks.ts';
import { standInImage } from '../images/standInImage.ts';

const HOST = `mezzo.${NAMESPACE}`;
const VALUES = [
  'service.clusterIP=,agent.reportUrl=,helmTest.operatorUrl=',
  'operator.sharing.reclaim=FairShare,operator.sharing.minRunSeconds=20',
];
export const WEB_CPU_MILLIS = 200;

/** Runs commands as a reader of a page would, but with the cluster's folder in place of /tmp. */
async function type({ scratch, kubeconfigPath }: ChartCluster, commands: string): Promise<void> {
  const { kubectl } = await ensureAssets(['kubectl']);
  const PATH = [dirname(kubectl), process.env['PATH']].join(delimiter);
  await exec('sh', ['-ec', commands.replaceAll('/tmp/', `${scratch}/`)], {
    cwd: REPOSITORY,
    env: { ...process.env, PATH, KUBECONFIG: kubeconfigPath },
    timeoutMs: 5 * 60_000,
  });
}

export async function installMezzo(cluster: ChartCluster): Promise<void> {
  await installChart(cluster, ...VALUES.map((values) => `--set=${values}`));
}

/** Follows the example's README, which also adds the item `1`. */
export async function installQueue(cluster: ChartCluster): Promise<void> {
  const image = await standInImage({
    name: 'node-slim',
    config: { tags: ['docker.io/library/node:24-slim'], env: { PATH: '/usr/local/bin:/bin' } },
    sources: [process.execPath],
    fill: writeNodeRootfs,
  });
  await cluster.realNodes?.importImage(image);
  await type(cluster, codeBlocksIn('examples/work-queue/README.md', 'sh').at(-1) ?? 'false');
}

/** Gives the workers a ConfigMap, a token and a claim. Returns the claim's folder, which all nodes see. */
export async function extendTemplate(cluster: ChartCluster): Promise<string> {
  const folder = join(cluster.scratch, 'data');
  await mkdir(folder);
  await chmod(folder, 0o777);
  await cluster.apply(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: data}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], hostPath: {path: ${folder}, type: Directory}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: work-queue}
spec: {storageClassName: "", volumeName: data, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: worker, namespace: work-queue}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: worker, namespace: work-queue}
data:
  work.sh: |
    test -s /var/run/secrets/kubernetes.io/serviceaccount/token
    echo $1 >> /data/runs
    until test -e /data/end-$1; do sleep 2; done
`);
  const patch = `
- op: replace
  path: /spec/templates/0/podTemplate/spec
  value:
    serviceAccountName: worker
    containers:
      - {name: task, image: "${BUSYBOX_IMAGE}", volumeMounts: [{name: data, mountPath: /data}, {name: app, mountPath: /app}]}
    volumes: [{name: data, persistentVolumeClaim: {claimName: data}}, {name: app, configMap: {name: worker}}]`;
  await type(cluster, `kubectl -n work-queue patch framework work-queue --type=json -p '${patch}'`);
  return folder;
}

/** Starts a Deployment that wants the whole cluster, in a role of its own. */
export async function installShop(cluster: ChartCluster): Promise<void> {
  await cluster.apply(`
apiVersion: v1
kind: Namespace
metadata: {name: shop, annotations: {mezzo.dev/role: shop}}
---
{apiVersion: mezzo.dev/v1alpha1, kind: Role, metadata: {name: shop}, spec: {path: shop}}`);
  await admitNamespace(cluster, 'shop');
  await cluster.apply(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 20
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: web, image: "${BUSYBOX_IMAGE}", command: [sleep, 1d], resources: {requests: {cpu: ${WEB_CPU_MILLIS}m, memory: 16Mi}}}`);
}

/** Runs the sweep in the namespace `default`. It uses the image and the `ca.crt` of `installQueue`. */
export async function installSweep(cluster: ChartCluster): Promise<void> {
  await type(
    cluster,
    `npx esbuild examples/sweep/main.ts --bundle --platform=node --format=esm --outfile=/tmp/main.mjs
    kubectl create configmap sweep --from-file=/tmp/main.mjs --from-file=/tmp/ca.crt
    kubectl create clusterrolebinding sweep --clusterrole=cluster-admin --serviceaccount=default:default`,
  );
  await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: sweep}
spec:
  containers:
    - name: sweep
      image: node:24-slim
      command: [node, /app/main.mjs, "https://${HOST}:8443", /tmp/sweep, sleep 5]
      env: [{name: TOKEN_FILE, value: /app/token}, {name: NODE_EXTRA_CA_CERTS, value: /app/ca.crt}]
      volumeMounts: [{name: app, mountPath: /app}]
  volumes:
    - {name: app, projected: {sources: [{configMap: {name: sweep}}, {serviceAccountToken: {audience: mezzo, path: token}}]}}`);
}
