import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { adminAccess } from '../../../local-cluster/apiProbe.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { kubeconfig } from '../../../local-cluster/kubeconfig.ts';
import { type ExecResult, exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { admitNamespace, installGate } from '../../../local-cluster/up/gate.ts';
import {
  eventually,
  OperatorCluster,
  type OperatorProcess,
} from '../../integration/operator/operatorCluster.ts';
import {
  LAST_RELEASE,
  releasedChart,
  writeReleasedPackage,
  writeReleasedPrograms,
} from '../release.ts';
import { SESSION } from './session.ts';

export type Version = 'released' | 'today';

const HOME = '--namespace=mezzo-system';
const LOG_URL = '--log-url=https://logs.test/{pod}';
const TIMEOUT_MS = 180_000;

/**
 * A real API server with the whole chart of the last release or of today. The chart's Pods are
 * simulated, and the real operator of the same version runs beside the cluster with the chart's account.
 */
export class SkewCluster {
  readonly all: OperatorCluster;
  readonly #options: { env: NodeJS.ProcessEnv; timeoutMs: number };
  readonly #released: string;
  #operator: OperatorProcess | undefined;

  private constructor(all: OperatorCluster, tools: readonly string[]) {
    this.all = all;
    this.#released = join(all.cluster.dir, 'released');
    const PATH = [...tools.map(dirname), process.env['PATH']].join(delimiter);
    const env = { ...process.env, PATH, KUBECONFIG: all.cluster.kubeconfigPath };
    this.#options = { env, timeoutMs: TIMEOUT_MS };
  }

  static async start(): Promise<SkewCluster> {
    const { kubectl, helm } = await ensureAssets(['kubectl', 'helm']);
    const made = new SkewCluster(await OperatorCluster.start({ scheduler: true }), [kubectl, helm]);
    await writeReleasedPackage(LAST_RELEASE, made.#released);
    await writeReleasedPrograms(LAST_RELEASE, made.#released);
    // The chart brings its own.
    await made.kubectl('delete', 'customresourcedefinitions', '--all');
    return made;
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.all.cluster.kubectl(args);
  }

  /** Installs or upgrades the release, and replaces the operator. */
  async install(version: Version, gate: 'policy' | 'webhook'): Promise<void> {
    const { cluster } = this.all;
    await this.#operator?.process.stop(30_000);
    const isToday = version === 'today';
    const chart = isToday ? join(REPOSITORY, 'charts', 'mezzo') : releasedChart(LAST_RELEASE);
    const values = `--set=guests.gate=${gate},agent.enabled=false,operator.replicas=1`;
    // On simulated nodes, the hook that tries the new image never ends.
    const args = ['upgrade', '--install', 'mezzo', chart, HOME, values, '--no-hooks'];
    await exec('helm', args, this.#options);
    if (gate === 'webhook') {
      // The same webhooks, with the address of the operator on this machine.
      await this.kubectl('delete', 'mutatingwebhookconfigurations', '--all');
      await installGate(cluster, { webhook: true });
    }
    const flags = ['--without-agents', '--probe-gate=true', LOG_URL, '--quarantine-seconds=0'];
    const operator = await this.all.startOperator(
      `operator-${version}-${gate}`,
      [...flags, '--kubeconfig', await this.#account(), '--journal', join(cluster.dir, 'j.db')],
      isToday ? {} : { program: join(this.#released, 'operator.mjs') },
    );
    this.#operator = operator;
    await eventually('a leader', async () => (await operator.isLeading()) || undefined);
  }

  /** Writes a kubeconfig of the operator's account. */
  async #account(): Promise<string> {
    const token = await this.kubectl('create', 'token', 'mezzo-operator', HOME);
    const { url, authority } = adminAccess(this.all.cluster);
    const file = join(this.all.cluster.dir, 'operator.kubeconfig');
    const credentials = { token: token.trim() };
    await writeFile(file, kubeconfig({ url, authority, user: 'operator', credentials }));
    return file;
  }

  mezzo(version: Version, ...args: readonly string[]): Promise<ExecResult> {
    const folder = version === 'today' ? REPOSITORY : this.#released;
    return tryExec(process.execPath, [join(folder, 'cli/mezzo.mjs'), ...args], this.#options);
  }

  /** Plays the session in a new namespace. Returns each step that went otherwise, with its output. */
  async play(version: Version, team: string): Promise<readonly string[]> {
    await this.kubectl('apply', '-f', await this.#fileFor(team, 'team.yaml'));
    await admitNamespace(this.all.cluster, team);
    const node = await this.kubectl('get', 'nodes', '-o=jsonpath={.items[0].metadata.name}');
    const filled = (text: string) => text.replaceAll('TEAM', team).replaceAll('NODE', node);
    const faults: string[] = [];
    for (const [line, wanted, printed = /^/] of SESSION) {
      const words = filled(line)
        .split(' ')
        .map(async (word) => (word.startsWith('@') ? this.#fileFor(team, word.slice(1)) : word));
      const args = [...(await Promise.all(words)), '-n', team];
      const { code, stdout, stderr } = await this.mezzo(version, ...args);
      if (code !== wanted || !new RegExp(filled(printed.source)).test(stdout + stderr))
        faults.push(`mezzo ${line} exited with ${code}: ${stdout}${stderr}`);
    }
    // `doctor` would report the jobs that cannot start, and the deleted stage's namespace in the role.
    const patch = JSON.stringify({ spec: { namespaces: [team] } });
    await this.kubectl('patch', 'roles.mezzo.dev', team, '--type=merge', `--patch=${patch}`);
    await this.kubectl('delete', 'servicejobs', 'huge', 'large', '-n', team, '--ignore-not-found');
    return faults;
  }

  async #fileFor(team: string, name: string): Promise<string> {
    const own = join(import.meta.dirname, name);
    if (!existsSync(own)) return join(import.meta.dirname, '..', 'inputs', name);
    const path = join(this.all.cluster.dir, team, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, (await readFile(own, 'utf8')).replaceAll('TEAM', team));
    return path;
  }
}
