import { joinHostPort } from '../common/model/addresses.ts';
import { type ApiAccess, apiGet } from './apiProbe.ts';
import { minorVersion, sharedGates } from './assets/kubernetesVersions.ts';
import { type ClusterPki, FRONT_PROXY } from './clusterPki.ts';
import { reportsWatchProgress } from './etcd.ts';
import { exec } from './support/exec.ts';
import { type Lifetime, type ManagedProcess, startProcess } from './support/managedProcess.ts';
import { waitForStart } from './support/waitForStart.ts';

export interface ApiServerOptions {
  readonly binary: string;
  readonly dir: string;
  readonly etcdUrl: string;
  readonly port: number;
  readonly pki: ClusterPki;
  readonly lifetime: Lifetime;
  /** The API server's address for Pods and nodes. */
  readonly advertiseAddress: string;
  readonly bindAddress: string;
  readonly serviceCidr: string;
  readonly extraArgs: readonly string[];
}

/** Starts kube-apiserver and waits until it is ready. */
export async function startApiServer(options: ApiServerOptions): Promise<ManagedProcess> {
  const process = await startProcess({
    name: 'kube-apiserver',
    command: options.binary,
    dir: options.dir,
    lifetime: options.lifetime,
    args: [...(await featureFlags(options)), ...flags(options)],
  });
  try {
    await waitReady(options, process);
  } catch (error) {
    await process.kill('SIGKILL');
    throw error;
  }
  return process;
}

/** Returns the feature flags that depend on the API server version and the etcd version. */
async function featureFlags({ binary, etcdUrl }: ApiServerOptions): Promise<readonly string[]> {
  const version = await exec(binary, ['--version']);
  const minor = minorVersion(version);
  // MutatingAdmissionPolicy, which lets users write `cpus: 0.5`, is beta and off in 1.34 and 1.35.
  const mutatingPolicies = [
    '--feature-gates=MutatingAdmissionPolicy=true',
    '--runtime-config=admissionregistration.k8s.io/v1beta1=true',
  ];
  return [
    ...(minor === 34 || minor === 35 ? mutatingPolicies : []),
    ...sharedGates(version),
    ...(minor === 37 ? ['--runtime-config=scheduling.k8s.io/v1beta1=true'] : []),
    // With an old etcd, the API server would accept a streaming list and then fail it, which stalls
    // kwok.
    ...((await reportsWatchProgress(etcdUrl)) ? [] : ['--feature-gates=WatchList=false']),
  ];
}

async function waitReady(options: ApiServerOptions, process: ManagedProcess): Promise<void> {
  const access: ApiAccess = {
    url: `https://${joinHostPort(options.bindAddress, options.port)}`,
    authority: options.pki.authority.certificate,
    credentials: options.pki.admin,
  };
  const ready = async () => {
    const { status, body } = await apiGet(access, '/readyz');
    if (status === 200) return true;
    const missing = body.match(/^\[-\].*/gm)?.join(', ') ?? body.slice(0, 300);
    throw new Error(`/readyz answered ${status}: ${missing}`);
  };
  const processes = [process];
  await waitForStart('kube-apiserver', ready, { processes });
  // Tests and `apply` need the default namespace. The API server creates it in a start-up hook.
  const namespace = async () =>
    (await apiGet(access, '/api/v1/namespaces/default')).status === 200 ? true : undefined;
  await waitForStart('namespace default', namespace, { processes });
}

function flags(options: ApiServerOptions): readonly string[] {
  const { pki } = options;
  return [
    `--etcd-servers=${options.etcdUrl}`,
    `--secure-port=${options.port}`,
    `--bind-address=${options.bindAddress}`,
    `--advertise-address=${options.advertiseAddress}`,
    '--endpoint-reconciler-type=none',
    `--tls-cert-file=${pki.path('apiserver.crt')}`,
    `--tls-private-key-file=${pki.path('apiserver.key')}`,
    `--client-ca-file=${pki.path('ca.crt')}`,
    `--kubelet-certificate-authority=${pki.path('ca.crt')}`,
    `--kubelet-client-certificate=${pki.path('kubelet-client.crt')}`,
    `--kubelet-client-key=${pki.path('kubelet-client.key')}`,
    '--kubelet-preferred-address-types=InternalIP',
    `--requestheader-client-ca-file=${pki.path('ca.crt')}`,
    `--requestheader-allowed-names=${FRONT_PROXY}`,
    '--requestheader-username-headers=X-Remote-User',
    '--requestheader-group-headers=X-Remote-Group',
    '--requestheader-extra-headers-prefix=X-Remote-Extra-',
    `--proxy-client-cert-file=${pki.path(`${FRONT_PROXY}.crt`)}`,
    `--proxy-client-key-file=${pki.path(`${FRONT_PROXY}.key`)}`,
    '--authorization-mode=Node,RBAC',
    '--enable-admission-plugins=NodeRestriction',
    '--allow-privileged=true',
    `--service-cluster-ip-range=${options.serviceCidr}`,
    '--service-account-issuer=https://kubernetes.default.svc',
    `--service-account-key-file=${pki.path('service-accounts.pub')}`,
    `--service-account-signing-key-file=${pki.path('service-accounts.key')}`,
    ...options.extraArgs,
  ];
}
