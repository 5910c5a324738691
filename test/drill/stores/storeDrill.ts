import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { type OperatorEndpoints, startOperator } from '../../../local-cluster/up/hostProcesses.ts';
import { installRelease } from '../../../local-cluster/up/release.ts';
import type { Drill, Finding } from '../drill.ts';
import { DISTURBANCES, type Disturbance } from './disturbances.ts';
import { INSTANCES, Instances, instanceOf } from './instances.ts';
import { judgeDisturbance, judgeRecords, judgeReturn, RECORDS } from './judgeStore.ts';
import { storeImage } from './storeImage.ts';
import type { Store } from './stores.ts';
import { WriterPod } from './writerPod.ts';

type Say = (line: string) => void;

/** Every instance gets some records before the first disturbance, so that it has data to keep. */
const FIRST_RECORDS = 500;

export const storeDrill = (store: Store): Drill => ({
  async run(say) {
    say(`building a stand-in for the image ${store.image}, unless it is cached`);
    const image = await storeImage(store);
    const options = { realNodes: INSTANCES, dns: true, volumes: true, scheduler: true };
    const cluster = await startTestCluster(options);
    let operator: OperatorEndpoints | undefined;
    try {
      await cluster.realNodes?.importImage(image);
      const { operator: kubeconfigPath } = await installRelease(cluster);
      operator = await startOperator({ dir: cluster.dir, kubeconfigPath, lifetime: 'parent' });
      return await writeThroughDisturbances(cluster, store, say);
    } catch (error) {
      say(await cluster.kubectl(['get', 'sj,pods,pvc', '-o', 'wide']).catch(String));
      throw error;
    } finally {
      await operator?.process.stop();
      await cluster.stop();
    }
  },
});

async function writeThroughDisturbances(
  cluster: TestCluster,
  store: Store,
  say: Say,
): Promise<readonly Finding[]> {
  const example = await readFile(join(REPOSITORY, 'examples/jobs', `${store.name}.yaml`), 'utf8');
  await cluster.kubectl(['apply', '--filename=-'], store.adapt?.(example) ?? example);
  const instances = new Instances(cluster, store);
  await instances.untilAllReady();
  say(`${INSTANCES} instances are ready; a Pod writes records from now on`);
  const writer = await WriterPod.start(cluster, store);
  await writer.untilAcknowledged(FIRST_RECORDS);
  const findings: Finding[] = [];
  let total = 0;
  // Only the records that are acknowledged during a disturbance count.
  for (let round = 1; total < RECORDS && findings.every(({ isRight }) => isRight); round += 1)
    for (const disturbance of DISTURBANCES) {
      const outcome = await disturb(disturbance, { cluster, store, instances, writer, round });
      say(`${disturbance.name}: ${outcome.records} records in ${outcome.seconds} s`);
      total += outcome.records;
      findings.push(...outcome.findings);
    }
  const result = await writer.readBack();
  const maxWaitSeconds = (result.maxWaitMs / 1000).toFixed(1);
  say(`${result.repeated} writes were repeated; the slowest batch took ${maxWaitSeconds} s`);
  return [...findings, ...judgeRecords(total, result)];
}

interface Running {
  readonly cluster: TestCluster;
  readonly store: Store;
  readonly instances: Instances;
  readonly writer: WriterPod;
  readonly round: number;
}

/** Causes a disturbance, waits until all instances are ready again, and judges the new Pods. */
async function disturb(disturbance: Disturbance, running: Running) {
  const { cluster, store, instances, writer, round } = running;
  const isVictim = (pod: Pod): boolean => disturbance.instances.includes(instanceOf(pod));
  const inspect = (pods: readonly Pod[]) =>
    Promise.all(pods.map((pod) => instances.storageOf(pod)));
  const victims = (await instances.untilAllReady()).filter(isVictim);
  for (const pod of victims) await instances.mark(pod);
  const before = await inspect(victims);
  const [startMs, startRecords] = [performance.now(), await writer.acknowledged()];
  const fewestReady = await instances.fewestReadyDuring(async () => {
    await disturbance.cause({ cluster, job: store.name, writer, victims, round });
    await instances.untilAllReady();
  });
  const records = (await writer.acknowledged()) - startRecords;
  const seconds = Math.round((performance.now() - startMs) / 1000);
  const after = await inspect((await instances.untilAllReady()).filter(isVictim));
  const returns = disturbance.instances.map((instance, index) =>
    judgeReturn(`${disturbance.name}: instance ${instance}`, store, {
      instance,
      before: before[index],
      after: after[index],
    }),
  );
  const findings = [judgeDisturbance(disturbance.name, { records, fewestReady }), ...returns];
  return { records, seconds, findings };
}
