import { relative } from 'node:path';
import { ensureAssets } from '../assets/ensure.ts';
import { type Kubectl, kubectlFor } from '../kubectl.ts';
import { calling } from './calling.ts';
import { readWorkload, renderTable } from './jobTable.ts';
import { kubectlHint } from './kubectlHint.ts';
import { findProcesses } from './processes.ts';
import type { ClusterState } from './state.ts';
import { loginLink } from './webConsole.ts';

export interface Report {
  readonly text: string;
  /** Whether all started processes are running and the API server responds. */
  readonly healthy: boolean;
}

/** Formats the running processes, and the jobs with their tasks. */
export async function report(state: ClusterState): Promise<Report> {
  const assets = { kubernetes: state.kubernetes };
  const kubectl = await kubectlFor(state.kubeconfigPath, assets);
  const processes = await findProcesses(state.dir);
  const dead = processes.filter(({ alive }) => !alive);
  const table = await tableOrError(state, kubectl);
  const { kubectl: binary } = await ensureAssets(['kubectl'], assets);
  const lines: readonly (readonly [label: string, value: string | undefined])[] = [
    ['kubeconfig', `export KUBECONFIG=${state.kubeconfigPath}`],
    ['kubectl', kubectlHint(binary)],
    ['web console', state.consoleUrl && (await loginLink(state.dir, state.consoleUrl))],
    ['API server', state.apiUrl],
    ['Kubernetes', state.kubernetes],
    ['nodes', state.nodes],
    ['scheduler API', state.schedulerUrl && `${state.schedulerUrl}/api/v1/scheduler`],
    ['metrics', state.metricsUrl && `${state.metricsUrl}/metrics`],
    ...Object.entries(state.agentUrls ?? {}).map(
      ([node, url]) => [`agent ${node}`, `${url}/state`] as const,
    ),
    ['state and logs', `${state.dir} (*.log)`],
    ['processes', `${processes.length - dead.length} of ${processes.length} run`],
    ['not running', dead.map(({ pidPath }) => nameIn(state.dir, pidPath)).join(', ') || undefined],
  ];
  const shown = lines.filter(([, value]) => value !== undefined);
  const width = Math.max(...shown.map(([label]) => label.length));
  const head = shown.map(([label, value]) => `  ${label.padEnd(width)}  ${value}`);
  const title = `Mezzo "${state.name}", since ${state.startedAt}`;
  const [up, down] = [calling('up', state), calling('down', state)];
  const remedy =
    dead.length === 0
      ? []
      : ['', `${up} restarts the exited processes; ${down} removes the cluster.`];
  const text = `${[title, ...head, '', table.text, ...remedy].join('\n').trimEnd()}\n`;
  return { text, healthy: dead.length === 0 && table.ok };
}

/** Returns a process's display name from its pid file path, such as `mezzo-node-1/kubelet`. */
const nameIn = (dir: string, pidPath: string): string =>
  relative(dir, pidPath).replace(/\.pid$/, '');

async function tableOrError(
  state: ClusterState,
  kubectl: Kubectl,
): Promise<{ ok: boolean; text: string }> {
  try {
    if (state.schedulerUrl !== undefined) {
      return { ok: true, text: renderTable(await readWorkload(kubectl)) };
    }
    await kubectl(['get', '--raw', '/readyz', '--request-timeout=5s']);
    return { ok: true, text: '' };
  } catch (error) {
    const last = error instanceof Error ? error.message.trim().split('\n').at(-1) : String(error);
    return { ok: false, text: `No answer from the API server: ${last}` };
  }
}
