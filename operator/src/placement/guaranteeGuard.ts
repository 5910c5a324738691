import type { AgentId, OfferId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { min, type Resources, subtract } from '../../../common/model/resources.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';
import { agentsById } from './clusterFigures.ts';
import {
  type ChargedTask,
  GUARANTEE_CHECKS,
  mayBorrow,
  type QuotaUse,
  quotaUseOf,
  quotaVeto,
  withTask,
} from './quotaChecks.ts';

/** The part of an offer that matters to guarantees. */
interface Offer {
  readonly id: OfferId;
  readonly agent: AgentId;
  readonly reserved?: Resources;
}

export interface GuaranteeInput {
  readonly snapshot: () => AllocatorSnapshot;
  /** The tasks that are being preempted for production tasks of another role. */
  readonly victims: readonly ChargedTask[];
}

/**
 * Checks that a launch leaves enough room for the guarantees of other roles. The allocator protects
 * guarantees when it makes offers, but it misses two cases:
 * 1. If reclaim is on, a task may borrow the room of an unused guarantee only if the task can be
 *    reclaimed. That depends on the task's tier, which the allocator does not know in advance.
 * 2. A victim counts towards its role's guarantee until it has ended. So the allocator keeps no
 *    room free for that role, although the role will soon need other room.
 * The guard reads the snapshot only when it first has to check a task.
 */
export class GuaranteeGuard {
  readonly #input: GuaranteeInput;
  readonly #offers: Map<OfferId, Offer>;
  #agents: ReadonlyMap<AgentId, AllocatorSnapshot['agents'][number]> | undefined;
  #use: QuotaUse | undefined;
  /**
   * The placed tasks that `#use` does not include yet. The method `allows` adds them just before it
   * reads `#use`. No check follows the last task of a batch of offers, so that task is never added.
   */
  readonly #uncharged: ChargedTask[] = [];

  constructor(input: GuaranteeInput, offers: readonly Offer[]) {
    this.#input = input;
    this.#offers = new Map(offers.map((offer) => [offer.id, offer]));
  }

  allows(group: TaskGroup, id: OfferId): boolean {
    const { snapshot, victims } = this.#input;
    if (mayBorrow(group) && victims.length === 0) return true;
    this.#use ??= victims.reduce(withoutVictim, quotaUseOf(snapshot(), []));
    for (const task of this.#uncharged.splice(0)) this.#use = withTask(this.#use, task, 1);
    this.#agents ??= agentsById(snapshot().agents);
    const offer = this.#offers.get(id) as Offer;
    const agent = this.#agents.get(offer.agent);
    const reserved = min(group.resources, offer.reserved ?? {});
    const request = { ...group, ...(agent && { agent }), reserved };
    return quotaVeto(this.#use, request, GUARANTEE_CHECKS) === undefined;
  }

  charge(group: TaskGroup, id: OfferId): void {
    const { agent, reserved = {} } = this.#offers.get(id) as Offer;
    this.#offers.set(id, { id, agent, reserved: subtract(reserved, group.resources) });
    this.#uncharged.push({ ...group, agent, reserved: min(group.resources, reserved) });
  }
}

/**
 * Subtracts a victim from its role's consumption. The free resources stay the same, because the
 * victim's room goes to the task that preempts it.
 */
function withoutVictim(use: QuotaUse, victim: ChargedTask): QuotaUse {
  const { consumed, preemptible } = withTask(use, victim, -1);
  return { ...use, consumed, ...(preemptible && { preemptible }) };
}
