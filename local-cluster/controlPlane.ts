import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { joinHostPort } from '../common/model/addresses.ts';
import { startApiServer } from './apiServer.ts';
import { ensureAssets } from './assets/ensure.ts';
import { chooseKubernetes, sharedGates } from './assets/kubernetesVersions.ts';
import type { AssetOptions } from './assets/types.ts';
import { type ClusterPki, createClusterPki } from './clusterPki.ts';
import type { ServedCluster } from './controllerManager.ts';
import { startControllerManager } from './controllerManager.ts';
import { type Etcd, restoreBackup, startEtcd } from './etcd.ts';
import { kubeconfig } from './kubeconfig.ts';
import { addressIn, type IpFamily } from './nodes/addressPlan.ts';
import { createNodeNetwork, type NodeNetwork } from './nodes/nodeNetwork.ts';
import { freePorts } from './support/freePorts.ts';
import type { Lifetime, ManagedProcess } from './support/managedProcess.ts';
import { startProcess } from './support/managedProcess.ts';

export interface ControlPlaneOptions {
  /**
   * State folder: certificates, kubeconfig, etcd's data, logs, pid files. Files of an earlier
   * cluster are deleted.
   */
  readonly dir: string;
  /**
   * Whether to run kube-controller-manager: service accounts, garbage collection, node health
   * (default: yes).
   */
  readonly controllerManager?: boolean;
  /**
   * Whether to run kube-scheduler, which is needed for Pods that Mezzo does not schedule (default:
   * no).
   */
  readonly scheduler?: boolean;
  /** With `parent` (the default), all processes exit when this process does. */
  readonly lifetime?: Lifetime;
  /**
   * Whether to create the network for real nodes. The API server then listens on that network.
   * Requires Linux and root.
   */
  readonly network?: boolean;
  /** The only family of that network: of nodes, Pods and Services (default: IPv4). */
  readonly ipFamily?: IpFamily;
  readonly assets?: AssetOptions;
  /** Further flags of kube-apiserver, e.g. `--max-requests-inflight=5`. */
  readonly apiServerArgs?: readonly string[];
  readonly controllerManagerArgs?: readonly string[];
}

export interface ControlPlane {
  readonly dir: string;
  readonly url: string;
  readonly port: number;
  readonly advertiseAddress: string;
  readonly serviceCidr: string;
  readonly kubeconfigPath: string;
  /** The administrator's kubeconfig as text. */
  readonly kubeconfig: string;
  readonly pki: ClusterPki;
  readonly lifetime: Lifetime;
  readonly network: NodeNetwork | undefined;
  /** Returns the process ids of the running components, by name. */
  pids(): Readonly<Record<string, number>>;
  /** Kills the API server with SIGKILL; its port stays reserved for the restart. */
  killApiServer(): Promise<void>;
  /**
   * Starts the API server again on the same port (killing it first if it runs); waits until ready.
   */
  restartApiServer(extraArgs?: readonly string[]): Promise<void>;
  /** Compacts etcd: deletes all old revisions. */
  compactEtcd(): Promise<void>;
  /** Backs up all objects. */
  backUpEtcd(): Promise<void>;
  /** Restores the last backup; kills and restarts the API server and etcd. */
  restoreEtcd(): Promise<void>;
  /** Stops every process; keeps the folder. */
  stop(): Promise<void>;
}

type Binaries = Record<'etcd' | 'kube-apiserver', string>;

const LOOPBACK = '127.0.0.1';
const DEFAULT_SERVICE_CIDR = '10.96.0.0/16';

/** Starts etcd, kube-apiserver and kube-controller-manager on free ports of this machine. */
export async function startControlPlane(options: ControlPlaneOptions): Promise<ControlPlane> {
  const { dir, lifetime = 'parent', ipFamily = 'IPv4', assets } = options;
  const binaries = await ensureAssets(['etcd', 'kube-apiserver'], assets);
  await rm(join(dir, 'etcd'), { recursive: true, force: true });
  await mkdir(dir, { recursive: true });
  const network =
    options.network === true
      ? await createNodeNetwork({ dir, lifetime, ipFamily, assets })
      : undefined;
  try {
    return await startOn(network, binaries, options);
  } catch (error) {
    await network?.stop();
    throw error;
  }
}

