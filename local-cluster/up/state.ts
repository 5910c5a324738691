import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The data about a cluster that `status` and `down` need; written as soon as it is known. */
export interface ClusterState {
  readonly name: string;
  readonly dir: string;
  readonly startedAt: string;
  readonly kubeconfigPath: string;
  readonly apiUrl: string;
  readonly nodes: string;
  /** The version of Kubernetes; absent for a user's cluster, and for one of an earlier release. */
  readonly kubernetes?: string;
  /** True for a user's cluster, which must not be removed. */
  readonly foreign: boolean;
  /** True once all of a cluster without Mezzo runs (`--only cluster`). */
  readonly isBare?: boolean;
  readonly schedulerUrl?: string;
  readonly metricsUrl?: string;
  /** Of the web console. */
  readonly consoleUrl?: string;
  /** The agents' addresses for the API of Mesos agents, by node. */
  readonly agentUrls?: Readonly<Record<string, string>>;
}

/** False for what `up` left behind when it ended on the way: nobody has worked with it. */
const isUsable = ({ isBare, schedulerUrl }: ClusterState): boolean =>
  isBare === true || schedulerUrl !== undefined;

/** Whether this is a cluster with somebody's objects in it, even if some of its processes have ended. */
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
