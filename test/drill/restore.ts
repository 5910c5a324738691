import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { LABEL } from '../../common/model/labels.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  template,
} from '../integration/operator/operatorCluster.ts';
import { ClusterWatch } from './clusterWatch.ts';
import { atMost, type Drill, type Finding, LEASE_LOST, none, wrongInTheEnd } from './drill.ts';
import { everSeen, isRunning } from './guests/podHistory.ts';
import { Replicas } from './replicas.ts';

const ROLE = 'web';
const REPLICAS = ['operator-a', 'operator-b'];
/** Shortened from the default of five minutes. */
const QUARANTINE_SECONDS = 90;
/**
 * Maximum time for a replica to notice the restore. The first kill is delayed by this time plus the
 * quarantine.
 */
const NOTICED_WITHIN_SECONDS = 45;
const READY_WITHIN_MS = 180_000;
/** Desired instance counts at the end of the drill (`WRITTEN`) and in the backup (`BACKED_UP`). */
const WRITTEN = { steady: 6, shrinking: 2 };
const BACKED_UP = { steady: 6, shrinking: 6 };

const jobOf = ({ metadata }: Pod): string => metadata.labels?.[LABEL.job] ?? '';
const taskOf = (pod: Pod): string => `${jobOf(pod)}#${pod.metadata.labels?.[LABEL.instance]}`;

export const restore: Drill = {
  allowedErrors: [
    ...LEASE_LOST,
    'the history of the API server went backward',
    'HistoryWentBackwards: the API server was restored from a backup; no tasks are killed during the quarantine',
  ],
  async run(say) {
    const all = await OperatorCluster.start({ fakeNodes: 4 });
    const flags = [`--quarantine-seconds=${QUARANTINE_SECONDS}`];
    const replicas = new Replicas(all, REPLICAS, flags);
    try {
      await all.make(ROLES, ROLE, { path: ROLE });
      for (const [name, instances] of Object.entries(BACKED_UP)) await run(all, name, instances);
      await all.cluster.backUpEtcd();
      say('backed up; one job more comes, and one grows');
      await run(all, 'young', 3);
      await all.change(SERVICE_JOBS, 'steady', { spec: { instances: 9 } });
      await all.running('steady', 9);
      await all.cluster.restoreEtcd();
      say('restored');
      return await judge(all, replicas, say);
    } finally {
      replicas.stop();
      await all.stop();
    }
  },
};

async function run(all: OperatorCluster, name: string, instances: number): Promise<void> {
  await all.make(SERVICE_JOBS, name, { role: ROLE, instances, template: template('100m') });
  await all.running(name, instances);
}

async function judge(
  all: OperatorCluster,
  replicas: Replicas,
  say: (line: string) => void,
): Promise<readonly Finding[]> {
  const restoredMs = performance.now();
  const secondsSince = (): number => (performance.now() - restoredMs) / 1_000;
  const watch = new ClusterWatch(all.kube);
  const history = watch.recordPods();
  const running = () => watch.podsIn(NAMESPACE).filter(isRunning);
  try {
    await eventually('somebody to notice', () => noticed(all), 120_000).catch(() => undefined);
    const noticedAfter = secondsSince();
    say(`noticed after ${Math.round(noticedAfter)} s; a job is to shrink, and the leader dies`);
    await all.change(SERVICE_JOBS, 'shrinking', { spec: { instances: WRITTEN.shrinking } });
    const leader = await replicas.leader();
    await leader.process.kill('SIGKILL');
    await replicas.leader();
    say(`another one leads after ${Math.round(secondsSince())} s`);
    while (secondsSince() < noticedAfter + QUARANTINE_SECONDS - 3) await sleep(200);
    const survivors = new Set(running().map(({ metadata }) => metadata.uid));
    // Kubernetes garbage-collects the Pods of jobs that are not in the backup.
    const killed = everSeen(history, isRunning).filter(
      (pod) => jobOf(pod) !== 'young' && !survivors.has(pod.metadata.uid),
    );
    const wrong = await wrongInTheEnd(READY_WITHIN_MS, () => wrongJobs(running()));
    const repeated = everSeen(history, isRunning)
      .map(taskOf)
      .filter((task, at, tasks) => tasks.indexOf(task) < at);
    return [
      atMost('until the restore was noticed', noticedAfter, NOTICED_WITHIN_SECONDS, 's'),
      none(`tasks killed within ${QUARANTINE_SECONDS} s`, killed.map(taskOf)),
      none('tasks that ran in a second Pod', repeated),
      none('jobs that are not as written', wrong),
    ];
  } finally {
    await watch.stop();
  }
}

/** Whether a replica has logged that it noticed the restore. */
async function noticed({ cluster }: OperatorCluster): Promise<true | undefined> {
  const logs = REPLICAS.map((name) => readFile(`${cluster.dir}/${name}.log`, 'utf8'));
  return (await Promise.all(logs)).join().includes('HistoryWentBackwards') || undefined;
}

function wrongJobs(running: readonly Pod[]): readonly string[] {
  const counts = Map.groupBy(running, jobOf);
  const names = [...new Set([...counts.keys(), ...Object.keys(WRITTEN)])];
  return names
    .filter((name) => counts.get(name)?.length !== (WRITTEN as { [job: string]: number })[name])
    .map((name) => `${name} (${counts.get(name)?.length ?? 0} run)`);
}
