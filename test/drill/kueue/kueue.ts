import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { startKueueManager } from '../../../bench/share/kueueManager.ts';
import { BATCH_JOBS, NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isSuspended, type QueuedObject } from '../../../common/schema/queuedKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import {
  eventually,
  OperatorCluster,
  type OperatorProcess,
} from '../../integration/operator/operatorCluster.ts';
import { type Drill, type Finding, none, wrongInTheEnd } from '../drill.ts';
import { isGated, isRunning } from '../guests/podHistory.ts';

/** Each node is larger than its quotas, and the third has no flavor. So only quotas refuse a Pod. */
const FLAVOR_OF: Readonly<Record<string, string>> = {
  'mezzo-fake-1': 'reserved',
  'mezzo-fake-2': 'cheap',
};
const NAMESPACE_OF: Readonly<Record<string, string>> = { a: 'team-a', solo: 'team-a', b: 'team-b' };

type Counts = Readonly<Record<string, number>>;

interface Scene {
  readonly name: string;
  /** The further Jobs of each queue. A Job has one Pod of one CPU, which never ends. */
  readonly submits: Counts;
  /** The running CPUs by queue and flavor, as Kueue's documentation gives them for queues.yaml. */
  readonly runs: Counts;
}

const CONTENDED: Scene = {
  name: 'contended',
  submits: { b: 10 },
  runs: { 'a reserved': 4, 'a cheap': 2, 'solo cheap': 2, 'b reserved': 3, 'b cheap': 5 },
};

const SCENES: readonly Scene[] = [
  { name: 'borrowing', submits: { a: 7 }, runs: { 'a reserved': 6, 'a cheap': 1 } },
  {
    name: 'at-limits',
    submits: { a: 5, solo: 3 },
    runs: { 'a reserved': 6, 'a cheap': 4, 'solo cheap': 2 },
  },
  CONTENDED,
];

const OPERATOR_FLAGS = ['--lease-seconds', '60'];
const SETTLE_MS = 60_000;
/** The amounts must stay right for this long, so that a late admission or eviction is seen. */
const STEADY_MS = 8_000;

export const kueue: Drill = {
  async run(say) {
    const allocatable = { cpu: '16', memory: '64Gi', pods: '110' };
    const all = await OperatorCluster.start({
      chart: true,
      scheduler: true,
      fakeNodes: 3,
      allocatable,
    });
    let manager: ManagedProcess | undefined;
    try {
      manager = await startKueueManager(all.cluster, all.kube, 'batch/job');
      await setUp(all);
      say('Kueue admits the Jobs');
      const ofKueue = await play(all);
      const before = await runningPods(all);
      say('Mezzo takes the running and waiting Jobs over');
      const operator = await all.startOperator('operator', OPERATOR_FLAGS);
      await moveToMezzo(all, manager, say);
      const moved = await settled(all, CONTENDED);
      const kept = new Set((await runningPods(all)).map(({ metadata }) => metadata.uid));
      const stopped = before.flatMap(({ metadata }) =>
        kept.has(metadata.uid) ? [] : metadata.name,
      );
      await all.cluster.kubectl(['delete', 'jobs', '--all', '--all-namespaces', '--wait=false']);
      await untilPods(all, 0);
      say('Mezzo admits the same Jobs');
      const ofMezzo = await play(all);
      say('a person suspends a Job, and the operator is killed');
      const suspended = await suspendOne(all, operator);
      return [
        ...SCENES.flatMap((scene) => compare(scene, ofKueue.get(scene), ofMezzo.get(scene))),
        ...compare({ ...CONTENDED, name: 'after the move' }, ofKueue.get(CONTENDED), moved),
        none('Pods that the move stopped', stopped),
        suspended,
      ];
    } finally {
      await manager?.stop();
      await all.stop();
    }
  },
};

async function setUp({ kube, cluster }: OperatorCluster): Promise<void> {
  for (const name of new Set(Object.values(NAMESPACE_OF)))
    await kube.create(NAMESPACES, { metadata: { name } });
  for (const [name, capacity] of Object.entries(FLAVOR_OF))
    await kube.patch(NODES, { name }, 'merge', { metadata: { labels: { capacity } } });
  await cluster.kubectl(['create', '--filename', join(import.meta.dirname, 'queues.yaml')]);
}

