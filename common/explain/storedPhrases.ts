/**
 * The only file that reads Mezzo's own sentences. Release 0.7.0 kept some state only in the words of
 * a status, and an event has no field for data. Call these functions only if a record lacks its cause.
 *
 * The phrases are copies, and no wording uses them: what is stored does not change with the wording.
 */

import type { StoredWaitCause } from '../model/causes/storedWaitCause.ts';

/** Returns the causes in `status.pending.summary` of 0.7.0 on which a new leader acts. */
export function waitCausesInSummary(summary: string): readonly StoredWaitCause[] {
  if (summary.includes(', and evicts nothing meanwhile'))
    return [{ code: 'RetryAvoidsNodes', evictsNothing: true }];
  return summary.includes('waiting for its turn') ? [{ code: 'WaitsForTurn' }] : [];
}
