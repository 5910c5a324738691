import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { adminAccess, createAll } from '../../../local-cluster/apiProbe.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { goModuleDir } from '../../../local-cluster/assets/goBuild.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { withFileLock } from '../../../local-cluster/support/fileLock.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { cacheRoot } from '../../../local-cluster/support/paths.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { startRelay } from './startRelay.ts';

const ARGO = [
  {
    name: 'argo-workflows',
    module: 'github.com/argoproj/argo-workflows/v4',
    crds: 'manifests/base/crds/minimal',
  },
  { name: 'argo-rollouts', module: 'github.com/argoproj/argo-rollouts', crds: 'manifests/crds' },
] as const;

/**
 * Argo's controllers listen on all addresses, and have no flag against that. So each program gets a
 * network with only a loopback device, from which it reaches nothing but the API server.
 */
const ISOLATION = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--'];
const INSTALL_MS = 20 * 60_000;

const beside = (file: string): string => join(import.meta.dirname, file);

export interface Python {
  readonly command: string;
  /** The folder with Airflow and its dependencies. */
  readonly packages: string;
}

/** Builds Argo's controllers and installs Airflow, unless the cache has them. */
export async function installPrograms(log: (line: string) => void): Promise<Python> {
  const describe = ['-c', 'import pip, sys; print(sys.executable); print(sys.version)'];
  const [python] = await Promise.all([
    exec('python3', describe),
    exec('unshare', [...ISOLATION, 'ip', 'link']),
  ]).catch((cause: unknown) => {
    throw new Error(
      'This drill needs Linux with user namespaces, unshare, ip, and python3 with pip',
      { cause },
    );
  });
  const [command = ''] = python.split('\n');
  const requirements = beside('requirements.txt');
  const hash = createHash('sha256')
    .update(python)
    .update(await readFile(requirements));
  const packages = join(cacheRoot(), 'python', `airflow-${hash.digest('hex').slice(0, 16)}`);
  await withFileLock(`${packages}.lock`, { timeoutMs: INSTALL_MS }, async () => {
    if (existsSync(packages)) return;
    log(`pip installs Airflow into ${packages}`);
    const partial = `${packages}.partial`;
    await rm(partial, { recursive: true, force: true });
    const flags = ['--no-deps', '--no-compile', `--target=${partial}`, '-r', requirements];
    await exec(command, ['-m', 'pip', 'install', ...flags], { timeoutMs: INSTALL_MS });
    await rename(partial, packages);
  });
  await ensureAssets(
    ARGO.map(({ name }) => name),
    { log },
  );
  return { command, packages };
}

/** Runs the programs of other projects against one cluster. */
export class Programs {
  readonly started: ManagedProcess[] = [];
  readonly #cluster: TestCluster;
  readonly #python: Python;
  #relay: Promise<void> | undefined;

  constructor(cluster: TestCluster, python: Python) {
    this.#cluster = cluster;
    this.#python = python;
  }

  async startArgo(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.kubectl(['create', 'configmap', 'workflow-controller-configmap']);
    for (const { name, module, crds } of ARGO) {
      const dir = join(await goModuleDir(name, module), crds);
      for (const file of (await readdir(dir)).filter((each) => /^argoproj|-crd\./.test(each)))
        await createAll(
          adminAccess(cluster),
          '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
          [load(await readFile(join(dir, file), 'utf8')) as object],
        );
    }
    await cluster.kubectl([
      'wait',
      'crd',
      '--all',
      '--for=condition=Established',
      '--timeout=100s',
    ]);
    const paths = await ensureAssets(ARGO.map(({ name }) => name));
    await this.#start('argo-workflows', [paths['argo-workflows']], {
      LEADER_ELECTION_DISABLE: 'true',
    });
    await this.#start('argo-rollouts', [paths['argo-rollouts'], '--leader-elect=false']);
  }

  /** Runs a KubernetesPodOperator for each task. Returns a reader of the results so far, by task. */
  async startAirflow(tasks: readonly object[]): Promise<() => Promise<Map<string, string>>> {
    const { command, packages } = this.#python;
    const words = [command, '-S', beside('runTasks.py'), JSON.stringify(tasks)];
    const { logPath } = await this.#start('airflow', words, { PYTHONPATH: packages });
    return async () => {
      const lines = (await readFile(logPath, 'utf8')).matchAll(/^RESULT (\S+) (.*)$/gm);
      return new Map([...lines].map(([, task = '', result = '']) => [task, result]));
    };
  }

  async #start(name: string, words: readonly string[], env = {}): Promise<ManagedProcess> {
    const { dir, url, kubeconfigPath } = this.#cluster;
    const [path, { hostname, port }] = [join(dir, 'api.sock'), new URL(url)];
    this.#relay ??= startRelay({ path }, { host: hostname, port: Number(port) });
    await this.#relay;
    const child = await startProcess({
      name,
      command: 'unshare',
      args: [...ISOLATION, process.execPath, beside('isolated.ts'), path, port, ...words],
      env: { PATH: process.env['PATH'], HOME: dir, KUBECONFIG: kubeconfigPath, ...env },
      dir,
      lifetime: 'parent',
    });
    this.started.push(child);
    return child;
  }
}
