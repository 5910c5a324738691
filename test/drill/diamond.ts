import { readFile } from 'node:fs/promises';
import { LABEL } from '../../common/model/labels.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { LendingNode } from '../support/lendingNode.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import { ClusterWatch } from './clusterWatch.ts';
import { type Drill, equal, type Finding, none } from './drill.ts';
import { everSeen, inNamespace, type Snapshot } from './guests/podHistory.ts';

const EXAMPLE = new URL('../../examples/jobs/pipeline.yaml', import.meta.url);
const PARENTS = {
  extract: [],
  orders: ['extract'],
  stock: ['extract'],
  publish: ['orders', 'stock'],
} as const;
const TIMES = 10;
const PATIENCE = { timeoutMs: 300_000, pollMs: 20 };

/** In every second round, the operator is killed once the Pod of this job is in this phase. */
const KILLS = [
  ['extract', 'Pending'],
  ['extract', 'Succeeded'],
  ['orders', 'Succeeded'],
  ['stock', 'Succeeded'],
  ['publish', 'Pending'],
] as const;

/** No history tests that deleted runs are not repeated. On a slow machine, late runs queue. */
const SETTINGS = '\nspec:\n  historyLimits: {succeeded: 0}\n  catchUp: All\n';

const runOf = ({ metadata }: Pod): string => metadata.labels?.[LABEL.job] ?? '';
const endOf = (pod: Pod | undefined) => pod?.status?.containerStatuses?.[0]?.state?.terminated;
const podsOf = (history: readonly Snapshot[], run: string): readonly Pod[] =>
  everSeen(history, (pod) => runOf(pod) === run);

export const diamond: Drill = {
  judges:
    'four cron jobs in a diamond, ten scheduled times, five times kill -9 of the operator: each run has exactly one Pod, created after its parents ended',
  async run(say) {
    const node = await LendingNode.start();
    const watch = new ClusterWatch(node.kube);
    const history = watch.recordPods();
    try {
      await node.cluster.apply((await readFile(EXAMPLE, 'utf8')).replaceAll('\nspec:\n', SETTINGS));
      return judge(history, await play(node, history, say));
    } finally {
      await watch.stop();
      await node.stop();
    }
  },
};

/** Follows the rounds, kills the operator, and returns the scheduled minutes. */
async function play(
  node: LendingNode,
  history: readonly Snapshot[],
  say: (line: string) => void,
): Promise<readonly number[]> {
  const reaches = (run: string, phase: string): Promise<Pod> =>
    waitFor(
      `a Pod of ${run} to be ${phase}`,
      () =>
        Promise.resolve(
          podsOf(history, run).find(({ status }) => phase === 'Pending' || status?.phase === phase),
        ),
      PATIENCE,
    );
  const first = await waitFor(
    'the first run',
    () => Promise.resolve(everSeen(history, inNamespace('default'))[0]),
    PATIENCE,
  );
  const minutes = Array.from(
    { length: TIMES },
    (_, index) => Number(runOf(first).split('-')[1]) + index,
  );
  for (const [index, minute] of minutes.entries()) {
    const [job, phase] = KILLS[index / 2] ?? [];
    if (job !== undefined) {
      await reaches(`${job}-${minute}`, phase);
      await node.killOperator();
      say(`kill -9: the Pod of ${job}-${minute} is ${phase}`);
      if (job === 'orders') say(await runMezzo(node.cluster.kubeconfigPath, ['job', 'graph']));
      await node.reviveOperator();
    }
    await reaches(`publish-${minute}`, 'Succeeded');
    const spans = Object.keys(PARENTS).map((name) => {
      const { startedAt, finishedAt } = endOf(podsOf(history, `${name}-${minute}`)[0]) ?? {};
      return `${name} ${startedAt?.slice(14, 19)}-${finishedAt?.slice(14, 19)}`;
    });
    say(`${isoTime(minute * 60_000)}  ${spans.join('  ')}`);
  }
  // A repeat of the last round would show before the next one begins.
  await reaches(`extract-${Math.max(...minutes) + 1}`, 'Pending');
  return minutes;
}

function judge(history: readonly Snapshot[], minutes: readonly number[]): readonly Finding[] {
  const runs = minutes.flatMap((minute) =>
    Object.entries(PARENTS).map(([job, parents]) => ({
      name: `${job}-${minute}`,
      pods: podsOf(history, `${job}-${minute}`),
      parentEnds: parents.map(
        (parent) => endOf(podsOf(history, `${parent}-${minute}`)[0])?.finishedAt,
      ),
    })),
  );
  const early = runs.filter(({ pods: [pod], parentEnds }) =>
    parentEnds.some((end) => !end || end > (pod?.metadata.creationTimestamp ?? '')),
  );
  return [
    equal(
      'runs that succeeded',
      runs.filter(({ pods }) => endOf(pods[0])?.exitCode === 0).length,
      runs.length,
    ),
    none(
      'runs without exactly one Pod',
      runs.filter(({ pods }) => pods.length !== 1).map(({ name }) => name),
    ),
    none(
      'Pods created before a parent ended',
      early.map(({ name }) => name),
    ),
  ];
}
