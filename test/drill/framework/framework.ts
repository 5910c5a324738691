import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ChartCluster, killInPod, startChartCluster } from '../../e2e/chart/cluster.ts';
import { atMost, between, type Drill, equal, type Finding } from '../drill.ts';
import { type ExampleRun, watchRun } from '../guests/exampleDrill.ts';
import {
  everSeen,
  inNamespace,
  isEvicted,
  isRunning,
  type PodFilter,
} from '../guests/podHistory.ts';
import {
  extendTemplate,
  installMezzo,
  installQueue,
  installShop,
  installSweep,
  WEB_CPU_MILLIS,
} from './install.ts';
import { findLeader, isFull, isTask, isWeb, NODES, runningCpuMillis } from './sharedCluster.ts';

const ITEMS = Array.from({ length: 40 }, (_, index) => `item${index + 10}`);
/** Longer than `afterSeconds`, so that a needless eviction would show. */
const SETTLE_MS = 40_000;

const isWorker: PodFilter = (pod) => inNamespace('work-queue')(pod) && isTask(pod);

const inQueue = ({ kubectl }: ExampleRun, command: string): Promise<string> =>
  kubectl([
    'exec',
    '-n',
    'work-queue',
    'deployment/scheduler',
    '--',
    'sh',
    '-c',
    `cd /queue/items; ${command}`,
  ]);

/** Adds the items. Their workers run until the drill lets them end. */
async function takeShare(run: ExampleRun): Promise<readonly Finding[]> {
  await inQueue(
    run,
    ITEMS.map((id) => `echo '{"command":"sh -e /app/work.sh ${id}"}' > ${id}.json`).join(';'),
  );
  await run.until(
    'the workers have their share',
    (pods) => runningCpuMillis(pods, isWorker) >= runningCpuMillis(pods, isWeb) - WEB_CPU_MILLIS,
  );
  await sleep(SETTLE_MS);
  const pods = run.history.at(-1)?.pods ?? [];
  const workers = runningCpuMillis(pods, isWorker);
  const half = (workers + runningCpuMillis(pods, isWeb)) / 2;
  return [
    between(
      `milli-CPUs of the workers, of ${2 * half}`,
      workers,
      half - WEB_CPU_MILLIS,
      half + WEB_CPU_MILLIS,
    ),
  ];
}

/** Four items end during each outage, and the next four must start after it. */
async function survive(
  cluster: ChartCluster,
  run: ExampleRun,
  folder: string,
): Promise<readonly Finding[]> {
  const runs = () => readFileSync(join(folder, 'runs'), 'utf8').trim().split('\n');
  const end = (id: string) => writeFileSync(join(folder, `end-${id}`), '');
  const program = () => {
    const pod = run.history
      .at(-1)
      ?.pods.find(({ metadata }) => metadata.name.startsWith('scheduler-'));
    return killInPod(cluster, pod?.metadata.uid ?? '', 'main.mjs');
  };
  const leader = async () => (await findLeader(cluster, run)).kill();
  const both = () => leader().then(program);
  for (const [name, outage] of Object.entries({ program, leader, both })) {
    const before = runs();
    await outage();
    for (const id of before.slice(-4)) end(id);
    await run.until(`killed: ${name}; new items run`, () => runs().length >= before.length + 4);
  }
  for (const id of ITEMS) end(id);
  await run.until(
    'the Deployment fills the cluster again',
    (pods) => runs().length >= ITEMS.length && isFull(pods.filter((pod) => !isWorker(pod))),
  );
  const done = await inQueue(run, `grep '"tries":1,"state":"done"' item*.json | wc -l`);
  return [
    equal('items that ran', new Set(runs()).size, ITEMS.length),
    equal('runs', runs().length, ITEMS.length),
    equal('items that the queue has as done at the first try', Number(done), ITEMS.length),
  ];
}

async function sweep({ until, history, kubectl }: ExampleRun): Promise<Finding> {
  const tasks = () => everSeen(history, isTask, inNamespace('default'));
  await until(
    'the sweep has finished on each node',
    async () =>
      tasks().length >= NODES.length &&
      (await kubectl(['logs', 'sweep'])).split('TASK_FINISHED').length > NODES.length,
  );
  const borrowed = tasks().map(
    ({ spec }) =>
      `${spec.nodeName}: ${spec.containers[0]?.resources?.limits?.['mezzo.dev/revocable-cpu']}`,
  );
  return equal(
    'milli-CPUs that the sweep borrowed',
    borrowed.toSorted().join(', '),
    NODES.map((node) => `${node}: 50`).join(', '),
  );
}

export const framework: Drill = {
  judges:
    'the example work queue, as a Pod, takes its share from a Deployment, and runs each item once while it and the leader are killed; the sweep borrows CPU',
  async run(say) {
    const cluster = await startChartCluster({ dns: true });
    try {
      return await watchRun(cluster, say, async (run) => {
        await installMezzo(cluster);
        await installQueue(cluster);
        await run.until("the README's item is done", async () =>
          (await inQueue(run, 'cat 1.json')).includes('"done"'),
        );
        const folder = await extendTemplate(cluster);
        await installShop(cluster);
        const full = await run.until('the Deployment fills the cluster', isFull);
        const count = full.filter(isRunning).filter(isWeb).length;
        await installSweep(cluster);
        const victims = () => everSeen(run.history, isEvicted).length;
        const share = await takeShare(run);
        const first = victims();
        return [
          ...share,
          atMost(`victims for the share, of ${count} Pods`, first, Math.ceil(count / 2)),
          ...(await survive(cluster, run, folder)),
          await sweep(run),
          equal('further victims', victims() - first, 0),
        ];
      });
    } finally {
      await cluster.stop();
    }
  },
};
