import { isWithin } from './amounts.ts';
import type { Facts } from './facts.ts';
import type { PodRecord } from './podRecord.ts';

/** Whether reclaim has been on at some level above the task. */
export const hasReclaim = (
  facts: Facts,
  { role }: Pick<PodRecord, 'role'>,
  sinceMs: number,
): boolean =>
  facts.topLevelReclaim !== 'Never' ||
  facts.roles
    .since(sinceMs)
    .flat()
    .some(
      ({ spec }) => isWithin(role, spec.path) && (spec.sharing?.reclaim ?? 'Never') !== 'Never',
    );
