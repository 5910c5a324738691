import type { TaskGroup } from '../../../common/model/job.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';
import type { AgentHost } from './fitChecks.ts';
import {
  type ChargedTask,
  GUARANTEE_CHECKS,
  type QuotaUse,
  quotaUseOf,
  quotaVeto,
  requestOn,
  withTask,
} from './quotaChecks.ts';
import { withoutVictim } from './quotaUse.ts';

export interface GuaranteeInput {
  readonly snapshot: AllocatorSnapshot;
  /** The tasks that are being preempted for production tasks of another role. */
  readonly victims: readonly ChargedTask[];
}

/**
 * Checks that a launch leaves enough room for the guarantees of the victims' roles. A victim counts
 * towards its role's guarantee until it has ended. So the allocator keeps no room free for that
 * role, although the role will soon need other room.
 */
export class GuaranteeGuard {
  #use: QuotaUse;

  constructor({ snapshot, victims }: GuaranteeInput) {
    this.#use = victims.reduce(withoutVictim, quotaUseOf(snapshot, []));
  }

  allows(group: TaskGroup, host: AgentHost): boolean {
    return quotaVeto(this.#use, requestOn(host, group), GUARANTEE_CHECKS) === undefined;
  }

  charge(group: TaskGroup, host: AgentHost): void {
    this.#use = withTask(this.#use, { ...requestOn(host, group), agent: host.agent.id }, 1);
  }
}
