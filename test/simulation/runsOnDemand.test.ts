import { expect, test } from '@jest/globals';
import { decideManualRun } from '../../common/schema/cronRun.ts';
import { EVENTS } from '../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { runCommand } from '../compat/runCommand.ts';
import { Shop } from './shop.ts';

/** Tests of `mezzo job run` against the whole operator. A task runs for 20 s; there are 16 CPUs. */

const KEY = { namespace: 'apps', name: 'report' };
const parameters = [
  { name: 'CUSTOMER', description: 'Account' },
  { name: 'FORMAT', default: 'csv' },
];

async function start(spec: object = { onDemand: true }, cpus = '1') {
  const shop = new Shop({ instances: 0 });
  const { clock, api } = shop;
  const template = { image: 'completes:1', killGraceSeconds: 1, resources: { cpus, mem: '64Mi' } };
  shop.make(CRON_JOBS, KEY.name, {
    parameters,
    jobTemplate: { spec: { role: 'eng', template } },
    ...spec,
  });
  await clock.advance(20_000);
  const cron = () => api.get(CRON_JOBS, KEY) as CronJobObject;
  return {
    shop,
    clock,
    mezzo: async (line: string) =>
      (await runCommand({ api, clock, url: '' }, `${line} -n apps`.split(' '))).text,
    runs: () => [...api.all(ADHOC_JOBS)] as AdhocJobObject[],
    ready: () => cron().status?.conditions?.find(({ type }) => type === 'Ready'),
    edit: (changed: object) => api.patch(CRON_JOBS, KEY, 'merge', { spec: changed }),
  };
}

test('with Allow, runs requested at one moment run side by side, and outlast the history limit by a minute', async () => {
  const { shop, clock, mezzo, runs } = await start({ onDemand: true, collisionPolicy: 'Allow' });
  expect(runs()).toEqual([]);
  for (const customer of ['a', 'b=c', '', '$(FORMAT)'])
    await mezzo(`job run report --set CUSTOMER=${customer}`);
  await clock.advance(5_000);
  await mezzo('cron run report --set CUSTOMER=last --set FORMAT=pdf');
  await clock.advance(5_000);
  const values = shop.live.map(({ spec }) =>
    spec.containers[0]?.env
      ?.slice(3)
      .map(({ value }) => value)
      .join(' '),
  );
  expect(new Set(values)).toEqual(
    new Set(['a csv', 'b=c csv', ' csv', '$$(FORMAT) csv', 'last pdf']),
  );
  expect(await mezzo('cron next')).toMatch(/^report +- +5s +5 +on demand +-$/m);
  expect(await mezzo('job status report')).toMatch(
    /CUSTOMER +\(required\) +Account.*report-\d{10} /s,
  );
  await expect(mezzo('job wait report')).rejects.toThrow(
    'report is a CronJob; name one of its runs',
  );
  await clock.advance(60_000);
  expect(runs().map(({ status }) => status?.result)).toEqual(Array(5).fill('Succeeded'));
  expect(JSON.stringify([...shop.api.all(EVENTS)]).match(/for a manual request/g)).toHaveLength(5);
  await clock.advance(30_000);
  expect(runs()).toHaveLength(3);
  expect(runs().map(({ spec }) => spec.parameters?.[0]?.value)).toContain('last');
});

test.each(['CancelNew', 'KillExisting'])(
  'under %s, a request beside an active run is refused unless forced, and stops nothing',
  async (collisionPolicy) => {
    const { shop, clock, mezzo, runs } = await start({ onDemand: true, collisionPolicy });
    await mezzo('job run report --set CUSTOMER=a');
    await clock.advance(5_000);
    await expect(mezzo('job run report --set CUSTOMER=b')).rejects.toThrow(
      /run report-\d+ is active, and spec.collisionPolicy is \w+; wait .* --force to run both$/,
    );
    await mezzo('job run report --set CUSTOMER=b --force --scheduled-time 2026-01-01T00:00Z');
    await clock.advance(5_000);
    expect(shop.live).toHaveLength(2);
    await clock.advance(30_000);
    expect(runs().map(({ status }) => status?.result)).toEqual(['Succeeded', 'Succeeded']);
  },
);

