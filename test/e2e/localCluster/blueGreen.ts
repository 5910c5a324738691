import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import { startPodCallers } from '../podCallers.ts';
import { until } from '../until.ts';

const MINUTE = 60_000;
const CALLS_PER_STEP = 200;

/** Returns the blocks of commands in the guide's recipe. */
async function recipe(): Promise<readonly string[]> {
  const page = await readFile(join(REPOSITORY, 'docs/guide/updates.md'), 'utf8');
  const section = page.split('\n## ').find((text) => text.startsWith('Blue/green')) ?? '';
  return [...section.matchAll(/```sh\n(.*?)\n```/gs)].map(([, block = '']) => block);
}

async function run(cluster: TestCluster, block = ''): Promise<void> {
  for (const command of block.split(/\n| && /)) {
    const [program, ...args] = command
      .split(' ')
      .map((word) => (word.startsWith('examples/') ? join(REPOSITORY, word) : word));
    await (program === 'mezzo' ? runMezzo(cluster.kubeconfigPath, args) : cluster.kubectl(args));
  }
}

function untilOnly(colour: string, url: string): Promise<unknown> {
  const call = async (): Promise<string> => {
    const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(5_000) };
    return (await fetch(url, options)).text();
  };
  return until(`only ${colour} to answer`, async () =>
    (await Promise.all(Array.from({ length: 8 }, call))).every((text) => text === `${colour}\n`),
  );
}

export function blueGreenSuite(shared: () => TestCluster): void {
  test(
    'the blue/green recipe switches and switches back without a failed call',
    async () => {
      const cluster = shared();
      const [start, toGreen, toBlue, retire] = await recipe();
      await run(cluster, start);
      const address = await cluster.kubectl([
        'get',
        'service/shop',
        '-o',
        'jsonpath={.spec.clusterIP}',
      ]);
      const url = `http://${address}/`;
      await untilOnly('blue', url);
      const callers = await startPodCallers(cluster.kubectl, url);
      for (const [block, colour] of [
        [toGreen, 'green'],
        [toBlue, 'blue'],
        [retire, 'blue'],
      ] as const) {
        await run(cluster, block);
        await untilOnly(colour, url);
        const calls = (await callers.calls()) + CALLS_PER_STEP;
        await until(`${calls} calls`, async () => (await callers.calls()) >= calls, 3 * MINUTE);
      }
      const green = ['get', 'pods', '-l', 'mezzo.dev/job=shop-green', '-o', 'name'];
      await until('green to stop', async () => (await cluster.kubectl(green)) === '', 3 * MINUTE);
      const answers = await callers.stop(0);
      await cluster.kubectl(['delete', 'sj/shop-blue', 'service/shop']);
      expect([...answers.keys()].toSorted()).toEqual(['blue', 'green']);
    },
    10 * MINUTE,
  );
}
