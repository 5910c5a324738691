import { RESERVATIONS } from '../../../../common/schema/mezzoKinds.ts';
import { isWithin, RESOURCES, sum } from '../../model/facts/amounts.ts';
import { poolsNamedBy } from '../../model/facts/quotaRules.ts';
import { beyondLimits, consumed } from '../../model/fit/books.ts';
import { type Cluster, onlyPool, type Reservation } from '../../model/observed/cluster.ts';
import { isGuilty, type Judge, pronounce, type Verdict } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';

/** A new leader waits 60 s for the writes of the former one. */
const PATIENCE_MS = 130_000;

/** Whether a limit lacks room for the Reservation beside the most that waiting jobs can be promised. */
const mayBePromised = (cluster: Cluster, { role, amounts }: Reservation): boolean =>
  [cluster, ...poolsNamedBy(cluster.quotas).map((pool) => onlyPool(cluster, pool))].some((part) =>
    part.quotas.some((quota) =>
      RESOURCES.some((name) => {
        const promised = sum(cluster.jobs, (job) =>
          isWithin(job.role, quota.role) &&
          (job.update || job.status.gathering || job.rolloutNodes?.length)
            ? Math.max(job.update?.held[name] ?? 0, job.instances * (job.amounts[name] ?? 0))
            : 0,
        );
        const total = consumed(part, quota.role, name) + promised + (amounts[name] ?? 0);
        return (
          isWithin(role, quota.role) && promised > 0 && total > (quota.limits[name] ?? Infinity)
        );
      }),
    ),
  );

function review({ observer, stage: { facts } }: Run): readonly Verdict[] {
  if ([...facts.api.all(RESERVATIONS)].length === 0) return [];
  const { origin, jobs } = observer.cluster;
  if (origin === undefined) return [];
  const agents = origin.agents.map((agent) => ({
    ...agent,
    isCordoned: !facts.isOpen(agent.name),
  }));
  const cluster = { ...origin, agents, jobs };
  const beyond = RESOURCES.flatMap((name) => [...beyondLimits(cluster, name, true)]);
  return cluster.reservations.flatMap((reservation) => {
    const { name, awaitsQuota, suspended = [] } = reservation;
    if (!awaitsQuota && suspended.length === 0) return [];
    const open = suspended.filter((node) => facts.isOpen(node));
    const lacksQuota = (node: string): boolean =>
      beyond.some(
        ([pool, amount]) => pool.suspendedAs === name && pool.node === node && amount > 0,
      );
    const isTrue = open.length > 0 ? open.every(lacksQuota) : !awaitsQuota;
    return {
      subject: `${name}, suspended on [${suspended.join(' ')}]`,
      fault: !isTrue && 'a Reservation waits for quota that is free',
      excuse: mayBePromised(cluster, reservation) && 'the quota may be promised',
    };
  });
}

/** Checks the claims that other judges count with: `status.suspended`, and the reason `AwaitingQuota`. */
export const judgeSuspensions = (run: Run): Judge => ({
  isAtRest: (quietMs) => quietMs >= PATIENCE_MS || !review(run).some(isGuilty),
  onRest() {
    for (const verdict of review(run)) pronounce(run, 'suspended Reservations', 'status', verdict);
  },
});
