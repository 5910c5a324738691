import { setTimeout as sleep } from 'node:timers/promises';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { atMost, between, equal, type Finding, none } from '../drill.ts';
import { type ExampleRun, exampleDrill, exampleFile } from './exampleDrill.ts';
import {
  everSeen,
  heldCpuMillis,
  inNamespace,
  isEvicted,
  isGated,
  isHolding,
  isRunning,
  type PodFilter,
  podNames,
} from './podHistory.ts';
import { sparkImage } from './sparkImage.ts';

const LIMIT_MILLIS = 2_500;
const LAST_NUMBER = 100_000;
const SUM_OF_SQUARES = (LAST_NUMBER * (LAST_NUMBER + 1) * (2 * LAST_NUMBER + 1)) / 6;
/** A state must last this long to count as stable. */
const STABLE_MS = 15_000;

const isSpark = inNamespace('analytics');
const isService = inNamespace('storefront');
const isProduction = inNamespace('default');
const isDriver: PodFilter = ({ metadata }) => metadata.labels?.['spark-role'] === 'driver';
const isExecutor: PodFilter = ({ metadata }) => metadata.labels?.['spark-role'] === 'executor';
const running = (pods: readonly Pod[], filter: PodFilter): number =>
  pods.filter(filter).filter(isRunning).length;

export const spark = exampleDrill({
  image: () => sparkImage('4.3.0'),
  async play(run) {
    await run.kubectl(['apply', exampleFile('spark/roles.yaml')]);
    const findings: Finding[] = [];
    for (const step of [submit, growToLimit, shareWithService, yieldToProduction, finish])
      findings.push(...(await step(run)));
    return findings;
  },
});

/** Submits under a limit that has room for the driver and only one of its two executors. */
async function submit(run: ExampleRun): Promise<readonly Finding[]> {
  const { kubectl, until, history } = run;
  const lowLimit = JSON.stringify({ spec: { limits: { cpus: '1' } } });
  await kubectl(['patch', 'mquota/analytics', '--type=merge', `--patch=${lowLimit}`]);
  await kubectl(['apply', exampleFile('spark/application.yaml')]);
  await until(
    'spark-submit has created the driver',
    (pods) => pods.some(isDriver) && pods.some(({ status }) => status?.phase === 'Succeeded'),
  );
  await sleep(STABLE_MS);
  const released = podNames(everSeen(history, isDriver, isHolding));
  await sayWhyGated(run);
  await kubectl(['apply', exampleFile('spark/roles.yaml')]);
  return [none('drivers released without room for two executors', released)];
}

async function growToLimit(run: ExampleRun): Promise<readonly Finding[]> {
  await run.until(
    'Spark has asked for 6 executors, and at least 4 run',
    (pods) => pods.filter(isExecutor).length >= 6 && running(pods, isExecutor) >= 4,
  );
  // From then on, each evicted executor takes results with it.
  const pods = await run.until('4 executors have finished tasks', async () => {
    const executors = (await driverLog(run)).match(/(?<=Finished task .*)\(executor \d+\)/g);
    return new Set(executors).size >= 4;
  });
  await sayWhyGated(run);
  return [equal('executors that wait at the limit', pods.filter(isGated).length, 2)];
}

async function shareWithService(run: ExampleRun): Promise<readonly Finding[]> {
  await run.kubectl(['apply', exampleFile('spark/service.yaml')]);
  await run.until('5 Pods of the service run', (pods) => running(pods, isService) >= 5);
  const from = run.history.length - 1;
  await sleep(STABLE_MS);
  const shares = run.history
    .slice(from)
    .map(({ pods }) =>
      [isSpark, isService].map((filter) => `${heldCpuMillis(pods.filter(filter))}m`).join(' : '),
    );
  return [
    equal(
      'CPU of Spark : service, at weights 3 : 5',
      [...new Set(shares)].join(', '),
      '1500m : 2500m',
    ),
    equal('executors evicted for the service', evictedExecutors(run), 2),
  ];
}

async function yieldToProduction(run: ExampleRun): Promise<readonly Finding[]> {
  const before = evictedExecutors(run);
  await run.kubectl(['apply', exampleFile('spark/production.yaml')]);
  await run.until('the production job runs', (pods) => running(pods, isProduction) === 4);
  return [between('executors evicted for production', evictedExecutors(run) - before, 1, 2)];
}

async function finish(run: ExampleRun): Promise<readonly Finding[]> {
  const { kubectl, until, history } = run;
  await kubectl([
    'delete',
    exampleFile('spark/service.yaml'),
    exampleFile('spark/production.yaml'),
  ]);
  await until('4 executors run again', (pods) => running(pods, isExecutor) >= 4);
  const last = await until('Spark holds nothing', (pods) => !pods.filter(isSpark).some(isHolding));
  const log = await driverLog(run);
  const tasks = log.match(/Finished task/g)?.length;
  run.say(
    `${everSeen(history, isExecutor, isRunning).length} executors ran, and finished ${tasks} tasks`,
  );
  const peakMillis = Math.max(...history.map(({ pods }) => heldCpuMillis(pods.filter(isSpark))));
  return [
    atMost('highest CPU held by the Pods of Spark', peakMillis, LIMIT_MILLIS, 'millicores'),
    equal('phase of the driver', last.find(isDriver)?.status?.phase ?? 'deleted', 'Succeeded'),
    equal('sum of squares', Number(/sum of squares: (\d+)/.exec(log)?.[1]), SUM_OF_SQUARES),
  ];
}

const evictedExecutors = ({ history }: ExampleRun): number =>
  everSeen(history, isExecutor, isEvicted).length;

const driverLog = ({ kubectl }: ExampleRun): Promise<string> =>
  kubectl(['--namespace=analytics', 'logs', 'squares-driver']);

/** Prints the last event of a Pod that waits. */
async function sayWhyGated({ kubectl, history, say }: ExampleRun): Promise<void> {
  const name = history.at(-1)?.pods.find(isGated)?.metadata.name;
  if (name === undefined) return;
  const described = await kubectl(['--namespace=analytics', 'describe', 'pod', name]);
  say(`  ${name}: ${described.trim().split('\n').at(-1)?.trim()}`);
}
