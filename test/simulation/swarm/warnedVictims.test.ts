import { describe, expect, test } from '@jest/globals';
import { act } from './events.ts';
import { Run } from './run.ts';

/** A job and a framework fill a node of 2 CPUs, and a guarantee reclaims both tasks for `train`. */
async function reclaimBoth(train: object) {
  const policy = { reclaim: 'Guarantee', afterSeconds: 3, minRunSeconds: 0 } as const;
  const run = new Run({ actions: [], policy }, { seed: '1' });
  run.begin([]);
  const job = { kind: 'job', role: 'a', instances: 1, cpus: 1, tier: 'preemptible' } as const;
  act(run, { kind: 'node', name: 'node-1', cpus: 2 });
  for (const path of ['a', 'b'])
    act(run, { kind: 'create', of: 'role', name: path, spec: { path } });
  act(run, { ...job, name: 'batch', stopSeconds: 6 });
  act(run, { ...job, name: 'spark', framework: { answerMs: 300 } });
  await run.wait(5);
  const spec = { role: 'b', guarantees: { cpus: 2 } };
  act(run, { kind: 'create', of: 'quota', name: 'b', spec });
  act(run, { ...job, name: 'train', role: 'b', ...train });
  await run.wait(15, 'a preemption is intended');
  const podsOf = (role: string) => run.stage.facts.pods.filter((pod) => pod.role === role);
  const counts = () => ({
    stopped: podsOf('a').filter(({ stopped }) => stopped).length,
    started: podsOf('b').length,
  });
  return { run, counts };
}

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
