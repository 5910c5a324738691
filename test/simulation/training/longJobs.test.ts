import { afterEach, expect, test } from '@jest/globals';
import { breaks, setUpGpus } from '../../../bench/fairness/brokenNodeRows.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { job, Trial } from '../../support/trial.ts';
import { onHost } from '../guests/guestPlan.ts';

let trial: Trial;
afterEach(() => void trial.close([]));

test.each([
  ['sequential', 1, 60],
  ['parallel', 4, 120],
])(
  'a %s Job completes 100 Pods in two hours beside a node that stays broken',
  async (_kind, parallelism, runSeconds) => {
    trial = new Trial({ ...leaseOf(600_000), retryPeriodMs: 100_000 }, true);
    const { batch } = await setUpGpus(trial, 2);
    const filler = job('filler', 1, { role: 'b', gpus: 8, ...onHost('node-2') });
    await trial.play([filler, breaks('failsPrograms')]);
    const owner = batch('many', { gpus: 4, runSeconds }, 6, parallelism);
    Object.assign(owner, { completions: 100, backOffMs: 10_000 });
    // For twenty minutes only the broken node has room, so the Job spends all retries but the last.
    await trial.play([], 1200);
    await trial.play([{ kind: 'delete', of: 'service', name: 'filler' }], 6600);
    expect([owner.succeeded, owner.failures]).toEqual([100, 6]);
  },
);
