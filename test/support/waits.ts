import { describeWait } from '../../common/explain/waits/describeWait.ts';
import { storeCauses } from '../../common/explain/waits/storeCauses.ts';
import type { Excess, WaitCause, WaitCauseOf } from '../../common/model/causes/waitCause.ts';
import type { WAITING_PROBLEMS } from '../../common/model/problems/problemOf.ts';

/** Returns the fields `summary` and `causes` of `status.pending`, as the operator writes them. */
export const pendingFor = (...causes: readonly WaitCause[]) => ({
  summary: describeWait(causes),
  causes: storeCauses(causes),
});

/** Returns a pending report with the words for its causes. */
export const withSummary = <Report extends { readonly causes: readonly WaitCause[] }>({
  causes,
  ...rest
}: Report) => ({ ...rest, summary: describeWait(causes) });

/** Words the result of a function that may find no cause. */
export const wordsOf = (found: WaitCause | readonly WaitCause[] | undefined): string | undefined =>
  found && describeWait([found].flat());

/** A cause with any text, for a test in which the kind of cause does not matter. */
export const anyCause = (message: string): WaitCause => ({ code: 'Note', message });

/** A role at a limit. By default it has consumed its limit of 8 CPUs, and one task needs 1. */
export const roleLimit = (
  role: string,
  excess: Partial<Excess> = {},
): WaitCauseOf<'RoleLimit'> => ({
  code: 'RoleLimit',
  role,
  excesses: [{ resource: 'cpus', limit: 8000, consumed: 8000, requested: 1000, ...excess }],
});

const BELOW_SHARE = { role: 'shop', isGuaranteed: false, borrowers: ['lab'] };

/** A cause for each row of `WAITING_PROBLEMS`. */
export const PROBLEM_CAUSES = {
  ReclaimOff: { code: 'ReclaimOff', parent: undefined, ...BELOW_SHARE },
  EssentialPodsKeepRoom: { code: 'EssentialPodsBorrow', ...BELOW_SHARE },
  PoolWouldHelp: { code: 'PoolWouldHelp', label: 'model' },
  PoolWithoutNodes: { code: 'PoolWithoutNodes', pool: 'gpu/t4', nearestName: undefined },
  NeverFits: {
    code: 'LargerThanTierLimit',
    role: 'shop',
    tier: 'production',
    excesses: [{ resource: 'cpus', limit: 1000, consumed: 0, requested: 2000 }],
  },
} as const satisfies Record<keyof typeof WAITING_PROBLEMS, WaitCause>;
