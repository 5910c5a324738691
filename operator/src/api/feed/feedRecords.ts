import type { VisibleScopes } from '../../../../common/access/visibility.ts';
import { frameRecord } from '../../../../common/http/recordIo.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import { FEED_COLUMNS, type FeedRecord } from '../../../../common/schema/http/feed.ts';
import { allRows, decideUpdates, type TableUpdate } from '../../views/feed/decideUpdates.ts';
import type { FeedChanges } from '../../views/feed/feedChanges.ts';
import type { FeedRun } from '../../views/feed/feedRun.ts';
import { packRecord, type StoredRecord, storedAsIs } from '../streams/storedRecord.ts';

type Run = Pick<FeedRun, 'id' | 'revision' | 'tables'>;

/** Encodes all rows that readers with the given permissions may see. Rows may change meanwhile. */
export function* snapshotSteps(
  { tables }: Run,
  { sees }: VisibleScopes,
): Generator<void, readonly StoredRecord[]> {
  const records = [plain({ columns: FEED_COLUMNS })];
  for (const update of allRows(tables, sees))
    records.push(yield* packRecord([Buffer.from(textOf(update), 'utf8')]));
  return records;
}

/**
 * Returns the records for the changes that readers with this visibility may see, followed by a
 * record with their new position.
 */
export const recordsOf = (
  run: Run,
  changes: FeedChanges,
  visibility: VisibleScopes,
): readonly StoredRecord[] => [
  ...decideUpdates(run.tables, changes, visibility.sees).map((update) => framed(textOf(update))),
  positionRecord(run, visibility),
];

export const positionRecord = (run: Run, visibility: VisibleScopes): StoredRecord =>
  plain({ position: `${run.id}-${run.revision}-${hashOf(visibility)}` });

/**
 * Returns the revision that a reader has reached. Returns undefined if the reader needs a full
 * snapshot, because its position is from another feed run or its permissions have changed.
 */
export function revisionAt(
  position: string | undefined,
  run: Pick<Run, 'id'>,
  visibility: VisibleScopes,
): number | undefined {
  const [id, revision = '', hash] = position?.split('-') ?? [];
  const isKnown = id === run.id && hash === hashOf(visibility) && /^[0-9]{1,15}$/.test(revision);
  return isKnown ? Number(revision) : undefined;
}

const hashOf = ({ key }: VisibleScopes): string => shortHash(key, 11);

/** Builds the JSON text by concatenation, because the rows are already stored as JSON. */
const textOf = ({ table, rows, gone }: TableUpdate): string =>
  `{"table":"${table}","rows":[${rows.join(',')}],"gone":${JSON.stringify(gone)}}`;

const framed = (text: string): StoredRecord => storedAsIs(frameRecord(Buffer.from(text, 'utf8')));

const plain = (record: FeedRecord): StoredRecord => framed(JSON.stringify(record));
