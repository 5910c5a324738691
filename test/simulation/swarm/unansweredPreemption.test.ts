import { expect, test } from '@jest/globals';
import { workloads } from '../model/observed/restScene.ts';
import { act } from './events.ts';
import { Run } from './run.ts';

/** The seed decides whether the watch delivers the record before the write fails. */
const CASES = ['1', '2', '3', '4'].flatMap((seed) => [0.5, 2].map((cpus) => ({ seed, cpus })));

test.each(CASES)(
  'the room of a rollout yields to a preemption whose write gets no answer: %j',
  async ({ seed, cpus }) => {
    const run = new Run({ actions: [], lagMs: 200 }, { seed });
    const { stage } = run;
    const job = { kind: 'job', role: 'a', instances: 1, cpus: 1, tier: 'preemptible' } as const;
    act(run, { kind: 'node', name: 'node-1', cpus: 4 });
    act(run, { kind: 'create', of: 'role', name: 'a', spec: { path: 'a' } });
    act(run, { ...job, name: 'web', isGuest: true, stopSeconds: 12 });
    act(run, { ...job, name: 'fill', cpus: 3, stopSeconds: 25 });
    await run.wait(10);
    act(run, { kind: 'resize', name: 'web', cpus });
    await run.wait(2);
    stage.faultOf = (what) => (what === 'update servicejobs big' ? 'unanswered' : undefined);
    act(run, { ...job, name: 'big', cpus: 4, tier: 'production' });
    await run.wait(40);
    const big = workloads(stage.facts).find(({ metadata }) => metadata.name === 'big');
    expect(stage.close([]).violations).toEqual([]);
    expect(big?.status?.preemptions?.map(({ phase }) => phase)).toEqual(['Completed']);
  },
);
