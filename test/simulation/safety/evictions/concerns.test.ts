import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { cordon, editService } from '../../model/changes.ts';
import { objectOf } from '../../model/observed/restScene.ts';
import { act } from '../../swarm/events.ts';
import { Run } from '../../swarm/run.ts';
import type { Event } from '../../swarm/story.ts';
import { awaitsHangingPod, hasEventFor } from './concerns.ts';

const JOB = { kind: 'job', instances: 1, cpus: 1 } as const;
const quota = (role: string): Event => ({
  kind: 'create',
  of: 'quota',
  name: role,
  spec: { role, limits: { cpus: 8 } },
});

/** `web` of role `a` waits. `near` runs on the node that it has chosen, and `far` on another one. */
async function attemptBefore(event: Event) {
  const run = new Run({ actions: [] }, { seed: '1' });
  for (const path of ['a', 'b'])
    act(run, { kind: 'create', of: 'role', name: path, spec: { path } });
  for (const name of ['near', 'far']) {
    act(run, { kind: 'node', name: `node-${name}`, cpus: 1 });
    act(run, { ...JOB, name, role: 'b', neverStops: true });
    await run.wait(3);
  }
  act(run, { ...JOB, name: 'web', role: 'a', cpus: 4 });
  await run.wait(3);
  const sinceMs = run.stage.facts.nowMs;
  act(run, event);
  await run.wait(1);
  const owner = objectOf(run.stage.facts, { name: 'web' }) as KubeObject;
  return { run, sinceMs, attempt: { owner, nodes: ['node-near'], pods: [] } };
}

test.each<[string, Event, boolean]>([
  ['its node is cordoned', cordon('node-near'), true],
  ['its job is edited', editService('web', { instances: 2 }), true],
  ['its role gets a limit', quota('a'), true],
  ['another node is cordoned', cordon('node-far'), false],
  ['another job is edited', editService('far', { instances: 2 }), false],
  ['another role gets a limit', quota('b'), false],
])('whether it concerns a preemption that %s', async (_what, event, expected) => {
  const { run, attempt, sinceMs } = await attemptBefore(event);
  expect(hasEventFor(run, attempt, sinceMs)).toBe(expected);
  run.stage.close([]);
});

test.each([
  ['near', true],
  ['far', false],
])('whether a preemption waits for the stuck Pod of %s', async (name, expected) => {
  const { run, attempt, sinceMs } = await attemptBefore(editService(name, { instances: 0 }));
  expect(awaitsHangingPod(run, attempt, sinceMs + 60_000)).toBe(expected);
  run.stage.close([]);
});
