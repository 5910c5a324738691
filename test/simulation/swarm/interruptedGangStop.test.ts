import { expect, test } from '@jest/globals';
import { isActive } from '../model/facts/podRecord.ts';
import { act } from './events.ts';
import { Run } from './run.ts';

/** A Pod of the chart stores no preemption, so nobody repeats its evictions once it has room. */
test('a gang that is being stopped completes the interrupted eviction of a member', async () => {
  const run = new Run({ actions: [] }, { seed: '1' });
  const { stage } = run;
  const spec = { gang: { minCount: 4 } };
  act(run, { kind: 'node', name: 'node-1', cpus: 4 });
  act(run, { kind: 'create', of: 'role', name: 'a', spec: { path: 'a' } });
  act(run, { kind: 'job', name: 'train', role: 'a', instances: 4, cpus: 1, stopSeconds: 12, spec });
  await run.wait(8);
  const members = stage.facts.pods.map(({ pod }) => pod.metadata.name);
  const running = () =>
    stage.facts.live.filter((each) => isActive(each) && members.includes(each.pod.metadata.name));
  const failing = new Set([`patch pods ${members[0]}`]);
  stage.faultOf = (what) => (failing.delete(what) ? 'unanswered' : undefined);
  act(run, { kind: 'ownPod', name: 'own', cpus: 1, node: 'node-1' });
  await run.wait(2);
  expect(running()).toHaveLength(1);
  await run.wait(2);
  expect(running()).toHaveLength(0);
  expect(stage.close([]).violations).toEqual([]);
});
