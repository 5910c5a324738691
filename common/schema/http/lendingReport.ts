import { z } from 'zod';
import { MAX_REPORTED_PODS } from './reportBounds.ts';

/** Path on the operator where the actuators of nodes ask which Pods borrow CPU, and request the eviction of one. */
export const LENDING_REPORT_PATH = '/agent/v1/lending';

const Uid = z.string().regex(/^[0-9a-f][0-9a-f-]{7,63}$/);

const LendingNeed = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('cpu'),
    /** The Pod that waits for CPU. */
    ownerUid: Uid.optional(),
    /** What it requested and does not get; 0 when it only needs more than that. */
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
 * What a node lacks for the Pods that own its CPU, after its revocable Pods have been throttled.
 *
 * Assumes: the receiver checks that the bearer token belongs to `node`, and chooses which Pod is evicted.
 */
export const LendingReport = z.object({
  node: z.string().min(1).max(253),
  /** The revocable Pods of the node are limited to little CPU now. */
  isLimiting: z.boolean().optional(),
  need: LendingNeed.optional(),
});

export type LendingReport = z.infer<typeof LendingReport>;

/** The Pods of the node that run on lent CPU. */
export const LendingAnswer = z.object({
  borrowers: z
    .array(z.object({ uid: z.string(), terminating: z.boolean() }))
    .max(MAX_REPORTED_PODS),
});

export type LendingAnswer = z.infer<typeof LendingAnswer>;