test('simultaneous requests and a retry take turns, and say how to start at once', async () => {
  const { shop, clock, mezzo, runs } = await start();
  const idle = shop.api.get(CRON_JOBS, KEY) as CronJobObject;
  for (const random of [0.9, 0.5, 0.1]) {
    const run = decideManualRun(idle, [{ name: 'CUSTOMER', value: 'a' }], { random });
    if (run.ok) shop.api.create(ADHOC_JOBS, run.value);
  }
  const [first = '', second = '', third = ''] = runs().map(({ metadata }) => metadata.name);
  const running = async (seconds: number) => {
    await clock.advance(seconds * 1000);
    return shop.live.map(({ metadata }) => metadata.labels?.['mezzo.dev/job']);
  };
  expect(await running(5)).toEqual([first]);
  expect(await mezzo(`job why ${second}`)).toMatch(
    new RegExp(`waits for run ${first} to end.*stop that run.*mezzo.dev/overlap=true`),
  );
  await mezzo(`job stop ${first}`);
  expect(await running(10)).toEqual([second]);
  await mezzo(`job retry ${first}`);
  expect(await running(5)).toEqual([second]);
  expect(await running(15)).toEqual([third]);
  const metadata = { annotations: { 'mezzo.dev/overlap': 'true' } };
  shop.api.patch(ADHOC_JOBS, { ...KEY, name: first }, 'merge', { metadata });
  expect(new Set(await running(3))).toEqual(new Set([first, third]));
});

test('a faulty request is refused by name, and starts nothing', async () => {
  const { mezzo, runs, edit } = await start();
  for (const [flags, message] of [
    ['--set FORMAT=pdf', 'report was not started: parameter CUSTOMER needs a value'],
    ['--set CUSTOMER=a --set COLOR=red', 'parameter COLOR is not declared'],
    ['--set CUSTOMER=a --set CUSTOMER=b', 'parameter CUSTOMER is set more than once'],
    [`--set CUSTOMER=${'x'.repeat(32_769)}`, 'parameter CUSTOMER is longer than'],
    ['--set CUSTOMER', 'is not of the form NAME=VALUE'],
    ['--set CUSTOMER=a --timeout 1m', '--timeout needs --wait'],
    ['--set CUSTOMER=a --wait --timeout soon', 'is not a duration'],
  ])
    await expect(mezzo(`job run report ${flags}`)).rejects.toThrow(message);
  edit({ suspend: true });
  await expect(mezzo('job run report --set CUSTOMER=a')).rejects.toThrow('is suspended');
  expect(runs()).toEqual([]);
});

test('a schedule with a required parameter starts nothing until an edit adds a default', async () => {
  const { clock, mezzo, runs, ready, edit } = await start({ schedule: '* * * * *' });
  await clock.advance(50_000);
  expect(ready()).toMatchObject({ status: 'False', reason: 'MissingParameter' });
  expect(await mezzo('job why report')).toContain('no value for parameter CUSTOMER');
  expect(runs()).toEqual([]);
  edit({ parameters: [{ name: 'CUSTOMER', default: 'all' }] });
  await clock.advance(5_000);
  expect(ready()).toMatchObject({ status: 'True' });
  expect(runs()).toMatchObject([{ spec: { parameters: [{ name: 'CUSTOMER', value: 'all' }] } }]);
});

test('a manual run that waits for room is neither reported nor stopped as unable to start', async () => {
  const { clock, mezzo, runs, ready } = await start(
    { schedule: '* * * * *', collisionPolicy: 'Allow', parameters: parameters.slice(1) },
    '8',
  );
  await clock.advance(30_000);
  for (const format of ['a', 'b', 'c']) await mezzo(`job run report --set FORMAT=${format}`);
  await clock.advance(5_000);
  expect(ready()).toMatchObject({ status: 'True' });
  await clock.advance(55_000);
  expect(runs().map(({ status }) => status?.result)).toEqual(Array(4).fill('Succeeded'));
});
