import { afterEach, describe, expect, test } from '@jest/globals';
import { BROKEN, breaks, REPAIR, setUpGpus } from '../../../bench/fairness/brokenNodeRows.ts';
import { ADHOC_JOBS, type AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { job, PRODUCTION, Trial } from '../../support/trial.ts';
import { onHost } from '../guests/guestPlan.ts';
import { NAMESPACE } from '../jobs.ts';
import type { NodeDefect } from '../kubelet.ts';

let trial: Trial;
afterEach(() => void trial.close([]));

function start(nodeCount: number) {
  trial = new Trial({ ...leaseOf(600_000), retryPeriodMs: 100_000 }, true);
  return setUpGpus(trial, nodeCount);
}

const statusOf = (name: string) =>
  (trial.api.get(ADHOC_JOBS, { namespace: NAMESPACE, name }) as AdhocJobObject).status;
const FILLER = job('filler', 1, { role: 'b', gpus: 8, ...onHost('node-2') });

describe.each(['AdhocJob', 'Job'])('batch work of the kind %s', (kind) => {
  /** Submits a job of 8 GPUs with two retries. Returns a function that gives its result. */
  function submit(cluster: Awaited<ReturnType<typeof start>>, name: string) {
    const plan = { role: 'a', gpus: 8, runSeconds: 20 };
    if (kind === 'AdhocJob') {
      trial.apply([job(name, 1, { ...plan, spec: { maxRetries: 2 } })]);
      return () => statusOf(name)?.result;
    }
    const owner = cluster.batch(name, plan, 2);
    return () => (owner.hasFailed && 'Failed') || (owner.succeeded === 1 && 'Succeeded');
  }

  test('retries on its node after one passing error, if no other node has room', async () => {
    const cluster = await start(2);
    await trial.play([FILLER, breaks('failsPrograms')]);
    const result = submit(cluster, 'build');
    await trial.play([], 4);
    await trial.play([REPAIR], 90);
    expect([cluster.tries('build'), result()]).toEqual([2, 'Succeeded']);
  });

  test('survives in a queue of 24 while only a broken node has room for six minutes', async () => {
    const cluster = await start(2);
    await trial.play([FILLER, breaks('failsPrograms')]);
    const results = Array.from({ length: 24 }, (_item, at) => submit(cluster, `j${at}-x`));
    await trial.play([], 360);
    await trial.play([{ kind: 'delete', of: 'service', name: 'filler' }]);
    await trial.until(() => results.every((result) => result()));
    expect(results.map((result) => result())).toEqual(results.map(() => 'Succeeded'));
    expect(cluster.tries('j')).toBe(2 * 24);
  });

  test.each<[NodeDefect, number]>([
    ['failsPrograms', 1],
    ['failsGpuPrograms', 2],
  ])(
    'survives in a queue of 24 beside a node with the defect %s, and tries it at most %i times',
    async (defect, tries) => {
      const cluster = await start(4);
      // Where these Pods succeed, the node seldom fails two Pods in a row.
      const spec = { parallelism: 2, maxRetries: 0 };
      const short = job('b', 100, { runSeconds: 2, spec, ...onHost(BROKEN) });
      await trial.play([breaks(defect), ...(defect === 'failsGpuPrograms' ? [short] : [])], 1);
      const results = Array.from({ length: 24 }, (_item, at) => submit(cluster, `j${at}-x`));
      await trial.until(() => results.every((result) => result()));
      expect(results.map((result) => result())).toEqual(results.map(() => 'Succeeded'));
      const most = Math.max(...results.map((_result, at) => cluster.tries(`j${at}-x`)));
      expect(most).toBe(tries);
    },
  );
});

describe('a Job with several Pods', () => {
  test('does not spend a retry on a broken node for each Pod that succeeds', async () => {
    const { batch } = await start(2);
    await trial.play([breaks('failsPrograms')]);
    const owner = batch('many', { gpus: 8, runSeconds: 30 }, 6, 2);
    owner.completions = 12;
    await trial.until(() => owner.succeeded === 12 || owner.hasFailed);
    expect([owner.succeeded, owner.failures]).toEqual([12, 3]);
  });

  test.each([
    ['sequential', 1],
    ['parallel', 4],
  ])('completes 100 Pods beside a broken node if it is %s', async (_kind, parallelism) => {
    const { batch } = await start(2);
    await trial.play([FILLER, breaks('failsPrograms')]);
    const owner = batch('many', { gpus: 4, runSeconds: 10 }, 6, parallelism);
    Object.assign(owner, { completions: 100, backOffMs: 10_000 });
    // For twenty minutes only the broken node has room, so the Job spends all retries but the last.
    await trial.play([], 1200);
    await trial.play([{ kind: 'delete', of: 'service', name: 'filler' }], 600);
    await trial.until(() => owner.succeeded === 100);
    expect([owner.succeeded, owner.failures]).toEqual([100, 6]);
  });

  test('stops avoiding the node once its retries have succeeded, and a later Pod has succeeded there', async () => {
    const { batch } = await start(2);
    await trial.play([breaks('failsPrograms')]);
    const owner = batch('many', { gpus: 4, runSeconds: 30 }, 6, 4);
    owner.completions = 100;
    await trial.play([], 4);
    await trial.play([REPAIR], 100);
    // The next Pod takes the number of a failed one, and only the repaired node has room for it.
    owner.scale(1);
    await trial.play(
      [job('filler', 1, { role: 'b', gpus: 8, ...PRODUCTION, ...onHost('node-2') })],
      40,
    );
    const [before, failures] = [owner.succeeded, owner.failures];
    await trial.play([], 75);
    expect([failures, owner.succeeded - before]).toEqual([2, 2]);
  });
});
