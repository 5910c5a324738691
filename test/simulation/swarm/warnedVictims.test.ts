import { describe, expect, test } from '@jest/globals';
import { recordsOf } from '../model/observed/cluster.ts';
import { objectOf } from '../model/observed/restScene.ts';
import { act } from './events.ts';
import { Run } from './run.ts';
import type { Event } from './story.ts';

const TASK = { kind: 'job', role: 'a', instances: 1, cpus: 1, tier: 'preemptible' } as const;
const SPARK = { ...TASK, name: 'spark', framework: { answerMs: 300 } } as const;
const BATCH = { ...TASK, name: 'batch', stopSeconds: 6 } as const;
/** No guarantee can reclaim it. */
const FIXED = { ...TASK, name: 'fixed', role: 'c', tier: 'production' } as const;

/** The jobs fill node 1 in this order, and a guarantee of `cpus` then reclaims for `train`. */
async function reclaim(size: number, jobs: readonly Event[], cpus: number, train: object) {
  const policy = { reclaim: 'Guarantee', afterSeconds: 3, minRunSeconds: 0 } as const;
  const run = new Run({ actions: [], policy }, { seed: '1' });
  run.begin([]);
  act(run, { kind: 'node', name: 'node-1', cpus: size });
  for (const path of ['a', 'b', 'c'])
    act(run, { kind: 'create', of: 'role', name: path, spec: { path } });
  for (const job of jobs) {
    act(run, job);
    await run.wait(3);
  }
  act(run, { kind: 'create', of: 'quota', name: 'b', spec: { role: 'b', guarantees: { cpus } } });
  act(run, { ...TASK, name: 'train', role: 'b', ...train });
  await run.wait(15, 'a preemption is intended');
  const podsOf = (role: string) => run.stage.facts.pods.filter((pod) => pod.role === role);
  const counts = () => ({
    stopped: podsOf('a').filter(({ stopped }) => stopped).length,
    started: podsOf('b').length,
  });
  return { run, counts };
}

const reclaimBoth = (train: object) => reclaim(2, [BATCH, SPARK], 2, train);

describe.each([
  { name: 'a gang', train: { instances: 2, spec: { gang: { minCount: 2 } } }, started: 2 },
  { name: 'one task', train: { cpus: 2 }, started: 1 },
])('$name that reclaims from a job and from a framework', ({ train, started }) => {
  test('stops neither if room comes free during the warning', async () => {
    const { run, counts } = await reclaimBoth(train);
    await run.wait(20);
    act(run, { kind: 'node', name: 'node-2', cpus: 2 });
    await run.wait(15);
    expect(counts()).toEqual({ stopped: 0, started });
    expect(run.stage.close([]).violations).toEqual([]);
  });

  test('stops both when the warning ends, and starts after the longer grace period', async () => {
    const { run, counts } = await reclaimBoth(train);
    await run.wait(28);
    expect(counts()).toEqual({ stopped: 0, started: 0 });
    await run.wait(3);
    expect(counts()).toEqual({ stopped: 2, started: 0 });
    await run.wait(7);
    expect(counts()).toEqual({ stopped: 2, started });
    expect(run.stage.close([]).violations).toEqual([]);
  });
});

describe('if a part of the room comes free during the warning', () => {
  const gang = { instances: 2, spec: { gang: { minCount: 2 } } };

  test.each([
    {
      name: 'one task spares one victim',
      others: [{ ...SPARK, instances: 3 }],
      train: { cpus: 3 },
      started: 1,
    },
    {
      name: 'a gang spares one victim',
      others: [{ ...SPARK, instances: 3 }],
      train: { ...gang, cpus: 1.5 },
      started: 2,
    },
    {
      name: 'no single member of a gang is spared',
      others: [{ ...BATCH, ...gang }, SPARK],
      train: { cpus: 3 },
      started: 1,
    },
  ])('$name', async ({ others, train, started }) => {
    const { run, counts } = await reclaim(4, [FIXED, ...others], 3, train);
    await run.wait(10);
    act(run, { kind: 'delete', of: 'service', name: 'fixed' });
    await run.wait(32);
    expect(counts()).toEqual({ stopped: 2, started });
    const records = recordsOf(objectOf(run.stage.facts, { name: 'train' }));
    expect(records.flatMap(({ victims }) => victims)).toHaveLength(2);
    expect(records.map(({ phase }) => phase)).not.toContain('Abandoned');
    expect(run.stage.close([]).violations).toEqual([]);
  });

  test('one of two tasks waits for a terminating Pod on another node', async () => {
    const slow = { ...FIXED, stopSeconds: 30 };
    const jobs = [
      { ...SPARK, instances: 2 },
      { kind: 'node', name: 'node-2', cpus: 1 },
      slow,
    ] as const;
    const { run, counts } = await reclaim(2, jobs, 2, { instances: 2 });
    await run.wait(10);
    act(run, { kind: 'delete', of: 'service', name: 'fixed' });
    await run.wait(35);
    expect(counts()).toEqual({ stopped: 1, started: 2 });
    expect(run.stage.close([]).violations).toEqual([]);
  });
});

describe('beside the warned victim of a smaller task', () => {
  async function preemptBeside(cpus: number) {
    const jobs = [
      { ...BATCH, cpus: 2, priority: 1, isAdhoc: true },
      { ...SPARK, cpus: 2 },
    ];
    const { run, counts } = await reclaim(4, jobs, 1, {});
    act(run, { ...FIXED, role: 'b', cpus });
    await run.wait(20);
    return { run, counts };
  }

  test('a task that needs the rest of that room evicts when the warning ends', async () => {
    const { run, counts } = await preemptBeside(3);
    expect(counts()).toEqual({ stopped: 0, started: 0 });
    await run.wait(22);
    expect(counts()).toEqual({ stopped: 2, started: 2 });
    expect(run.stage.close([]).violations).toEqual([]);
  });

  test('a task that needs only its own victim does not wait', async () => {
    const { counts } = await preemptBeside(2);
    expect(counts()).toEqual({ stopped: 1, started: 1 });
  });
});
