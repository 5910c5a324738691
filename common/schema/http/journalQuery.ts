import { z } from 'zod';
import { JOURNAL_KINDS, type JournalPosition, type JournalQuery } from '../../ports/journal.ts';

const MAX_ENTRIES = 1_000;
const Name = z.string().min(1).max(512);
export const Moment = z.iso
  .datetime({ offset: true, error: 'must be a time such as 2026-01-31T08:00:00Z' })
  .transform((text) => Date.parse(text));

/** A cursor: `milliseconds/~hash`, with the hash of an entry's id. */
const Position = z
  .string()
  .max(2_048)
  .regex(/^[0-9]{1,15}\/~./, 'must be the `next` value from the previous page')
  .transform((text): JournalPosition => {
    const end = text.indexOf('/');
    return { timestampMs: Number(text.slice(0, end)), id: text.slice(end + 1) };
  });

/**
 * Parameters of `GET /api/journal`. Unknown parameters are rejected, because a misspelled filter
 * would match everything.
 */
export const JournalParameters = z
  .strictObject({
    kind: z.enum(JOURNAL_KINDS).exclude(['jobUse']).optional(),
    namespace: Name.optional(),
    subject: Name.optional(),
    job: Name.optional(),
    role: Name.optional(),
    since: Moment.optional(),
    until: Moment.optional(),
    after: Position.optional(),
    limit: z.coerce.number().int().min(1).max(MAX_ENTRIES).default(100),
  })
  .transform(
    ({ since, until, ...others }): JournalQuery => ({ ...others, sinceMs: since, untilMs: until }),
  );
