import { describe, expect, test } from '@jest/globals';
import { act } from './events.ts';
import { Run } from './run.ts';

const JOB = { kind: 'job', instances: 1, cpus: 2, isAdhoc: true, tier: 'preemptible' } as const;

/**
 * Room is accumulated for `large` of role `a`. Before it is complete, a rival of role `c` needs all
 * of it.
 */
async function completeRoom(large: object, rival: object) {
  const run = new Run({ actions: [] }, { seed: '1' });
  run.begin([]);
  act(run, { kind: 'node', name: 'node-1', cpus: 2.5 });
  for (const path of ['a', 'b', 'c'])
    act(run, { kind: 'create', of: 'role', name: path, spec: { path } });
  act(run, { ...JOB, name: 'first', role: 'b', tier: 'production', runSeconds: 45 });
  await run.wait(2);
  act(run, { ...JOB, name: 'large', role: 'a', ...large });
  await run.wait(2);
  act(run, { ...JOB, name: 'small', role: 'b', cpus: 0.5, isAdhoc: false });
  await run.wait(40, 'room is gathered');
  act(run, { ...JOB, name: 'rival', role: 'c', ...rival });
  await run.wait(25);
  const { violations } = run.stage.close([]);
  return {
    violations,
    started: run.stage.facts.pods.flatMap(({ role }) => (role === 'b' ? [] : role)),
  };
}

describe.each([
  { name: 'a job', large: {} },
  { name: 'a gang', large: { instances: 2, cpus: 1, spec: { gang: { minCount: 2 } } } },
  { name: 'a framework', large: { framework: { answerMs: 10 } } },
])('the complete room of $name', ({ large }) => {
  test.each([
    { name: 'a job', rival: {} },
    { name: 'a framework', rival: { framework: { answerMs: 300 } } },
  ])('goes to $name of a higher tier, so that nothing is evicted', async ({ rival }) => {
    const result = await completeRoom(large, { ...rival, tier: 'production' });
    expect(result).toEqual({ violations: [], started: ['c'] });
  });

  test('does not go to an equal rank', async () => {
    const { started } = await completeRoom(large, {});
    expect(new Set(started)).toEqual(new Set(['a']));
  });
});
