import { limitsOn } from '../../operator/src/capacity/limits.ts';
import type { LedgerEntry } from '../../operator/src/capacity/quotaLedger.ts';
import type { Consumption } from '../../operator/src/guests/decideOverruns.ts';
import type { TaskView } from '../../operator/src/tasks/taskView.ts';
import { limitUseOf } from './placement/quota.ts';
import { roleWith } from './preemptionState.ts';

/** The role `web` has a limit of so many CPUs, these live tasks, and perhaps one hold. */
export function limitedTo(
  cpus: number,
  live: readonly TaskView[],
  hold?: Partial<LedgerEntry>,
): Consumption {
  const role = roleWith('web', { limits: { cpus: cpus * 1000 } });
  const empty = { kind: 'hold', jobKey: 'other', promised: {}, held: {}, inherited: {} } as const;
  const limits = limitsOn([role], { role: role.path });
  return {
    use: { ...limitUseOf([role], live), chargeOf: (task) => task },
    ledger: hold ? limits.map((limit) => ({ ...empty, limit, ...hold })) : [],
  };
}
