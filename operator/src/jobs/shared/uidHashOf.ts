import { shortHash } from '../../../../common/model/hash.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';

/**
 * Returns the part of Pod names that identifies the job. Each retry of an AdhocJob has its own, so
 * that its tasks do not take the names of earlier tasks in the journal.
 */
export function uidHashOf({
  metadata: { uid = '' },
  status = {},
}: Pick<JobObject, 'metadata' | 'status'>): string {
  const retry = 'retry' in status ? status.retry : undefined;
  return shortHash(retry === undefined ? uid : `${uid}/${retry.count}`);
}
