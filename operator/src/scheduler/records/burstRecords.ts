import { parseResources } from '../../../../common/schema/quantity.ts';
import type { Burst } from '../../placement/preemption/burstCover.ts';
import type { StoredBurst, Workload, Workloads } from '../workload.ts';

export interface Burster {
  readonly workload: Workload;
  readonly record: StoredBurst;
}

export const burstersIn = (workloads: Workloads): readonly Burster[] =>
  workloads
    .bursting()
    .flatMap((workload) =>
      workload.records.burst ? { workload, record: workload.records.burst } : [],
    );

export const burstsIn = (workloads: Workloads): readonly Burst[] =>
  burstersIn(workloads).map(({ workload, record: { role, pool, resources, tasks, follows } }) => ({
    uid: workload.uid,
    role,
    pool,
    size: parseResources(resources),
    tasks,
    follows: follows && workloads.get(follows)?.uid,
  }));

/** A burst without a pool may use any. */
export const sharesPool = (
  { pool }: Pick<StoredBurst, 'pool'>,
  other: string | undefined,
): boolean => pool === undefined || other === undefined || pool === other;

/** Describes a workload's own burst, for pending reports and events. */
export function describeBurst({ phase, role, until, follows }: StoredBurst): string {
  const has = `the work is larger than the share of role ${role}, and has a burst`;
  if (phase === 'Running') return `${has}: it keeps its room against fair shares until ${until}`;
  return follows === undefined
    ? `${has}: it gathers room against fair shares until ${until}`
    : `${has} if the role's present one leaves it the room before ${until}`;
}
