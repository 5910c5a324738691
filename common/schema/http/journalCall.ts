import { z } from 'zod';
import { JOURNAL_KINDS, type JournalKind } from '../../ports/journal.ts';

/** Path at which `operator journal serve` receives the calls of operators. */
export const JOURNAL_CALL_PATH = '/journal/v1';

/**
 * A journal entry as sent over HTTP. Any string is accepted as its kind, because newer operators
 * may add kinds.
 */
export const SentEntry = z.object({
  id: z.string(),
  timestampMs: z.int(),
  kind: z.custom<JournalKind>((value) => typeof value === 'string'),
  namespace: z.string(),
  subject: z.string(),
  job: z.string(),
  role: z.string(),
  status: z.string(),
  message: z.string(),
  scheduler: z.string(),
  details: z.record(z.string(), z.union([z.string(), z.number()])),
});

const SentQuery = z.object({
  kind: z.enum(JOURNAL_KINDS).optional(),
  namespace: z.string().optional(),
  subject: z.string().optional(),
  job: z.string().optional(),
  role: z.string().optional(),
  sinceMs: z.number().optional(),
  untilMs: z.number().optional(),
  after: z.object({ timestampMs: z.number(), id: z.string() }).optional(),
  limit: z.int().min(1).max(10_000),
});

/**
 * A call to one of the methods of `Journal`. Entries are validated separately, so that an invalid
 * entry does not block the others.
 */
export const SentCall = z.discriminatedUnion('method', [
  z.object({ method: z.literal('append'), entries: z.array(z.unknown()).readonly() }),
  z.object({ method: z.literal('read'), query: SentQuery }),
  // A store that ignored a newer operator's filter would delete too much.
  z.strictObject({ method: z.literal('prune'), beforeMs: z.number(), limit: z.int().min(1) }),
  z.object({
    method: z.literal('sumUsage'),
    query: z.object({
      fromMs: z.int(),
      toMs: z.int(),
      unwritten: z.array(SentEntry).readonly(),
      withoutJobs: z.boolean().optional(),
    }),
  }),
  z.strictObject({ method: z.literal('sumOldDay'), beforeMs: z.number() }),
]);
export type SentCall = z.infer<typeof SentCall>;
