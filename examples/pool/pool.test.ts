import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { resources } from '../../common/model/resources.ts';
import { ApiHarness, until } from '../../test/support/apiHarness.ts';
import { describeError } from './describeError.ts';
import { Pool } from './pool.ts';
import { readPoolConfig } from './poolConfig.ts';
import type { Reading } from './probe.ts';
import { WorkerStore } from './workerStore.ts';

const example = (name: string): string => join(import.meta.dirname, name, 'pool.yaml');

describe('a pool on the real scheduler API', () => {
  let api: ApiHarness;
  let pool: Pool;
  let stateDir: string;
  let reading: Reading | undefined;
  let nowMs: number;
  let log: string;

  const store = () => new WorkerStore(join(stateDir, 'workers.json'));
  const logged = (text: string) => until(text, () => log.includes(text));
  const launched = (count: number) => until('Pods', () => api.world.pods().length >= count);
  const stopping = () => [...log.matchAll(/stopping the idle worker (\S+)/g)].map(([, id]) => id);
  const read = () => (reading ? Promise.resolve(reading) : Promise.reject(new Error('refused')));

  async function start(): Promise<void> {
    log = '';
    api.world.scheduling.auto = { resources: resources({ cpus: 4_000, mem: 2 ** 31 }) };
    pool = new Pool({
      url: api.url,
      role: '*',
      credentials: { credentials: { kind: 'bearer', token: 'alice' } },
      config: readPoolConfig(example('workqueue')),
      probe: { unit: 'tasks', read },
      queue: new URL('tcp://manager:9123'),
      stateDir,
      nowMs: () => nowMs,
      log: (line) => (log += `${line}\n`),
    });
    void pool.client.run();
    await logged('subscribed as');
  }

  async function stepsAt(...seconds: number[]): Promise<void> {
    for (const second of seconds) {
      nowMs = second * 1000;
      await pool.step();
    }
  }

  /** Grows the pool to two running workers at 10.1.0.0 and 10.1.0.1, and returns their ids. */
  async function growToTwo(): Promise<readonly string[]> {
    reading = { waiting: 2, members: [] };
    await stepsAt(0);
    await launched(2);
    const ids = store().all.map(({ id }) => id);
    for (const [index, id] of ids.entries())
      api.world.report(
        id,
        'Running',
        { running: { startedAt: new Date().toISOString() } },
        { podIP: `10.1.0.${index}` },
      );
    await until('addresses', () => store().all.every(({ address }) => address !== undefined));
    return ids;
  }

  beforeEach(async () => {
    api = await ApiHarness.start();
    stateDir = mkdtempSync(join(tmpdir(), 'pool-'));
    nowMs = 0;
    await start();
  });

  afterEach(async () => {
    pool.client.stop();
    await api.stop();
    rmSync(stateDir, { recursive: true });
  });

  test('requests offers only while workers are missing', async () => {
    reading = { waiting: 0, members: [] };
    await stepsAt(0);
    expect(log).not.toContain('waiting for offers');
    expect(await growToTwo()).toHaveLength(2);
    expect(log).toMatch(/waiting for offers\n(launching .*\n){2}offers are suppressed/);
  });

  test('keeps its workers and their addresses when it and the operator restart', async () => {
    const [, second = ''] = await growToTwo();
    pool.client.stop();
    api.world.restart();
    await start();
    await stepsAt(1);
    expect(log).not.toContain('waiting for offers');
    reading = { waiting: 0, members: [{ address: '10.1.0.0', load: 1, isBusy: true }] };
    await stepsAt(2, 20, 21);
    expect(stopping()).toEqual([second]);
    await until('the kill', () => api.world.podOf(second).metadata.deletionTimestamp !== undefined);
  });

  test('adopts workers that it has not stored, and replaces one that was never launched', async () => {
    const ids = await growToTwo();
    pool.client.stop();
    for (const id of ids) store().remove(id);
    store().put({ id: 'unlaunched' });
    await start();
    await logged('unlaunched ended as TASK_LOST');
    reading = { waiting: 3, members: [] };
    await stepsAt(5);
    await logged('offers are suppressed');
    expect(log.match(/launching/g)).toHaveLength(1);
  });

  test('reports a failing probe once, and shrinks only an idle time after it recovers', async () => {
    await growToTwo();
    reading = undefined;
    await stepsAt(100, 200);
    expect(log.match(/the probe of manager:9123 failed \(refused\)/g)).toHaveLength(1);
    reading = { waiting: 0, members: [] };
    await stepsAt(201, 215);
    expect(stopping()).toEqual([]);
    await stepsAt(216);
    expect(stopping()).toHaveLength(2);
  });

  test('replaces failed workers after growing pauses', async () => {
    const [first = '', second = ''] = await growToTwo();
    log = '';
    api.world.exit(first, 1);
    await logged('launches pause for 2 s');
    await stepsAt(1);
    expect(log).not.toContain('waiting for offers');
    await stepsAt(2);
    await logged('launching');
    api.world.exit(second, 1);
    await logged('launches pause for 4 s');
  });

  test.each([
    ['minWorkers: 9', 'minWorkers: must not be greater than maxWorkers'],
    ['idleSecond: 1', 'Unrecognized key: "idleSecond"'],
  ])('refuses a file with %s', async (line, message) => {
    const path = join(stateDir, 'pool.yaml');
    writeFileSync(path, `${readFileSync(example('yarn'), 'utf8')}${line}\n`);
    const outcome = await Promise.resolve(path).then(readPoolConfig).catch(describeError);
    expect(outcome).toBe(`the pool cannot be read from ${path}: ${message}`);
  });
});
