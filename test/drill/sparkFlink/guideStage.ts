import { type ChartCluster, installChart, startChartCluster } from '../../e2e/chart/cluster.ts';
import type { Finding } from '../drill.ts';
import { type ExampleRun, watchRun } from '../guests/exampleDrill.ts';
import { GuideShell } from '../guideShell.ts';
import { checkout, readersEnvironment } from '../guides.ts';
import { withJava } from './guide.ts';

const VALUES = [
  '--set=service.clusterIP=,agent.reportUrl=,helmTest.operatorUrl=',
  '--set=operator.sharing.reclaim=FairShare,operator.sharing.minRunSeconds=20',
];

/** A cluster with the chart, and the shell of somebody who follows the guide on it. */
export interface GuideStage {
  readonly cluster: ChartCluster;
  readonly run: ExampleRun;
  readonly shell: GuideShell;
}

interface Options {
  readonly say: (line: string) => void;
  /** The tar files of the images that the nodes get. */
  readonly images: readonly string[];
  readonly realNodes: number;
}

/** Sets up a stage for `play`, and removes it afterwards. */
export async function onGuideStage(
  { say, images, realNodes }: Options,
  play: (stage: GuideStage) => Promise<readonly Finding[]>,
): Promise<readonly Finding[]> {
  const folder = await checkout();
  const env = await withJava(await readersEnvironment(say), folder);
  const cluster = await startChartCluster({ dns: true, realNodes });
  const shell = new GuideShell(folder, { ...env, KUBECONFIG: cluster.kubeconfigPath });
  try {
    for (const image of images) await cluster.realNodes?.importImage(image);
    return await watchRun(cluster, say, async (run) => {
      await installChart(cluster, ...VALUES);
      return await play({ cluster, run, shell });
    });
  } finally {
    shell.close();
    await cluster.stop();
  }
}
