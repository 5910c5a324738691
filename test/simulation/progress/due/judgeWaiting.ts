import type { Finding } from '../../model/finding.ts';
import { withHoldsAgainst } from '../../model/fit/accumulated.ts';
import { reportsBudget, reportsKeptVictim } from '../../model/fit/essential.ts';
import { describeWitness, faultsOn, freeRoom, legalPreemption } from '../../model/fit/reference.ts';
import {
  type Cluster,
  type Job,
  type LivePod,
  waitingCount,
} from '../../model/observed/cluster.ts';

/**
 * Finds the jobs that wait although there is free room or a legal preemption for them.
 *
 * A report names what blocks one set of victims. If that is a budget, the report does not say whether
 * a fair share keeps another set from the job's tier, so `isWithinShare` computes that.
 */
export function judgeWaiting(
  actual: Cluster,
  isWithinShare: (job: Job, victims: readonly LivePod[]) => boolean,
): readonly Finding[] {
  return actual.jobs.flatMap((job): Finding[] => {
    if (waitingCount(actual, job) <= 0) return [];
    const cluster = withHoldsAgainst(actual, job);
    const waits = `${job.name} waits ("${job.status.pending?.summary ?? ''}")`;
    const agent = freeRoom(cluster, job);
    if (agent !== undefined) {
      const message = `${waits}, but it fits on ${agent.name}`;
      return [{ oracle: 'waiting', kind: 'free room is not used', message }];
    }
    const witness = legalPreemption(
      cluster,
      job,
      (victims) =>
        reportsKeptVictim(cluster, job, victims) ||
        (reportsBudget(job) && isWithinShare(job, victims)),
    );
    if (witness === undefined) return [];
    const obstacles = faultsOn(cluster, job, witness.agent).map((code) => code.split(':')[0]);
    return [
      {
        oracle: 'waiting',
        kind: `no preemption against ${[...new Set(obstacles)].join(' and ')}`,
        message: `${waits}, but it fits ${describeWitness(witness)}`,
      },
    ];
  });
}
