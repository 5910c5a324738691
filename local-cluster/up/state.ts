import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Cluster data that `status` and `down` need. Each field is saved as soon as its value is known.
 */
export interface ClusterState {
  readonly name: string;
  readonly dir: string;
  readonly startedAt: string;
  readonly kubeconfigPath: string;
  readonly apiUrl: string;
  readonly nodes: string;
  /**
   * The Kubernetes version. Absent for a user's own cluster, and for a cluster created by an
   * earlier Mezzo release.
   */
  readonly kubernetes?: string;
  /** True for a user's cluster, which must not be removed. */
  readonly foreign: boolean;
  /** True once a cluster without Mezzo (`--only cluster`) has fully started. */
  readonly isBare?: boolean;
  readonly schedulerUrl?: string;
  readonly metricsUrl?: string;
  /** URL of the web console. */
  readonly consoleUrl?: string;
  /** URL of each node's Mesos agent API, by node name. */
  readonly agentUrls?: Readonly<Record<string, string>>;
}

/** False if `up` was interrupted before it finished. Such a cluster cannot have been used. */
const isUsable = ({ isBare, schedulerUrl }: ClusterState): boolean =>
  isBare === true || schedulerUrl !== undefined;

/**
 * Whether the cluster finished starting and has at least one live process. Such a cluster may hold
 * user data.
 */
export const isRunning = (
  state: ClusterState | undefined,
  processes: readonly { readonly alive: boolean }[],
): state is ClusterState =>
  state !== undefined && isUsable(state) && processes.some(({ alive }) => alive);

const file = (dir: string): string => join(dir, 'cluster.json');

export async function writeState(state: ClusterState): Promise<void> {
  await mkdir(state.dir, { recursive: true });
  await writeFile(file(state.dir), `${JSON.stringify(state, null, 2)}\n`);
}

export async function readState(dir: string): Promise<ClusterState | undefined> {
  if (!existsSync(file(dir))) return undefined;
  return JSON.parse(await readFile(file(dir), 'utf8')) as ClusterState;
}
