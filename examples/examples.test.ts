import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { loadAll } from 'js-yaml';
import type { KubeObject } from '../common/ports/kubeApi.ts';
import { FRAMEWORKS, ROLES } from '../common/schema/mezzoKinds.ts';
import { createAuthority, issue } from '../local-cluster/pki/certificate.ts';
import { findOnPath } from '../local-cluster/support/paths.ts';
import { until } from '../test/support/apiHarness.ts';
import { ForeignProgram } from '../test/support/foreignProgram.ts';
import { ReplicatedOperator } from '../test/support/replicatedOperator.ts';
import { startTestSandbox } from '../test/support/testSandbox.ts';

// Runs the examples as processes, against the whole operator on loopback.

const pathOf = (file: string): string => join(import.meta.dirname, file);
const running: { stop(): Promise<unknown> }[] = [];
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-example-'));
});
afterEach(async () => {
  for (const one of running.splice(0).toReversed()) await one.stop();
  rmSync(folder, { recursive: true });
});

function stoppedLater<T extends (typeof running)[number]>(one: T): T {
  running.push(one);
  return one;
}

/** Applies deploy.yaml, and returns a function that starts the process of its Pod. */
async function deployWorkQueue() {
  const authority = await createAuthority('test');
  const { key, certificate: cert } = await issue(authority, {
    commonName: 'mezzo',
    hosts: ['localhost'],
  });
  let count = 0;
  const stepsOf = () => [{ afterMs: 500 + (count++ % 10) * 400, exitCode: 0 }];
  const mezzo = stoppedLater(await ReplicatedOperator.start({ tls: { key, cert }, stepsOf }));
  const manifest = readFileSync(pathOf('work-queue/deploy.yaml'), 'utf8');
  const objects = loadAll(manifest) as KubeObject[];
  for (const ref of [ROLES, FRAMEWORKS])
    mezzo.api.create(ref, objects.find(({ kind }) => kind === ref.kind) as KubeObject);
  const outfile = join(folder, 'main.mjs');
  await build({
    entryPoints: [pathOf('work-queue/main.ts')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    outfile,
  });
  writeFileSync(join(folder, 'ca.crt'), authority.certificate);
  writeFileSync(join(folder, 'token'), 'system:serviceaccount:work-queue:scheduler');
  const args = [...manifest.matchAll(/--[a-z-]+=\S+/g)].map(([flag]) =>
    flag.replace(/^--url=.*/, `--url=${mezzo.url}`).replace(/=\/(app|queue)/, `=${folder}`),
  );
  expect(args).toContain(`--url=${mezzo.url}`);
  const env = { NODE_EXTRA_CA_CERTS: join(folder, 'ca.crt') };
  const start = () =>
    stoppedLater(
      new ForeignProgram(process.execPath, [outfile, ...args, '--until-empty=yes'], env),
    );
  return { mezzo, start };
}

test('the deployed work queue runs every item once, although ACCEPTs fail and it and the leader are killed', async () => {
  const { mezzo, start } = await deployWorkQueue();
  const commands: string[] = [];
  mkdirSync(join(folder, 'items'));
  const addTen = async () => {
    for (let left = 10; left > 0; left -= 1) {
      const command = `item-${commands.length}`;
      commands.push(command);
      writeFileSync(join(folder, 'items', `${command}.json`), JSON.stringify({ command }));
    }
    await until('the tasks', () => mezzo.started.length >= commands.length, 60_000);
  };
  mezzo.failNext('ACCEPT', 'lost');
  const first = start();
  await addTen();
  await first.stop();

  mezzo.failNext('ACCEPT', 'unanswered');
  const second = start();
  await addTen();
  await Promise.all([mezzo.killLeader(), addTen()]);
  await second.stop();
  await mezzo.killLeader();

  const third = start();
  expect(await third.exited).toBe(0);
  expect(third.matches(/all done: (.*)/)).toContain('30 done, 0 failed');
  const started = mezzo.started.map(
    ({ spec }) => /"(item-\d+)"/.exec(JSON.stringify(spec))?.[1] ?? '',
  );
  expect(started.toSorted()).toEqual(commands.toSorted());
  const ids = [first, second, third].flatMap((program) => program.matches(/subscribed as (\S+);/));
  expect(new Set(ids).size).toBe(1);
});

test('the sweep runs once in each period on every node that lends CPU, also across a restart', async () => {
  const box = stoppedLater(await startTestSandbox());
  const main = pathOf('sweep/main.ts');
  // The period is so long that none ends during the test.
  const start = () =>
    stoppedLater(new ForeignProgram(process.execPath, [main, box.url, folder, 'sweep', '1e12']));
  const agents = async (call: string) =>
    (await box.call(call)).map(({ agent }) => agent).toSorted();
  const first = start();
  await box.call('POST lend?cpus=1&agent=node-1');
  expect(await agents('POST end')).toEqual(['node-1']);
  await until('the end', () => first.matches(/(node-1) TASK_FINISHED/).length > 0);
  await box.call('POST lend?cpus=1&agent=node-2');
  await box.call('GET tasks?state=TASK_RUNNING&atLeast=1');
  await first.stop();

  start();
  await box.call('POST lend?cpus=1&agent=node-3');
  expect(await agents('POST end?atLeast=2')).toEqual(['node-2', 'node-3']);
  writeFileSync(join(folder, 'node-1'), '-1');
  expect(await agents('POST end')).toEqual(['node-1']);
  expect(readFileSync(main, 'utf8').trimEnd().split('\n').length).toBeLessThanOrEqual(25);
});

const testWithPython = findOnPath('python3') === undefined ? test.skip : test;
const python = (url: string) =>
  stoppedLater(
    new ForeignProgram('python3', ['-I', '-S', pathOf('python/framework.py'), url, 'a', 'b']),
  );

testWithPython(
  'with python3, its framework keeps tasks over a change of leader, and reports a failure',
  async () => {
    const box = stoppedLater(await startTestSandbox());
    const program = python(box.url);
    const [task] = await box.call('GET tasks?state=TASK_RUNNING&atLeast=2');
    await box.call('POST leader');
    await box.call(`POST end?id=${task?.id}&exitCode=3`);
    await box.call('POST end');
    expect(await program.exited).toBe(1);
    expect(program.matches(/^[ab]: (\w+)/).toSorted()).toEqual(['TASK_FAILED', 'TASK_FINISHED']);
  },
);

testWithPython(
  'with python3, its framework follows a standby, and repeats a lost launch',
  async () => {
    const mezzo = stoppedLater(
      await ReplicatedOperator.start({ stepsOf: () => [{ afterMs: 50, exitCode: 0 }] }),
    );
    let accepts = 0;
    mezzo.fateOf = (call) => (call.includes('"ACCEPT"') && accepts++ === 0 ? 'lost' : 'delivered');
    expect(await python(mezzo.url).exited).toBe(0);
    expect(mezzo.started).toHaveLength(2);
  },
);
