import { expect, test } from '@jest/globals';
import { editService, type JobPlan } from '../model/changes.ts';
import { act } from '../swarm/events.ts';
import { Run } from '../swarm/run.ts';
import type { Event } from '../swarm/story.ts';
import { judgeRest } from './judgeRest.ts';

const job = (name: string, cpus: number, more: Partial<JobPlan> = {}): Event => ({
  kind: 'job',
  name,
  role: 'a',
  instances: 1,
  cpus,
  ...more,
});
const FULL = job('full', 1, { instances: 4 });

// biome-ignore format: a table
const ROWS: readonly (readonly [string, readonly Event[], Event])[] = [
  ['a task does not get free room',           [], job('web', 1)],
  ['a gang does not get free room',           [], job('ring', 2, { instances: 2, spec: { gang: { minCount: 2 } } })],
  ['a framework does not get free room',      [], { kind: 'framework', role: 'a', tier: 'preemptible', cpus: 1, tasks: 1 }],
  ['a borrower does not get free room',       [FULL, job('idle', 1, { tier: 'revocable' })], { kind: 'lend', millis: 1000 }],
  ['a task does not get the room of victims', [FULL], job('web', 1, { tier: 'production' })],
  ['a task does not get its guarantee back',  [FULL, { kind: 'create', of: 'quota', name: 'b', spec: { role: 'b', guarantees: { cpus: 1 } } }], job('web', 1, { role: 'b' })],
  ['an update does not use free room',        [FULL], { kind: 'restart', name: 'full' }],
  ['an extra instance remains',               [FULL], editService('full', { instances: 3 })],
  ['a drain does not end',                    [FULL], { kind: 'window', name: 'kernel', mode: 'Drain', nodes: ['a'], seconds: 3600 }],
  ['a rollout does not use the room of an old Pod', [job('web', 2, { instances: 2, isGuest: true, surges: true })], { kind: 'restart', name: 'web' }],
];

test.each(ROWS)('finds that %s, if the operator can write no Pod', async (kind, before, event) => {
  const policy = { reclaim: 'Guarantee', afterSeconds: 2, minRunSeconds: 0 } as const;
  const run = new Run({ policy, actions: [] }, { seed: 'rest' });
  run.begin([judgeRest(run)]);
  for (const name of ['a', 'b']) {
    act(run, { kind: 'node', name, cpus: 2 });
    act(run, { kind: 'create', of: 'role', name, spec: { path: name } });
  }
  for (const earlier of before) act(run, earlier);
  await run.rest();
  expect(run.findings).toEqual([]);
  run.stage.faultOf = (write) => (write.includes(' pods') ? 'refused' : undefined);
  act(run, event);
  await run.rest();
  expect(run.stage.close(run.findings).violations.map((found) => found.kind)).toContain(kind);
});
