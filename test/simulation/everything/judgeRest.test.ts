import { expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { DEFAULT_POLICY } from '../sharing/scene.ts';
import { SceneWatch } from '../sharing/sceneWatch.ts';
import { Stage } from '../stage.ts';
import { Chronicle } from '../swarm/judges/chronicle.ts';
import type { Change, JobPlan } from '../untidy/changes.ts';
import { judgeRest } from './judgeRest.ts';

// A sound operator leaves nothing for these checks to find at rest. So the tests judge a cluster
// that is still changing, as if the operator had stopped there, and then judge it again at rest.

const job = (name: string, cpus: number, more: Partial<JobPlan> = {}): Change => ({
  kind: 'job',
  name,
  role: 'shop',
  instances: 1,
  cpus,
  ...more,
});

/** Starts a cluster with one node of 2 CPUs. */
function startCluster() {
  const stage = new Stage({ seed: 'rest' });
  const watch = new SceneWatch(stage.api, DEFAULT_POLICY);
  const chronicle = new Chronicle(stage.api);
  stage.apply([
    { kind: 'node', name: 'n1', cpus: 2 },
    { kind: 'create', of: 'role', name: 'shop', spec: { path: 'shop' } },
  ]);
  /** Applies the changes, waits, and returns the kinds of the findings. */
  const findingsAfter = async (seconds: number, ...changes: readonly Change[]) => {
    stage.apply(changes);
    await stage.clock.advance(seconds * 1000);
    return judgeRest(watch.scene, chronicle).map(({ kind }) => kind);
  };
  return { stage, findingsAfter };
}

test('an open preemption is a finding', async () => {
  const { findingsAfter } = startCluster();
  expect(await findingsAfter(5, job('batch', 2, { stopSeconds: 20 }))).toEqual([]);
  const urgent = job('urgent', 2, { tier: 'production' });
  expect(await findingsAfter(10, urgent)).toContain('a preemption stays Evicting');
  expect(await findingsAfter(30)).toEqual([]);
});

test('gathered room is a finding', async () => {
  const { findingsAfter } = startCluster();
  const run = { isAdhoc: true, runSeconds: 90, spec: { maxRunSeconds: 100 } };
  expect(await findingsAfter(5, job('run', 1, run))).toEqual([]);
  const ring = job('ring', 1, { instances: 2, spec: { gang: { minCount: 2 } } });
  expect(await findingsAfter(80, ring)).toEqual(['room stays gathered']);
  expect(await findingsAfter(30)).toEqual([]);
});

test('a lost instance that would fit with its former template is a finding', async () => {
  const { stage, findingsAfter } = startCluster();
  const other = { kind: 'foreignPod', name: 'other', node: 'n1', cpus: 1 } as const;
  expect(await findingsAfter(20, other, job('web', 1))).toEqual([]);
  const spec = { template: { resources: { cpus: 2 } } };
  expect(await findingsAfter(5, { kind: 'edit', of: 'service', name: 'web', spec })).toEqual([]);
  const pods = [...stage.api.all(PODS)].filter(({ metadata }) => metadata.name !== 'other');
  const losses = pods.map(
    ({ metadata: { name } }): Change => ({ kind: 'delete', of: 'pod', name }),
  );
  expect(await findingsAfter(6, ...losses)).toEqual([
    'an update leaves a service below what it had',
  ]);
  expect(await findingsAfter(30)).toEqual([]);
});
