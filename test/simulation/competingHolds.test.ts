import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { nodes, quota, role } from '../support/trial.ts';
import { onNode } from './jobs.ts';
import { type Change, editService, type JobPlan } from './model/changes.ts';
import { readCluster } from './model/observed/cluster.ts';
import { isTerminal, podsIn } from './podFacts.ts';
import { Stage } from './stage.ts';

/** Tests holds that compete for the room of one agent, or for the quota of one role. */

const job = (name: string, more: Partial<JobPlan> = {}): Change => ({
  kind: 'job',
  name,
  role: 'eng',
  tier: 'production',
  instances: 1,
  cpus: 2,
  ...more,
});
const scaleToZero = (name: string) => editService(name, { instances: 0 });
const ROLES = [role('eng'), role('ops')];
const BATCH = { role: 'ops', tier: 'preemptible' } as const;

/** Applies the changes, waits, and returns the jobs that have a live Pod. */
async function jobsAfter(stage: Stage, seconds: number, ...changes: readonly Change[]) {
  stage.apply(changes);
  await stage.clock.advance(seconds * 1000);
  expect(stage.findings).toEqual([]);
  const live = podsIn(stage.api).filter((pod) => !isTerminal(pod));
  return live.map(({ metadata }) => metadata.labels?.[LABEL.job] ?? '').toSorted();
}

test('a hold that waits for a slow task does not block the free room of an earlier hold', async () => {
  const stage = new Stage({ seed: 'deferred' });
  const running = [job('batch', { ...BATCH, stopSeconds: 8 }), job('slow', { stopSeconds: 28 })];
  await jobsAfter(stage, 5, { kind: 'node', name: 'n1', cpus: 4 }, ...ROLES, ...running);
  // The job `first` preempts `batch`. The job `second` then gets a hold on the room of `slow`.
  expect(await jobsAfter(stage, 4, job('first'))).toEqual(['batch', 'slow']);
  expect(await jobsAfter(stage, 12, scaleToZero('slow'), job('second'))).toEqual(['first', 'slow']);
  expect(await jobsAfter(stage, 20)).toEqual(['first', 'second']);
});

test.each([
  { leader: 'the leader', isKilled: false },
  { leader: 'a new leader', isKilled: true },
])('$leader gives scarce quota to a stopped instance before later work', async ({ isKilled }) => {
  const stage = new Stage({ seed: 'quota' });
  await jobsAfter(
    stage,
    15,
    ...['n1', 'n2', 'n3'].map((name): Change => ({ kind: 'node', name, cpus: 2 })),
    ...ROLES,
    quota('eng', { limits: { cpus: '4' } }),
    job('batch', { ...BATCH, spec: onNode('n1') }),
    job('slow', { stopSeconds: 100, spec: onNode('n2') }),
    job('shop', { cpus: 1, stopSeconds: 25, spec: onNode('n3') }),
  );
  const spec = { template: { resources: { cpus: '2' } } };
  await jobsAfter(stage, 2, { kind: 'edit', of: 'service', name: 'shop', spec });
  // While `shop` stops, the job `later` preempts `batch` and waits for the quota of `slow`.
  const later = job('later', { spec: onNode('n1') });
  expect(await jobsAfter(stage, 10, scaleToZero('slow'), later)).toEqual(['shop', 'slow']);
  if (isKilled) stage.killOperator();
  expect(await jobsAfter(stage, 30)).toEqual(['shop', 'slow']);
  expect(await jobsAfter(stage, 70)).toEqual(['later', 'shop']);
});

test('a new leader does not start a task in held room while its role is at its limit', async () => {
  const stage = new Stage({ seed: 'inherited' });
  stage.apply([...nodes(2, { cpus: 2 }), ...ROLES, quota('eng', { limits: { cpus: '2' } })]);
  const old = job('old', { stopSeconds: 90, spec: onNode('node-2') });
  await jobsAfter(stage, 20, job('batch', { ...BATCH, spec: onNode('node-1') }), old);
  // The job `new` preempts `batch`, and then waits for the quota of `old`, which stops slowly.
  await jobsAfter(stage, 20, scaleToZero('old'), job('new', { spec: onNode('node-1') }));
  const preemptor = readCluster(stage.api).jobs.find(({ name }) => name === 'new');
  expect(preemptor?.status.preemptions).toMatchObject([{ phase: 'Held' }]);
  stage.killOperator();
  expect(await jobsAfter(stage, 60)).toEqual(['old']);
  expect(await jobsAfter(stage, 20)).toEqual(['new']);
});
