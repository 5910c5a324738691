import { setTimeout as sleep } from 'node:timers/promises';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { NAMESPACE, OperatorCluster, template } from '../integration/operator/operatorCluster.ts';
import { type Drill, none, wrongInTheEnd } from './drill.ts';
import { PodRecord, taskOf } from './podRecord.ts';
import { Replicas } from './replicas.ts';
import { WireFramework } from './wireFramework.ts';

const KILLS = 20;
const ROLE = 'web';
const READY_WITHIN_MS = 300_000;
/** Desired number of instances of each job at the end. */
const INSTANCES = { steady: 8, growing: 4 + KILLS, renewed: 4 };
const BATCH = 3;

export const kill: Drill = {
  judges: `${KILLS} × kill -9 of the operator while tasks start, end and are updated: none lost, doubled or restarted`,
  async run(say) {
    const all = await OperatorCluster.start({ fakeNodes: 6 });
    const record = new PodRecord(all.kube, NAMESPACE);
    const [port = 0] = await freePorts(1);
    const framework = new WireFramework(`http://127.0.0.1:${port}`, ROLE);
    const replicas = new Replicas(
      all,
      ['operator'],
      [`--http-port=${port}`, '--lease-seconds=10', `--framework-namespace=${NAMESPACE}`],
    );
    try {
      const owners = new Owners(all);
      await owners.begin();
      for (let round = 1; round <= KILLS; round += 1) {
        const leader = await replicas.leader();
        framework.startOne();
        if (round % 4 === 0) await framework.stopOldest();
        await owners.write(round);
        // Vary the delay, so that the kill can come before, during or after the operator's reaction
        // to the change.
        await sleep((round * 1_300) % 5_000);
        await leader.process.kill('SIGKILL');
        say(`killed ${round} times, ${record.running.length} tasks run`);
      }
      await replicas.leader();
      const wrong = await wrongInTheEnd(READY_WITHIN_MS, async () => [
        ...(await wrongServices(all, record)),
        ...(await wrongBatches(all)),
      ]);
      const running = new Set(record.running.map(taskOf));
      return [
        none('tasks two Pods ran at once', [...record.doubled]),
        none(
          'tasks restarted',
          record.restarted.filter((task) => !task.startsWith('renewed#')),
        ),
        none('tasks of the framework lost', [
          ...framework.lost,
          ...[...framework.running]
            .filter((task) => !running.has(task))
            .map((task) => record.fateOf(task)),
        ]),
        none('jobs that are not as written', wrong),
      ];
    } finally {
      framework.stop();
      replicas.stop();
      await record.stop();
      await all.stop();
    }
  },
};

const image = (version: number): object =>
  template('50m', { image: `registry.example/app:${version}` });

/** Simulates users who write jobs, whether or not an operator is running. */
class Owners {
  readonly #all: OperatorCluster;

  constructor(all: OperatorCluster) {
    this.#all = all;
  }

  async begin(): Promise<void> {
    await this.#all.make(ROLES, ROLE, { path: ROLE });
    const update = { watchSeconds: 1, rollbackOnFailure: false };
    for (const [name, instances] of Object.entries({ ...INSTANCES, growing: 4 }))
      await this.#all.make(SERVICE_JOBS, name, {
        role: ROLE,
        instances,
        template: image(0),
        update,
      });
  }

  async write(round: number): Promise<void> {
    await this.#all.change(SERVICE_JOBS, 'growing', { spec: { instances: 4 + round } });
    await this.#all.change(SERVICE_JOBS, 'renewed', { spec: { template: image(round) } });
    const job = { role: ROLE, instances: BATCH, template: template('50m') };
    await this.#all.make(ADHOC_JOBS, `batch-${round}`, job);
  }
}

async function wrongServices(all: OperatorCluster, record: PodRecord): Promise<readonly string[]> {
  const { items } = await all.kube.list<ServiceJobObject>(SERVICE_JOBS, { namespace: NAMESPACE });
  return Object.entries(INSTANCES).flatMap(([name, instances]) => {
    const written = items.find((item) => item.metadata.name === name)?.spec;
    const wanted = name === 'renewed' ? KILLS : 0;
    const images = record.running
      .filter((pod) => taskOf(pod).startsWith(`${name}#`))
      .map((pod) => pod.spec.containers[0]?.image);
    const isRight =
      written?.instances === instances &&
      images.length === instances &&
      images.every((actualImage) => actualImage === `registry.example/app:${wanted}`);
    return isRight ? [] : [`${name} (${images.length} of ${instances} run: ${images.join(' ')})`];
  });
}

async function wrongBatches(all: OperatorCluster): Promise<readonly string[]> {
  const { items } = await all.kube.list<AdhocJobObject>(ADHOC_JOBS, { namespace: NAMESPACE });
  const ended = items.filter(({ status }) => status?.result === 'Succeeded');
  if (ended.length === KILLS) return [];
  return [`${KILLS - ended.length} of ${KILLS} batches have not succeeded`];
}
