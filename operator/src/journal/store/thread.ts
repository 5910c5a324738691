import { parentPort, workerData } from 'node:worker_threads';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { createHttpJournal } from './httpJournal.ts';
import type { JournalPlace } from './journalPlace.ts';
import { createSqlJournal } from './sqlJournal.ts';
import type { JournalCall, JournalReply } from './threadJournal.ts';

/**
 * Entry point of the journal's worker thread, which keeps SQLite and entry processing from blocking
 * the operator.
 */
const place = workerData as JournalPlace;
const journal = place.kind === 'http' ? createHttpJournal(place) : createSqlJournal(place);

async function answer({ id, method, values }: JournalCall): Promise<JournalReply> {
  try {
    const call = journal[method].bind(journal) as (...values: readonly unknown[]) => unknown;
    return { id, value: await call(...values) };
  } catch (error) {
    return { id, fault: errorMessage(error) };
  }
}

parentPort?.on('message', (call: JournalCall) => {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
  void answer(call).then((reply) => parentPort?.postMessage(reply));
});
