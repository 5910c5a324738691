import { parseJobKey } from '../../../common/model/keys.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { WorkloadScheduler } from '../scheduler/queue/workloadScheduler.ts';
import type { ClaimsVerdict } from '../workloads/claims/decideClaims.ts';
import { gatherClaims, usersOf } from '../workloads/claims/gatherClaims.ts';
import type { RevisionSpec } from '../workloads/revisionSpec.ts';
import type { ReadTools } from './guestTools.ts';
import type { GuestPod, Members } from './rules/members.ts';
import { needsOf } from './rules/needs.ts';

interface Options extends ReadTools {
  readonly scheduler: Pick<WorkloadScheduler, 'blocked'>;
}

interface CachedVerdict {
  readonly verdict: ClaimsVerdict | undefined;
  /** How many live, started Pods the PodSet had when the claims were read. */
  readonly staying: number;
}

/** No watch reports a change of a claim, so claims are read again after this time. */
const CLAIMS_MS = 5_000;
/** Where each Pod has claims of its own, that time grows with their number. */
const CLAIMS_MS_PER_SHAPE = 100;
export const CONCURRENT_READS = 8;
const MAX_REMEMBERED = 10_000;

/**
 * Reads and caches whether, and where, the volume claims and device claims of gated Pods let them
 * start. Pods with equal needs have one *shape*, and share one read.
 */
export class PodSetClaims {
  readonly #options: Options;
  readonly #cache: ExpiringCache<CachedVerdict>;

  constructor(options: Options) {
    this.#options = options;
    this.#cache = new ExpiringCache(options.clock, MAX_REMEMBERED);
  }

  /** Returns a verdict for each shape among the gated Pods of a PodSet. */
  async verdictsOf(key: string, { gated, staying }: Members) {
    const { world, scheduler } = this.#options;
    const verdicts = new Map<string, ClaimsVerdict | undefined>();
    const shapes = new Map(gated.map((pod) => [needsOf(pod).shape, pod]));
    const { namespace } = parseJobKey(key);
    const read = async ([shape, pod]: readonly [string, GuestPod]): Promise<void> => {
      const { spec } = pod;
      // A Pod that was admitted since the last read may have taken a volume or a device, so the
      // numbers of their users are part of the cache key.
      const volumeUsers = spec.volumes?.map(
        ({ persistentVolumeClaim: claim }) =>
          claim && usersOf(world, `${namespace}/${claim.claimName}`).length,
      );
      const deviceUsers = spec.resourceClaims && staying.length;
      const id = JSON.stringify([key, shape, volumeUsers, deviceUsers]);
      let cached = this.#cache.get(id);
      // The scheduler asks whether the PodSet is still blocked, so a cached fault is no answer.
      if (cached?.verdict?.fault && scheduler.blocked.isAwaited(key)) cached = undefined;
      // A plain request that kube-scheduler serves with a claim (`replaced`) takes devices too.
      if (cached?.verdict?.replaced && cached.staying !== staying.length) cached = undefined;
      if (cached === undefined) {
        const verdict = await gatherClaimsOf(this.#options, pod);
        cached = { verdict, staying: staying.length };
        this.#cache.set(id, cached, Math.max(CLAIMS_MS, shapes.size * CLAIMS_MS_PER_SHAPE));
      }
      verdicts.set(shape, cached.verdict);
    };
    await tryEach(shapes, read, Math.min(shapes.size, CONCURRENT_READS));
    return verdicts;
  }
}

/** Reads where the volumes and devices of a waiting Pod let it start. */
export function gatherClaimsOf(tools: ReadTools, { metadata, spec }: GuestPod) {
  const template = { podTemplate: { spec } } as unknown as RevisionSpec;
  return gatherClaims({ ...tools, isGuest: true }, metadata.namespace ?? '', template);
}
