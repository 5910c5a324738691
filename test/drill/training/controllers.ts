import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { load, loadAll } from 'js-yaml';
import { adminAccess, createAll } from '../../../local-cluster/apiProbe.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { goModuleDir } from '../../../local-cluster/assets/goBuild.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { eventually } from '../../integration/operator/operatorCluster.ts';

const HOST = '127.0.0.1';

interface Controller {
  readonly name: 'jobset' | 'lws' | 'kuberay' | 'mpi-operator';
  readonly module: string;
  /** The folder of its CRDs in the module. */
  readonly crds: string;
  /** The manifest of its webhooks in the module. Such a controller takes a configuration file. */
  readonly webhooks?: string;
  readonly args?: readonly string[];
}

export const CONTROLLERS: readonly [jobSet: Controller, ...others: Controller[]] = [
  {
    name: 'jobset',
    module: 'sigs.k8s.io/jobset',
    crds: 'config/components/crd/bases',
    webhooks: 'config/components/webhook/manifests.yaml',
  },
  {
    name: 'lws',
    module: 'sigs.k8s.io/lws',
    crds: 'config/crd/bases',
    webhooks: 'config/webhook/manifests.yaml',
  },
  {
    name: 'kuberay',
    module: 'github.com/ray-project/kuberay/ray-operator',
    crds: 'config/crd/bases',
    args: ['--enable-leader-election=false', '--metrics-addr=0', '--health-probe-bind-address=0'],
  },
  // It listens on port 8080, and has no flag for that.
  {
    name: 'mpi-operator',
    module: 'github.com/kubeflow/mpi-operator',
    crds: 'manifests/base',
    args: ['--lock-namespace=kube-system', '--kube-api-qps=100'],
  },
];

/** Installs a controller's CRDs and webhooks, and starts it. Its plain HTTP calls go to `proxy`. */
export async function startController(
  cluster: TestCluster,
  { name, module, crds, webhooks, args = [] }: Controller,
  proxy: string,
): Promise<ManagedProcess> {
  const sources = await goModuleDir(name, module);
  await createCrds(cluster, join(sources, crds));
  return await startProcess({
    name,
    command: (await ensureAssets([name]))[name],
    args: webhooks
      ? [`--config=${await setUpWebhooks(cluster, name, join(sources, webhooks))}`]
      : args,
    env: {
      PATH: process.env['PATH'],
      KUBECONFIG: cluster.kubeconfigPath,
      HTTP_PROXY: proxy,
      NO_PROXY: HOST,
    },
    dir: cluster.dir,
    lifetime: 'parent',
  });
}

interface Crd {
  readonly spec: {
    readonly versions: readonly { readonly name: string; readonly storage: boolean }[];
  };
}

/** The schemas have megabytes, so only the stored versions are installed. */
async function createCrds(cluster: TestCluster, dir: string): Promise<void> {
  // controller-gen names these files GROUP_PLURAL.yaml.
  for (const file of (await readdir(dir)).filter((name) => name.includes('_'))) {
    const crd = load(await readFile(join(dir, file), 'utf8')) as Crd;
    const spec = { ...crd.spec, versions: crd.spec.versions.filter(({ storage }) => storage) };
    await createAll(
      adminAccess(cluster),
      '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      [{ ...crd, spec }],
    );
    const [group, plural] = file.replace('.yaml', '').split('_');
    await eventually(`the API of ${plural}`, () =>
      cluster.kubectl(['get', `--raw=/apis/${group}/${spec.versions[0]?.name}/${plural}`]),
    );
  }
}

interface Webhooks {
  readonly kind: string;
  readonly webhooks: readonly { readonly clientConfig: { readonly service: { path: string } } }[];
}

/** Registers the webhooks on a local port, and returns the configuration file that serves them. */
async function setUpWebhooks(cluster: TestCluster, name: string, file: string): Promise<string> {
  const [port] = await freePorts(1);
  const caBundle = Buffer.from(adminAccess(cluster).authority).toString('base64');
  for (const manifest of loadAll(await readFile(file, 'utf8')) as readonly Webhooks[]) {
    const webhooks = manifest.webhooks.map((webhook) => ({
      ...webhook,
      clientConfig: {
        caBundle,
        url: `https://${HOST}:${port}${webhook.clientConfig.service.path}`,
      },
    }));
    await createAll(
      adminAccess(cluster),
      `/apis/admissionregistration.k8s.io/v1/${manifest.kind.toLowerCase()}s`,
      [{ ...manifest, metadata: { name }, webhooks }],
    );
  }
  const configuration = {
    apiVersion: `config.${name}.x-k8s.io/v1alpha1`,
    kind: 'Configuration',
    leaderElection: { leaderElect: false },
    internalCertManagement: { enable: false },
    metrics: { bindAddress: '0' },
    health: { healthProbeBindAddress: '0' },
    webhook: { host: HOST, port, certDir: cluster.pki.dir },
  };
  const path = join(cluster.dir, `${name}.yaml`);
  await writeFile(path, JSON.stringify(configuration));
  return path;
}