async function startOn(
  network: NodeNetwork | undefined,
  binaries: Binaries,
  options: ControlPlaneOptions,
): Promise<ControlPlane> {
  const { dir, lifetime = 'parent' } = options;
  const advertiseAddress = network?.hostAddress ?? LOOPBACK;
  const serviceCidr = network?.serviceCidr ?? DEFAULT_SERVICE_CIDR;
  const [clientPort = 0, peerPort = 0, port = 0, managerPort = 0] = await freePorts(4);
  const pki = await createClusterPki(join(dir, 'pki'), apiHosts(advertiseAddress, serviceCidr));
  const etcdOptions = { binary: binaries.etcd, dir, clientPort, peerPort, lifetime };
  let etcd: Etcd = await startEtcd(etcdOptions);
  const serve = (extraArgs: readonly string[]) =>
    startApiServer({
      binary: binaries['kube-apiserver'],
      bindAddress: advertiseAddress,
      dir,
      etcdUrl: etcd.url,
      port,
      pki,
      lifetime,
      advertiseAddress,
      serviceCidr,
      extraArgs: [...(options.apiServerArgs ?? []), ...extraArgs],
    });
  const running: { api?: ManagedProcess } = {};
  const controllers: ManagedProcess[] = [];
  const url = `https://${joinHostPort(advertiseAddress, port)}`;
  const access = { url, authority: pki.authority.certificate };
  const admin = kubeconfig({ ...access, user: 'admin', credentials: pki.admin });
  const kubeconfigPath = join(dir, 'kubeconfig');
  const stop = async () => {
    await Promise.all(controllers.map((controller) => controller.stop(3_000)));
    await running.api?.stop(3_000);
    await etcd.process.stop(3_000);
    await network?.stop();
  };
  try {
    await writeFile(kubeconfigPath, admin, { mode: 0o600 });
    running.api = await serve([]);
    const server = { dir, url, pki, lifetime, assets: options.assets };
    if (options.controllerManager !== false) {
      const { controllerManagerArgs: args } = options;
      controllers.push(await startControllerManager(server, managerPort, args));
    }
    if (options.scheduler === true) controllers.push(await startScheduler(server));
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    dir,
    url,
    port,
    advertiseAddress,
    serviceCidr,
    kubeconfigPath,
    pki,
    lifetime,
    network,
    stop,
    kubeconfig: admin,
    pids: () => pidsOf([etcd.process, running.api, ...controllers]),
    killApiServer: async () => running.api?.kill('SIGKILL'),
    restartApiServer: async (extraArgs = []) => {
      await running.api?.kill('SIGKILL');
      running.api = await serve(extraArgs);
    },
    compactEtcd: () => etcd.compact(),
    backUpEtcd: () => etcd.backUp(),
    restoreEtcd: async () => {
      await running.api?.kill('SIGKILL');
      await etcd.process.kill('SIGKILL');
      await restoreBackup(dir);
      etcd = await startEtcd(etcdOptions);
      running.api = await serve([]);
    },
  };
}

function pidsOf(processes: readonly (ManagedProcess | undefined)[]): Record<string, number> {
  const live = processes.filter((child) => child !== undefined && child.ended() === undefined);
  return Object.fromEntries(live.map((child) => [child?.name, child?.pid]));
}

/** All names and addresses of the API server. */
function apiHosts(advertiseAddress: string, serviceCidr: string): readonly string[] {
  const names = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];
  const full = 'kubernetes.default.svc.cluster.local';
  const serviceAddress = addressIn(serviceCidr, 1);
  return ['localhost', ...names, full, LOOPBACK, serviceAddress, advertiseAddress];
}

/**
 * Starts kube-scheduler. Mezzo normally sets a task's node itself. It leaves placement to
 * kube-scheduler only if kube-scheduler must bind the task's volume claims.
 */
export async function startScheduler(
  { dir, url, pki, lifetime, assets }: ServedCluster,
  extraArgs: readonly string[] = [],
): Promise<ManagedProcess> {
  const { 'kube-scheduler': command } = await ensureAssets(['kube-scheduler'], assets);
  const user = 'system:kube-scheduler';
  const credentials = await pki.issueTo('scheduler', { commonName: user });
  const path = join(dir, 'scheduler.kubeconfig');
  const access = { url, authority: pki.authority.certificate };
  await writeFile(path, kubeconfig({ ...access, user, credentials }), { mode: 0o600 });
  return startProcess({
    name: 'kube-scheduler',
    command,
    dir,
    lifetime,
    args: [
      `--kubeconfig=${path}`,
      '--leader-elect=false',
      ...sharedGates(chooseKubernetes(assets?.kubernetes)),
      '--secure-port=0', // disable the listener, which has no clients
      ...extraArgs,
    ],
  });
}
