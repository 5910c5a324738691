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
 * Checks that a task which starts on an offer leaves enough room for the guarantees of other roles.
 * The allocator already does so for most offers, but it misses two cases:
 * 1. If reclaim is on, only tasks that can be reclaimed may borrow the room of an unused guarantee.
 *    But the allocator offers that room without knowing the tier of the task that will use it.
 * 2. A victim counts towards its role's guarantee until it has ended. After that, its role needs
 *    other room to meet the guarantee. While the victim still runs, the allocator keeps no room
 *    free for this.
 * The guard reads the snapshot only when it first has to check a task.
 */
export class GuaranteeGuard {
  readonly #input: GuaranteeInput;
  readonly #offers: Map<OfferId, Offer>;
  #agents: ReadonlyMap<AgentId, AllocatorSnapshot['agents'][number]> | undefined;
  #use: QuotaUse | undefined;
  /**
   * The placed tasks that are not counted in `#use` yet. `allows` counts them only when it needs
   * `#use`. That saves the work for the last task of a batch of offers.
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
