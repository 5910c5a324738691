import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { type ChartCluster, killInPod } from '../../e2e/chart/cluster.ts';
import { type Drill, equal, type Finding } from '../drill.ts';
import { type ExampleRun, exampleFile } from '../guests/exampleDrill.ts';
import { everSeen, isRunning, type PodFilter } from '../guests/podHistory.ts';
import { sparkImage } from '../guests/sparkImage.ts';
import type { GuideShell } from '../guideShell.ts';
import { followSection, SECTIONS, SUM_OF_SQUARES } from './guide.ts';
import { onGuideStage } from './guideStage.ts';
import { isTask } from './sharedCluster.ts';

/** Each node has room for one task of 1 CPU. Two applications have two drivers and two executors. */
const NODES = 4;
/** Makes each of the job's four partitions take this long, so that the kill comes during the job. */
const PARTITION_SECONDS = 10;

const isDriver: PodFilter = ({ metadata }) => metadata.labels?.['job-name'] === 'spark';
const isSubmitted: PodFilter = ({ metadata }) => metadata.labels?.[LABEL.template] === 'driver';
const isExecutor: PodFilter = (pod) => isTask(pod) && !isSubmitted(pod);
const idOf = ({ metadata }: Pod) => metadata.annotations?.[ANNOTATION.frameworkId];
const sumIn = (log: string): number => Number(/^sum of squares: (\d+)$/m.exec(log)?.[1]);

export const sparkRestarts: Drill = {
  async run(say) {
    say("building a stand-in for Spark's image, unless it is cached");
    const images = [await sparkImage('3.5.7')];
    return await onGuideStage(
      { say, images, realNodes: NODES },
      async ({ cluster, run, shell }) => {
        await followSection(shell, SECTIONS.prepare);
        return [...(await killDriver(cluster, run)), ...(await submitTwice(run, shell))];
      },
    );
  },
};

const logOf = ({ kubectl }: ExampleRun, pod: Pod | undefined): Promise<string> =>
  kubectl(['logs', '--namespace=data', pod?.metadata.name ?? '']).catch(() => '');

async function frameworksOf({ kubectl }: ExampleRun): Promise<readonly FrameworkObject[]> {
  const listed = await kubectl(['get', 'mfw', '--namespace=data', '--output=json']);
  const { items } = JSON.parse(listed) as { items: FrameworkObject[] };
  return items.filter(({ spec }) => spec.frameworkName === 'spark');
}

async function killDriver(cluster: ChartCluster, run: ExampleRun): Promise<readonly Finding[]> {
  const example = await readFile(join(REPOSITORY, 'examples/on-offers/spark.yaml'), 'utf8');
  const pause = `.mapPartitions(lambda part: __import__("time").sleep(${PARTITION_SECONDS}) or part)`;
  await cluster.apply(example.replace('.map(', `${pause}.map(`));
  const pods = await run.until('the job has started', async (now) =>
    (await logOf(run, now.find(isDriver))).includes('Starting task'),
  );
  const killed = pods.find(isDriver);
  const before = await logOf(run, killed);
  await killInPod(cluster, killed?.metadata.uid ?? '', 'SparkSubmit');
  const hasSucceeded: PodFilter = (pod) => isDriver(pod) && pod.status?.phase === 'Succeeded';
  const after = await run.until('the retry has finished', (now) => now.some(hasSucceeded));
  const sum = sumIn(await logOf(run, after.find(hasSucceeded)));
  await run.until(
    'the failover timeout has removed the executors of the killed driver',
    async (now) =>
      !now.some(isExecutor) && (await frameworksOf(run)).every(({ status }) => status?.completed),
  );
  const ids = new Set(everSeen(run.history, isExecutor).map(idOf));
  return [
    equal('killed driver: result before the kill', sumIn(before) || 'none', 'none'),
    equal('killed driver: sum of squares of the retry', sum, SUM_OF_SQUARES),
    equal('killed driver: framework ids with executors', ids.size, 2),
  ];
}

async function submitTwice(run: ExampleRun, shell: GuideShell): Promise<readonly Finding[]> {
  const from = run.history.length - 1;
  await run.kubectl(['apply', exampleFile('on-offers/spark-cluster.yaml')]);
  const running = (pods: readonly Pod[]) => pods.filter(isSubmitted).filter(isRunning);
  await run.until('both drivers run', (now) => running(now).length === 2);
  // Mezzo deletes the Pod of a finished task, so the logs are read while the drivers run.
  const { output } = await shell.run(
    `kubectl -n data logs -l ${LABEL.template}=driver --tail=-1 -f`,
  );
  const sums = output.split('\n').map(sumIn).filter(Number.isFinite);
  if (sums.length < 2) run.say(output.slice(-8_000));
  const hasSucceeded: PodFilter = ({ status }) =>
    status?.containerStatuses?.[0]?.state?.terminated?.exitCode === 0;
  await run.until('both drivers have ended', (now) => running(now).length === 0);
  const history = run.history.slice(from);
  const idsAtOnce = history.map(
    ({ pods }) => new Set(pods.filter(isExecutor).filter(isRunning).map(idOf)).size,
  );
  return [
    equal('cluster mode: sums of squares', sums.join(' '), `${SUM_OF_SQUARES} ${SUM_OF_SQUARES}`),
    equal(
      'cluster mode: drivers that succeeded',
      everSeen(history, isSubmitted, hasSucceeded).length,
      2,
    ),
    equal('cluster mode: framework ids with executors at one time', Math.max(...idsAtOnce), 2),
  ];
}
