import { join } from 'node:path';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Kubectl } from '../../../local-cluster/kubectl.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { type OperatorEndpoints, startOperator } from '../../../local-cluster/up/hostProcesses.ts';
import { installRelease } from '../../../local-cluster/up/release.ts';
import { clientFor } from '../../integration/kube/harness.ts';
import { ClusterWatch } from '../clusterWatch.ts';
import type { Drill, Finding } from '../drill.ts';
import type { Snapshot } from './podHistory.ts';

const STEP_MS = 10 * 60_000;

/** A cluster of two real nodes with 2 CPUs each, with Mezzo and the image of an example. */
export interface ExampleRun {
  readonly kubectl: Kubectl;
  readonly say: (line: string) => void;
  /** The history grows while the drill runs. */
  readonly history: readonly Snapshot[];
  /** Waits for a state of the Pods, prints how long that took, and returns the Pods. */
  readonly until: (
    state: string,
    isReached: (pods: readonly Pod[]) => boolean | Promise<boolean>,
  ) => Promise<readonly Pod[]>;
}

interface Example {
  readonly image: () => Promise<string>;
  readonly play: (run: ExampleRun) => Promise<readonly Finding[]>;
}

/** Returns kubectl's flag for a file below `examples`. */
export const exampleFile = (path: string): string =>
  `--filename=${join(REPOSITORY, 'examples', path)}`;

/** Makes the drill for a program that creates its own Pods. */
export const exampleDrill = ({ image, play }: Example): Drill => ({
  async run(say) {
    say("building a stand-in for the example's image, unless it is cached");
    const tarPath = await image();
    const cluster = await startTestCluster({ realNodes: 2, dns: true, scheduler: true });
    const { dir } = cluster;
    let operator: OperatorEndpoints | undefined;
    try {
      await cluster.realNodes?.importImage(tarPath);
      const { operator: kubeconfigPath } = await installRelease(cluster);
      operator = await startOperator({ dir, kubeconfigPath, lifetime: 'parent' });
      // The gate takes effect a few seconds after its installation.
      await admitNamespace(cluster, 'default');
      return await watchRun(cluster, say, play);
    } finally {
      await operator?.process.stop();
      await cluster.stop();
    }
  },
});

/** Records the cluster's Pods while `play` runs. If it throws, prints the state of the cluster. */
export async function watchRun(
  cluster: TestCluster,
  say: ExampleRun['say'],
  play: Example['play'],
): Promise<readonly Finding[]> {
  const watch = new ClusterWatch(clientFor(cluster));
  const history = watch.recordPods();
  const { kubectl } = cluster;
  const until: ExampleRun['until'] = async (state, isReached) => {
    const startMs = performance.now();
    const check = async () => {
      const pods = history.at(-1)?.pods ?? [];
      return (await isReached(pods)) ? pods : undefined;
    };
    const pods = await waitFor(state, check, { timeoutMs: STEP_MS, pollMs: 1_000 });
    say(`after ${Math.round((performance.now() - startMs) / 1000)} s: ${state}`);
    return pods;
  };
  try {
    return await play({ kubectl, say, history, until });
  } catch (error) {
    say(await kubectl(['get', 'events,mrole,pods', '--all-namespaces']).catch(String));
    throw error;
  } finally {
    await watch.stop();
  }
}
