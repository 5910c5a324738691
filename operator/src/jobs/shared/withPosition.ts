import { roundedPosition } from '../../../../common/model/queuePosition.ts';
import type { JobPlan } from './types.ts';

/** Adds `status.pending.position`, unless the job has room and only waits for its turn. */
export function withPosition<Status extends { readonly pending?: object | undefined }>(
  plan: JobPlan<Status>,
  positionNow: () => number | undefined,
): JobPlan<Status> {
  const { status, isQueued } = plan;
  const position = status.pending === undefined || isQueued ? undefined : positionNow();
  if (position === undefined) return plan;
  const pending = { ...status.pending, position: roundedPosition(position) };
  return { ...plan, status: { ...status, pending } };
}
