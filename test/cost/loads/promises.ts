import { PODS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { Cluster, jobSpec, LONG_GRACE_SECONDS, teamOf } from './cluster.ts';
import type { Load } from './load.ts';

const CPUS_PER_AGENT = 8;
const DRAINING_JOBS = 10;
const HOLD_COUNT = 200;
const UPDATES = 40;
const WAITING_JOBS = 50;
const SECONDS = 5;

/**
 * Jobs wait for room, beside the holds and promises of other roles. Those are for the successors of
 * tasks that take long to stop, and for the rollbacks of updates that make their jobs smaller.
 */
export const promises: Load = {
  unit: 'second',
  units: SECONDS,
  loopSteps: HOLD_COUNT,
  async run(count) {
    const cluster = new Cluster({ cpusPerAgent: CPUS_PER_AGENT, teams: UPDATES + WAITING_JOBS });
    const { api, clock } = cluster;
    for (const { metadata } of cluster.seedJobs('slow', DRAINING_JOBS, HOLD_COUNT / DRAINING_JOBS))
      api.delete(PODS, metadata, { gracePeriodSeconds: LONG_GRACE_SECONDS });
    cluster.seedJobs('shrinking', UPDATES, 1);
    for (let index = 0; index < WAITING_JOBS; index += 1) {
      const spec = jobSpec(teamOf(UPDATES + index), 1, CPUS_PER_AGENT);
      cluster.make(SERVICE_JOBS, `waiting-${index}`, spec);
    }
    const operator = await cluster.startOperator();
    for (let index = 0; index < UPDATES; index += 1) {
      const job = { name: `shrinking-${index}`, namespace: 'apps' };
      api.patch(SERVICE_JOBS, job, 'merge', { spec: jobSpec(teamOf(index), 1, 0.5) });
    }
    await clock.advance(2_000);

    await count(() => clock.advance(SECONDS * 1000));

    const { allocation, holds, scheduler } = operator.parts().controllers;
    const rollbacks = allocation.quotaLedger().filter(({ kind }) => kind === 'rollback');
    const waiting = scheduler.waiting().filter(({ podName }) => podName.startsWith('waiting-'));
    return [
      ['standing holds', holds.list().length, HOLD_COUNT],
      ['promises of rollbacks', rollbacks.length, UPDATES],
      ['waiting tasks', waiting.length, WAITING_JOBS],
    ];
  },
};
