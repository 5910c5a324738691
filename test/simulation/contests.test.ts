import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { job, nodes, quota, role, Trial } from '../support/trial.ts';
import { configFor } from './swarm/stageFor.ts';

const MIN_RUN_SECONDS = 5;
const GPUS = { cpus: 0.25, gpus: 2 };

/** Role `a` has a Pod that needs all CPUs of a GPU node, and role `b` a queue of short GPU jobs. */
async function contest(seconds: number) {
  const policy = {
    reclaim: 'FairShare',
    afterSeconds: 30,
    minRunSeconds: MIN_RUN_SECONDS,
  } as const;
  const trial = new Trial(configFor(policy));
  await trial.play([...nodes(2, { cpus: 4, gpus: 3 }), role('a'), role('b')], 3);
  await trial.play([job('model', 2, { role: 'a', ...GPUS }), job('small', 6, { role: 'b' })]);
  const started = () => trial.starts.filter((name) => name.startsWith('batch')).length;
  let jobs = 0;
  const play = async (time: number): Promise<void> => {
    for (let second = 0; second < time; second += 5) {
      for (; jobs < started() + 4; jobs += 1)
        trial.apply([job(`batch${jobs}`, 1, { role: 'b', ...GPUS, runSeconds: 5 })]);
      await trial.play([], 5);
    }
  };
  await play(5);
  trial.apply([job('large', 4, { role: 'a', cpus: 3.9, runSeconds: 86_400 })]);
  await play(seconds);
  const losses = () => [...trial.victims.values()].filter((name) => name === 'large').length;
  return { trial, play, started, losses };
}

test('two roles evict each other less and less often, and the one that waits reads why', async () => {
  const { trial, play, started, losses } = await contest(230);
  expect(losses()).toBeGreaterThanOrEqual(3);
  expect(losses()).toBeLessThanOrEqual(1 + Math.log2(230 / MIN_RUN_SECONDS));
  const summaries = () =>
    ([...trial.api.all(ADHOC_JOBS)] as AdhocJobObject[]).map(
      (each) => each.status?.pending?.summary,
    );
  // A job reads what blocks it once it has waited for `afterSeconds`.
  await trial.until(() => summaries().join().includes('blocked until'));
  expect(summaries().join('\n')).toMatch(
    /blocked until \S+ by Pod apps\/large\S+, whose workload has lost and reclaimed its capacity in turn since \S+; give role b a guarantee/,
  );

  // A guarantee ignores the contest.
  const [lost, ran] = [losses(), started()];
  trial.apply([quota('b', { guarantees: { gpus: 2 } })]);
  await play(40);
  expect([losses(), started() > ran]).toEqual([lost + 1, true]);
  trial.close([]);
});
