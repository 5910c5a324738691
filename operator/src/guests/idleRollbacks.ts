import { fits, sumOf, times } from '../../../common/model/resources.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { groupOf } from '../jobs/shared/groupOf.ts';
import type { World } from '../runtime/world.ts';

/** Leaves out the rollback quota of the jobs that go forward and want no more than they have. */
export function withoutIdleRollbacks(
  { serviceJobs, pods }: Pick<World, 'serviceJobs' | 'pods'>,
  ledger: QuotaLedger,
): QuotaLedger {
  return ledger.filter(({ kind, jobKey }) => {
    const [, namespace = '', name = ''] = jobKey.split('/');
    const job = kind === 'rollback' ? serviceJobs.get({ namespace, name }) : undefined;
    if (job === undefined || job.status?.update?.state === 'ROLLING_BACK') return true;
    const { resources } = groupOf('ServiceJob', job);
    const tasks = pods
      .byIndex('jobUid', job.metadata.uid ?? '')
      .flatMap((pod) => liveTaskOf(pod) ?? []);
    // These instances have entries of their own.
    const coming = new Set(
      ledger.flatMap((entry) => (entry.jobKey === jobKey ? (entry.instance ?? []) : [])),
    );
    const wanted = times(
      resources,
      Math.max(0, (job.spec.instances ?? tasks.length) - coming.size),
    );
    return !fits(wanted, sumOf(tasks.map((task) => task.resources)));
  });
}
