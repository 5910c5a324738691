import { z } from 'zod';
import { MAX_REPORTED_PODS } from './reportBounds.ts';

const Uid = z.string().regex(/^[0-9a-f][0-9a-f-]{7,63}$/);

const LendingNeed = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('cpu'),
    /** The Pod that waits for CPU. */
    ownerUid: Uid.optional(),
    /**
     * CPU that the Pod requested but does not get. It is 0 if the Pod only needs more than its
     * request.
     */
    wantedMillis: z.int().min(0).max(10_000_000),
  }),
  z.object({
    kind: z.literal('memory'),
    availableBytes: z
      .int()
      .min(0)
      .max(2 ** 50),
  }),
]);

/**
 * Reports the resources that a node's non-revocable Pods still lack after the revocable Pods have
 * been throttled.
 *
 * Assumes: the receiver checks that the bearer token belongs to `node`, and chooses which Pod is
 * evicted.
 */
export const LendingReport = z.object({
  node: z.string().min(1).max(253),
  /** True while the node's revocable Pods are throttled to a small amount of CPU. */
  isLimiting: z.boolean().optional(),
  need: LendingNeed.optional(),
});

export type LendingReport = z.infer<typeof LendingReport>;

/** The Pods of the node that run on lent CPU. */
export const LendingAnswer = z.object({
  borrowers: z
    .array(
      z.object({
        uid: z.string(),
        terminating: z.boolean(),
        /** The CPU that the Pod has borrowed. */
        cpuMillis: z.number(),
      }),
    )
    .max(MAX_REPORTED_PODS),
});

export type LendingAnswer = z.infer<typeof LendingAnswer>;