/** Applies the output of the import, and runs the commands of its report. */
async function moveToMezzo(
  all: OperatorCluster,
  manager: ManagedProcess,
  say: (line: string) => void,
): Promise<void> {
  const { kubectl } = await ensureAssets(['kubectl']);
  const env = {
    ...process.env,
    KUBECONFIG: all.cluster.kubeconfigPath,
    PATH: `${dirname(kubectl)}:${process.env['PATH']}`,
  };
  const args = [join(REPOSITORY, 'cli/mezzo.mjs'), 'import', 'kueue'];
  const { code, stdout, stderr } = await tryExec(process.execPath, args, { env });
  say(stderr);
  if (code !== 0) throw new Error('the import failed');
  await all.cluster.kubectl(['apply', '--filename=-'], stdout);
  for (const line of stderr.split('\n')) {
    if (/^ +kubectl /.test(line)) await exec('sh', ['-c', line], { env });
    if (!line.includes('Stop Kueue')) continue;
    await manager.stop();
    await untilGated(all);
  }
  await untilPods(all, (await all.kube.list(BATCH_JOBS, {})).items.length);
}

/** Suspends a Job of a queue at its limit. Another Job takes its place, so the amounts stay. */
async function suspendOne(all: OperatorCluster, operator: OperatorProcess): Promise<Finding> {
  const name = 'solo-at-limits-0';
  await all.cluster.kubectl([
    '-n',
    'team-a',
    'patch',
    'job',
    name,
    '-p',
    '{"spec":{"suspend":true}}',
  ]);
  await all.kill(operator);
  await all.startOperator('successor', OPERATOR_FLAGS);
  await settled(all, CONTENDED);
  const { items } = await all.kube.list<QueuedObject>(BATCH_JOBS, {});
  const seen = items
    .filter(isSuspended)
    .map(({ metadata }) => metadata.name)
    .join();
  return { what: 'Jobs that are suspended in the end', seen, right: name, isRight: seen === name };
}

async function untilGated({ kube }: OperatorCluster): Promise<void> {
  for (const namespace of new Set(Object.values(NAMESPACE_OF))) {
    const probe = { metadata: { name: 'probe', namespace }, spec: POD_SPEC } as Pod;
    await eventually(
      `the gate in ${namespace}`,
      async () => isGated(await kube.create(PODS, probe, { dryRun: true })) || undefined,
    );
  }
}

const POD_SPEC = {
  containers: [
    { name: 'main', image: 'registry.example/app:1', resources: { requests: { cpu: '1' } } },
  ],
  restartPolicy: 'Never',
  terminationGracePeriodSeconds: 1,
};

/** The Jobs are suspended, as in Kueue's examples. */
async function play(all: OperatorCluster): Promise<ReadonlyMap<Scene, Counts>> {
  const seen = new Map<Scene, Counts>();
  for (const scene of SCENES) {
    for (const [queue, count] of Object.entries(scene.submits))
      for (let index = 0; index < count; index += 1) {
        const job = {
          metadata: {
            name: `${queue}-${scene.name}-${index}`,
            namespace: NAMESPACE_OF[queue] ?? '',
            labels: { 'kueue.x-k8s.io/queue-name': queue },
          },
          spec: {
            suspend: true,
            template: { metadata: { labels: { app: queue } }, spec: POD_SPEC },
          },
        };
        await all.kube.create(BATCH_JOBS, job);
      }
    seen.set(scene, await settled(all, scene));
  }
  return seen;
}

const podsOf = async ({ kube }: OperatorCluster): Promise<readonly Pod[]> =>
  (await kube.list<Pod>(PODS, { labelSelector: 'batch.kubernetes.io/job-name' })).items;

const runningPods = async (all: OperatorCluster) => (await podsOf(all)).filter(isRunning);

const untilPods = (all: OperatorCluster, count: number) =>
  eventually(`${count} Pods`, async () => (await podsOf(all)).length === count || undefined);

/** Returns the running amounts once they are steady and right, or else at the timeout. */
async function settled(all: OperatorCluster, scene: Scene): Promise<Counts> {
  let counts: Counts = {};
  let wrongAtMs = performance.now();
  await wrongInTheEnd(SETTLE_MS, async () => {
    const groups = Map.groupBy(
      await runningPods(all),
      ({ metadata, spec }) =>
        `${metadata.labels?.['app']} ${FLAVOR_OF[spec.nodeName ?? ''] ?? 'without a flavor'}`,
    );
    counts = Object.fromEntries([...groups].map(([key, pods]) => [key, pods.length]));
    if (!isDeepStrictEqual(counts, scene.runs)) wrongAtMs = performance.now();
    return performance.now() - wrongAtMs < STEADY_MS ? ['not steady'] : [];
  });
  return counts;
}

const compare = (
  { name, runs }: Scene,
  ofKueue: Counts = {},
  ofMezzo: Counts = {},
): readonly Finding[] =>
  Object.keys({ ...runs, ...ofKueue, ...ofMezzo }).map((key) => ({
    what: `${name}: CPUs of ${key}`,
    seen: `Kueue ${ofKueue[key] ?? 0}, Mezzo ${ofMezzo[key] ?? 0}`,
    right: `both ${runs[key] ?? 0}`,
    isRight: ofKueue[key] === runs[key] && ofMezzo[key] === runs[key],
  }));
