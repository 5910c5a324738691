import { expect, test } from '@jest/globals';
import { jobNameOf } from '../guests/guestJobs.ts';
import { act } from './events.ts';
import { Run } from './run.ts';

const TASK = { kind: 'job', role: 'a', instances: 1, cpus: 1 } as const;
const SECOND_NODE = { model: 'q' };

/** `small` is to move to node 2 for `large`. Then a production task of `cpus` preempts on node 2. */
async function moveBesidePreemption(cpus: number) {
  const policy = { reclaim: 'Never', afterSeconds: 2, minRunSeconds: 0 } as const;
  const run = new Run({ actions: [], policy, moves: true }, { seed: '1' });
  run.begin([]);
  act(run, { kind: 'node', name: 'node-1', cpus: 4 });
  act(run, { kind: 'create', of: 'role', name: 'a', spec: { path: 'a' } });
  act(run, { ...TASK, name: 'small', priority: 1, isAdhoc: true, spec: { movable: true } });
  await run.wait(3);
  act(run, { kind: 'node', name: 'node-2', cpus: 3, labels: SECOND_NODE });
  act(run, { ...TASK, name: 'victim', cpus: 2, isAdhoc: true, nodeSelector: SECOND_NODE });
  await run.wait(3);
  act(run, { ...TASK, name: 'large', cpus: 4 });
  await run.wait(5, 'a move begins');
  act(run, { ...TASK, name: 'urgent', cpus, tier: 'production', nodeSelector: SECOND_NODE });
  await run.wait(8);
  expect(run.stage.close([]).violations).toEqual([]);
  return run.stage.facts.pods
    .map(({ pod, node, stopped }) => `${jobNameOf(pod)} ${stopped ? 'stopped' : 'runs'} on ${node}`)
    .sort();
}

test('a task does not move if a waiting task is about to take its new place', async () => {
  expect(await moveBesidePreemption(3)).toEqual([
    'small runs on node-1',
    'urgent runs on node-2',
    'victim stopped on node-2',
  ]);
});

test('a task moves if a preemption on its new node leaves it its place', async () => {
  expect(await moveBesidePreemption(2)).toEqual([
    'large runs on node-1',
    'small runs on node-2',
    'small stopped on node-1',
    'urgent runs on node-2',
    'victim stopped on node-2',
  ]);
});
