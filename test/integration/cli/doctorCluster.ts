import { writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import type { Report } from '../../../cli/src/doctor/decideReport.ts';
import { adminAccess } from '../../../local-cluster/apiProbe.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { kubeconfig } from '../../../local-cluster/kubeconfig.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { eventually, OperatorCluster, type OperatorProcess } from '../operator/operatorCluster.ts';

const TIMEOUT_MS = 180_000;

/**
 * Room for eight Pods of one CPU, and a Helm release under an unusual name. The release's Pods are
 * simulated, and a real operator runs beside the cluster with the release's account.
 */
export class DoctorCluster {
  readonly all: OperatorCluster;
  readonly #options: { env: NodeJS.ProcessEnv; cwd: string; timeoutMs: number };

  private constructor(all: OperatorCluster, tools: readonly string[]) {
    this.all = all;
    const PATH = [...tools.map(dirname), process.env['PATH']].join(delimiter);
    const env = { ...process.env, PATH, KUBECONFIG: all.cluster.kubeconfigPath };
    this.#options = { env, cwd: REPOSITORY, timeoutMs: TIMEOUT_MS };
  }

  static async start(): Promise<DoctorCluster> {
    const { kubectl, helm } = await ensureAssets(['kubectl', 'helm']);
    const allocatable = { cpu: '4400m', memory: '8Gi', pods: '110' };
    return new DoctorCluster(await OperatorCluster.start({ scheduler: true, allocatable }), [
      kubectl,
      helm,
    ]);
  }

  /** Runs commands as an administrator would, in a checkout. */
  shell(...commands: readonly string[]): Promise<string> {
    return exec('sh', ['-ec', commands.join('\n')], this.#options);
  }

  async install(): Promise<OperatorProcess> {
    await this.shell(
      'helm install blue charts/mezzo -n platform --create-namespace --set crds.enabled=false,agent.enabled=false,operator.replicas=1',
    );
    const token = (await this.shell('kubectl create token blue-mezzo-operator -n platform')).trim();
    const { url, authority } = adminAccess(this.all.cluster);
    const file = join(this.all.cluster.dir, 'blue.kubeconfig');
    await writeFile(file, kubeconfig({ url, authority, user: 'operator', credentials: { token } }));
    const flags =
      '--namespace platform --without-agents --reclaim FairShare --reclaim-after-seconds 0 --reclaim-min-run-seconds 0';
    return await this.all.startOperator('operator', ['--kubeconfig', file, ...flags.split(' ')]);
  }

  doctor(...args: readonly string[]) {
    return tryExec(process.execPath, ['cli/mezzo.mjs', 'doctor', ...args], this.#options);
  }

  /** Runs the command until its report passes `verify`, because statuses follow changes late. */
  until<T extends Report>(
    verify: (report: T & { code: number | null }) => void,
    ...args: readonly string[]
  ): Promise<T> {
    const attempt = async (): Promise<T> => {
      const { code, stdout, stderr } = await this.doctor(...args, '-o', 'json');
      if (stderr !== '') throw new Error(stderr);
      const report = JSON.parse(stdout) as T;
      verify({ ...report, code });
      return report;
    };
    return eventually('the expected report', attempt, TIMEOUT_MS);
  }
}

const apply = (object: object): string => `echo '${JSON.stringify(object)}' | kubectl apply -f -`;

export const applyMezzo = (kind: string, name: string, spec: object): string =>
  apply({ apiVersion: 'mezzo.dev/v1alpha1', kind, metadata: { name }, spec });

/** `path` is `KIND/NAMESPACE/NAME`. */
export function applyWorkload(
  path: string,
  replicas: number,
  { cpu = '1', image = 'app:1', labels = {} } = {},
): string {
  const [kind, namespace, name] = path.split('/');
  const containers = [{ name: 'main', image, resources: { requests: { cpu } } }];
  const template = {
    metadata: { labels: { ...labels, app: name } },
    spec: { terminationGracePeriodSeconds: 1, containers },
  };
  const spec = { replicas, selector: { matchLabels: { app: name } }, template };
  return apply({ apiVersion: 'apps/v1', kind, metadata: { name, namespace }, spec });
}
