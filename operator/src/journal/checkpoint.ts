import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { isUsage, type JournalEntry } from '../../../common/ports/journal.ts';
import { SentEntry } from '../../../common/schema/http/journalCall.ts';

const Checkpoint = z.object({
  scheduler: z.string(),
  epoch: z.number(),
  /** The time up to which the leader had metered usage, by its own clock. */
  meteredUntilMs: z.number(),
  /** `stopped` means that the leader metered nothing after `meteredUntilMs`. */
  meter: z.enum(['running', 'stopped']),
  entries: z.array(SentEntry).readonly(),
});

/** What a leader has not yet written to the journal, for the next leader. */
export type Checkpoint = z.infer<typeof Checkpoint>;

/** Bounds the time for compression, which blocks the event loop. */
const MAX_ENTRIES = 10_000;

/**
 * Returns the checkpoint in base64, and the entries that fit in it. The usage of roles comes first,
 * because teams are charged by it, and then that of jobs; otherwise the entries keep their order.
 */
export function packCheckpoint(
  checkpoint: Checkpoint,
  maxBytes: number,
): {
  readonly text: string;
  readonly entries: readonly JournalEntry[];
} {
  const all = checkpoint.entries;
  const uses = all.filter(({ kind }) => kind === 'use');
  let entries = [
    ...uses,
    ...all.filter(({ kind }) => kind === 'jobUse'),
    ...all.filter((entry) => !isUsage(entry)),
  ].slice(0, MAX_ENTRIES);
  for (;;) {
    const packed = gzipSync(JSON.stringify({ ...checkpoint, entries }));
    const fitting = maxBytes / packed.length;
    if (fitting >= 1 || entries.length === 0) return { text: packed.toString('base64'), entries };
    // The entry with the jobs can be larger than all others together, and must not displace a role.
    const least = entries.length > uses.length ? uses.length : 0;
    entries = entries.slice(0, Math.max(least, Math.floor(entries.length * fitting * 0.95)));
  }
}

/** Returns undefined if the text is damaged. */
export function unpackCheckpoint(text: string): Checkpoint | undefined {
  try {
    const json = gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: 2 ** 27 });
    return Checkpoint.parse(JSON.parse(json.toString()));
  } catch {
    return undefined;
  }
}
