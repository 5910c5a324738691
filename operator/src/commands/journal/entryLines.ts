import { Readable, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { SentEntry } from '../../../../common/schema/http/journalCall.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import type { JournalPages } from '../../journal/copyJournal.ts';

// Journal format for files and pipes: one JSON entry per line. The whole stream is gzipped, so that
// truncation is detected.

/** Resolves with the number of entries once all are written. */
export async function writeLines(pages: JournalPages, output: Writable): Promise<number> {
  let written = 0;
  async function* lines(): AsyncGenerator<string> {
    for await (const page of pages) {
      written += page.length;
      yield page.map((entry) => `${JSON.stringify(entry)}\n`).join('');
    }
  }
  await pipeline(Readable.from(lines()), createGzip(), output);
  return written;
}

/** Reads entries in pages. Throws if the input has the wrong format or is truncated. */
export async function* readLines(input: Readable): AsyncGenerator<readonly JournalEntry[]> {
  const text = createGunzip().setEncoding('utf8');
  input.once('error', (error) => text.destroy(error));
  let rest = '';
  let page: JournalEntry[] = [];
  try {
    for await (const piece of input.pipe(text) as AsyncIterable<string>) {
      const lines = `${rest}${piece}`.split('\n');
      rest = lines.pop() ?? '';
      page.push(...lines.map(entryIn));
      if (page.length < PAGE) continue;
      yield page;
      page = [];
    }
    // Editors may leave out the newline of the last line.
    if (rest !== '') page.push(entryIn(rest));
  } catch (error) {
    throw isCompression(error) ? new Error(INVALID_INPUT_MESSAGE, { cause: error }) : error;
  }
  yield page;
}

const PAGE = 1_000;
const INVALID_INPUT_MESSAGE = 'the input is truncated, or was not written by `journal copy`';

const isCompression = (error: unknown): boolean =>
  String((error as { readonly code?: unknown } | null)?.code).startsWith('Z_');

function entryIn(line: string): JournalEntry {
  const entry = SentEntry.safeParse(JSON.parse(line));
  if (entry.success) return entry.data;
  throw new Error(`a line is not a journal entry: ${faultOf(entry.error)}`);
}
