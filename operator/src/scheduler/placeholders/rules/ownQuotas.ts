import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { quotaCharges, type ResourceQuota } from '../../queue/decideQuotaRoom.ts';

/**
 * Keeps half of each ResourceQuota in Mezzo's namespace free of placeholders. They could otherwise
 * use it up, and the API server would refuse the replacement of an operator.
 */
export class OwnQuotas {
  readonly #quotas: readonly ResourceQuota[];
  readonly #taken = new Map<string, number>();

  constructor(quotas: readonly ResourceQuota[]) {
    this.#quotas = quotas;
  }

  /** Counts one more placeholder, or returns why it may not be created. */
  charge(pod: Pod): string | undefined {
    const charges = quotaCharges(this.#quotas, pod, []).map((charge) => ({
      ...charge,
      taken: (this.#taken.get(charge.key) ?? 0) + charge.needed,
    }));
    const full = charges.find(({ free, taken, total }) => free - taken < total / 2);
    if (full !== undefined)
      return `half of ${full.entry} in ResourceQuota ${full.quota} stays free for Mezzo's own Pods; raise that ResourceQuota, or exclude the PriorityClass ${pod.spec.priorityClassName} in its scopeSelector`;
    for (const { key, taken } of charges) this.#taken.set(key, taken);
    return undefined;
  }
}
