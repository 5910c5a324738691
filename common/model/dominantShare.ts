import { amountOf, isHugePages, type Resources } from './resources.ts';

/** The resource with the largest allocated fraction, and that fraction (1 means 100%). */
export interface DominantShare {
  readonly resource: string;
  readonly share: number;
}

/**
 * Returns the share that users see in statuses, metrics, preemption records and the console.
 *
 * Input: `allocated` are the non-revocable resources of live tasks; `total` is the sum of what the
 * agents may offer. CPU wins a tie, then memory. A resource that no agent has is ignored.
 * Does not: count offers, which come and go within milliseconds. The allocator's sorter does.
 */
export function dominantShare(allocated: Resources, total: Resources): DominantShare {
  let dominant = { resource: 'cpus', share: 0 };
  for (const resource of ['cpus', 'mem', ...Object.keys(allocated).toSorted()]) {
    const capacity = amountOf(total, resource);
    const share =
      capacity === 0 || isHugePages(resource) ? 0 : amountOf(allocated, resource) / capacity;
    if (share > dominant.share) dominant = { resource, share };
  }
  return dominant;
}

/** Formats a share for a status: `12.5%`. */
export const formatShare = (share: number): string => `${(100 * share).toFixed(1)}%`;
