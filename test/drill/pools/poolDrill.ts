import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type PoolConfig, readPoolConfig } from '../../../examples/pool/poolConfig.ts';
import { startTestCluster } from '../../../local-cluster/testCluster.ts';
import { installRelease } from '../../../local-cluster/up/release.ts';
import { type Drill, equal, type Finding } from '../drill.ts';
import { PoolStage } from './poolStage.ts';
import { EXAMPLES, type Queue } from './queues.ts';

type Say = (line: string) => void;

const secondsSince = (startMs: number): number => Math.round((performance.now() - startMs) / 1000);

export const poolDrill = (queue: Queue): Drill => ({
  async run(say) {
    const config = readPoolConfig(join(EXAMPLES, queue.name, 'pool.yaml'));
    say(`building the image ${config.worker.image}, unless it is cached`);
    const image = await queue.image();
    const cluster = await startTestCluster({ realNodes: 2, dns: true });
    let stage: PoolStage | undefined;
    try {
      await cluster.realNodes?.importImage(image);
      stage = new PoolStage(cluster, queue, (await installRelease(cluster)).operator);
      return [
        ...(await start(stage, say)),
        ...(await grow(stage, config, say)),
        ...(await shrink(stage, config, say)),
      ];
    } catch (error) {
      say(await cluster.kubectl(['get', 'pods', '-o', 'wide']).catch(String));
      throw error;
    } finally {
      if (stage !== undefined) say(`\nthe log of the pool:\n${stage.log()}`);
      await stage?.stop();
      await cluster.stop();
    }
  },
});

async function start(stage: PoolStage, say: Say): Promise<readonly Finding[]> {
  await stage.replaceOperator();
  await stage.cluster.kubectl(['apply', '-f', join(EXAMPLES, stage.queue.name, 'manager.yaml')]);
  await stage.routeProbe(true);
  await stage.untilLogged(/waiting: 0 /, () => stage.replacePool());
  say('the manager answers, and its queue is empty');
  return [equal('workers before there is work', stage.seen.size, 0)];
}

/** Submits the work, and kills the pool and then the operator while the workers start and run. */
async function grow(stage: PoolStage, config: PoolConfig, say: Say): Promise<readonly Finding[]> {
  const { cluster, queue } = stage;
  const startMs = performance.now();
  const note = (event: string) => say(`${secondsSince(startMs)} s after the submission: ${event}`);
  await queue.submit(cluster.kubectl);
  await stage.until('a worker', (workers) => workers > 0);
  note('the first worker has a Pod; kill -9 of the pool');
  await stage.untilLogged(/subscribed as/, () => stage.replacePool());
  note('a new pool has subscribed; kill -9 of the operator');
  await stage.untilLogged(/subscribed as/, () => stage.replaceOperator());
  note('the pool has subscribed to a new operator');
  const results = await stage.until('the work to end', () => queue.judge(cluster.kubectl));
  note('the work has ended');
  const busy = [...stage.log().matchAll(/(\d+) busy/g)].map(([, count]) => Number(count));
  return [
    ...results,
    equal('workers that were busy together', Math.max(...busy), config.maxWorkers),
  ];
}

/** Breaks the probe for twice the idle time, then lets the pool stop its workers. */
async function shrink(stage: PoolStage, config: PoolConfig, say: Say): Promise<readonly Finding[]> {
  await stage.untilLogged(/the probe of \S+ failed/, () => stage.routeProbe(false));
  const [before, offers] = [await stage.workers(), await stage.offersSent()];
  const outageSeconds = 2 * config.idleSeconds;
  await sleep(outageSeconds * 1000);
  const kept = await stage.workers();
  await stage.routeProbe(true);
  const startMs = performance.now();
  await stage.until('all workers to stop', (workers) => workers === 0);
  say(`no worker is left ${secondsSince(startMs)} s after the probe was repaired`);
  say(`worker Pods over time: ${stage.sizes.join(' → ')}`);
  say(`offers until the work had ended: ${offers}`);
  const stopped = new Set(stage.log().match(/stopping the idle worker \S+/g));
  return [
    {
      what: `idle workers kept while the probe failed for ${outageSeconds} s`,
      seen: `${kept} of ${before}`,
      right: 'all, and at least 1',
      isRight: kept === before && kept > 0,
    },
    equal('worker Pods in all', stage.seen.size, config.maxWorkers),
    equal('workers that the pool stopped as idle', stopped.size, config.maxWorkers),
    equal('offers after the work had ended', (await stage.offersSent()) - offers, 0),
  ];
}
