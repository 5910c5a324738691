import { type Cluster, waitingCount } from './cluster.ts';
import type { Finding } from './finding.ts';
import { withHoldsAgainst } from './gathered.ts';
import { describeWitness, faultsOn, freeRoom, legalPreemption } from './reference.ts';

/** Finds the jobs that wait although there is free room or a legal preemption for them. */
export function judgeWaiting(actual: Cluster): readonly Finding[] {
  return actual.jobs.flatMap((job): Finding[] => {
    if (waitingCount(actual, job) <= 0) return [];
    const cluster = withHoldsAgainst(actual, job);
    const waits = `${job.name} waits ("${job.status.pending?.summary ?? ''}")`;
    const agent = freeRoom(cluster, job);
    if (agent !== undefined) {
      const message = `${waits}, but it fits on ${agent.name}`;
      return [{ oracle: 'waiting', kind: 'free room is not used', message }];
    }
    const witness = legalPreemption(cluster, job);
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
