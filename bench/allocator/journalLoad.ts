import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '../../common/ports/clock.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { JournalSource } from '../../operator/src/journal/journalSource.ts';
import { createThreadJournal } from '../../operator/src/journal/store/threadJournal.ts';
import { ChangeCauses } from '../../operator/src/runtime/changeCauses.ts';
import { mezzoCaches, type World } from '../../operator/src/runtime/world.ts';
import { silentLog } from '../../test/support/frameworkHarness.ts';

const EVERY_MS = 10;

/** Maximum time to wait at the end for queued entries to be written. */
const DRAIN_MS = 30_000;

export interface JournalLoadResult {
  readonly entries: number;
  readonly lost: number;
  /** Number of entries still queued at the end. `drainMs` is the time it took to write them. */
  readonly waiting: number;
  readonly drainMs: number;
}

/**
 * Writes `perMinute` synthetic entries per minute to a file journal, in addition to the tasks'
 * entries. Returns a function that stops the load.
 */
export function startJournalLoad(
  perMinute: number,
  world: World,
  clock: Clock,
): () => Promise<JournalLoadResult> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-journal-'));
  const journal = createThreadJournal({ kind: 'file', path: join(folder, 'journal.db') });
  let entries = 0;
  let lost = 0;
  const buffer = new JournalBuffer({
    journal,
    clock,
    log: silentLog,
    scheduler: 'bench',
    onLost: (count) => (lost += count),
  });
  const record = (entry: Parameters<JournalBuffer['record']>[0]) => {
    entries += 1;
    buffer.record(entry);
  };
  const causes = new ChangeCauses(mezzoCaches(world));
  const here = { clock, log: silentLog, scheduler: 'bench' };
  const source = new JournalSource({ ...here, record, causes });
  const unfollow = source.follow(world);
  const startedMs = performance.now();
  let written = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startedMs) * perMinute) / 60_000;
    for (; written < due; written += 1)
      source.event({
        regarding: { ref: SERVICE_JOBS, namespace: 'tenants', name: `job-${written % 500}` },
        type: 'Normal',
        reason: 'TaskKilled',
        action: 'Kill',
        note: `instance ${written} was stopped: its job was scaled down`,
      });
  }, EVERY_MS);
  return async () => {
    clearInterval(timer);
    unfollow();
    const waiting = buffer.waiting();
    const endedMs = performance.now();
    while (buffer.waiting() > 0 && performance.now() - endedMs < DRAIN_MS) await sleep(EVERY_MS);
    const drainMs = Math.round(performance.now() - endedMs);
    await buffer.stop();
    await journal.close();
    rmSync(folder, { recursive: true });
    return { entries, lost, waiting, drainMs };
  };
}
