import { expect, test } from '@jest/globals';
import { job, nodes, role, Trial } from '../support/trial.ts';
import { StoryFramework } from './everything/framework.ts';
import { NAMESPACE } from './jobs.ts';

test.each(['job', 'Deployment', 'framework'])(
  'the launch of a %s that is delayed until a window has begun goes to another node',
  async (kind) => {
    const trial = new Trial({ frameworks: { defaultNamespace: NAMESPACE } }, true);
    await trial.play([role('a'), ...nodes(1)]);
    const plan = { name: 'a', role: 'a', instances: 1, cpus: 1, framework: {} };
    const framework =
      kind === 'framework' ? new StoryFramework(trial.api, plan, NAMESPACE) : undefined;
    async function pass(seconds: number): Promise<void> {
      for (let step = 0; step < seconds; step += 1) {
        framework?.poll(trial.operator);
        await trial.play([], 1);
      }
    }
    trial.faultOf = (what) => (/^(create|patch) pods/.test(what) ? 'refused' : undefined);
    if (!framework) trial.apply([job('a', 1, { isGuest: kind === 'Deployment' })]);
    for (let step = 0; step < 20 && trial.failedWrites < 2; step += 1) await pass(1);
    expect(trial.operator?.parts().controllers.launcher.assumed('node-1')).toHaveLength(1);
    const start = new Date(trial.clock.nowMs()).toISOString();
    const spec = { agents: ['node-1'], start, durationSeconds: 3600, mode: 'Freeze' };
    await trial.play(
      [{ kind: 'create', of: 'window', name: 'kernel', spec }, ...nodes(1, { name: 'other' })],
      0.01,
    );
    trial.faultOf = () => undefined;
    await pass(30);
    expect(trial.facts.live.map(({ node }) => node)).toEqual(['other-1']);
    expect(trial.close([]).violations).toEqual([]);
  },
);
