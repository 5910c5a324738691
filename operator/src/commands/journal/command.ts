import { createReadStream, createWriteStream, existsSync, renameSync, rmSync } from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import type { Journal } from '../../../../common/ports/journal.ts';
import {
  type Command,
  type Environment,
  parserOf,
  usageOf,
} from '../../../../common/system/commandLine.ts';
import { PATH } from '../../../../common/system/flagTypes.ts';
import { copyInto, type JournalCopy, pagesOf } from '../../journal/copyJournal.ts';
import { PLACE_RULE, placeOf, type SqlPlace } from '../../journal/store/journalPlace.ts';
import { readLines, writeLines } from './entryLines.ts';
import { mostBytesOn } from './mostBytesOn.ts';

/** Environment variable that names the operator's own journal. */
const OWN = 'MEZZO_JOURNAL';
/** Environment variable with the size of the volume that holds the operator's own journal. */
const OWN_VOLUME = 'MEZZO_JOURNAL_VOLUME';
/** File extension of the format with one entry per line. */
const LINES = '.jsonl.gz';

const PASSWORD_FILE = { type: PATH, fallback: 'the password in the URL, or $PGPASSWORD' } as const;

const FLAGS = {
  'from-password-file': { ...PASSWORD_FILE, help: 'File with the password for FROM.' },
  'to-password-file': { ...PASSWORD_FILE, help: 'File with the password for TO.' },
} as const;

export const JOURNAL_COMMAND: Command<typeof FLAGS> = {
  name: 'operator journal',
  synopsis: ['copy FROM TO [flags]', 'backup FROM FILE [flags]', 'serve …'],
  description: `"copy" adds all entries of FROM to the journal TO. "backup" writes them to a new file, which "copy"
restores. The operator can keep running meanwhile. FROM and TO are each one of:

- a SQLite file, such as journal.db
- a PostgreSQL database, such as postgres://mezzo@db.example.com/mezzo
- a file of JSON lines whose name ends with ${LINES}, or - for standard input or output
- the word ${OWN}, for the journal set in the environment variable of that name`,
  flags: FLAGS,
  takesOperands: true,
};

/** The source or destination of a copy. */
type End = SqlPlace | LinesPlace;

interface LinesPlace {
  readonly kind: 'lines';
  /** If absent, standard input or output is used. */
  readonly path?: string;
}

interface Copy {
  readonly from: End;
  readonly to: End;
  /**
   * Set if the copy creates a new file. The file is written as `partial` and renamed to `path` when
   * the copy is complete.
   */
  readonly made?: { readonly partial: string; readonly path: string };
}

export interface JournalTools {
  readonly open: (place: SqlPlace) => Journal;
  /** Writes messages for the user. The copied data itself may go to standard output. */
  readonly write: (text: string) => void;
  readonly environment?: Environment;
  readonly input?: Readable;
  readonly output?: Writable;
}

/**
 * Runs the `journal` subcommand. Exit codes: 0 for success, 1 for an error (the command can be
 * retried), 2 for invalid arguments.
 */
export async function journalCommand(
  args: readonly string[],
  tools: JournalTools,
): Promise<number> {
  const { write, environment = process.env } = tools;
  if (args.includes('--help') || args.includes('-h')) {
    write(usageOf(JOURNAL_COMMAND));
    return 0;
  }
  const copy = parse(args, environment);
  if (!copy.ok) {
    write(`${copy.refusal}\n\n${usageOf(JOURNAL_COMMAND)}`);
    return 2;
  }
  const { made } = copy.value;
  try {
    const { copied, refused } = await perform(copy.value, tools);
    if (made !== undefined) renameSync(made.partial, made.path);
    write(`${copied} entries copied\n`);
    const [first] = refused;
    if (first === undefined) return 0;
    const count = `${refused.length} refused by the database; the first: ${first.id}: `;
    write(`${first.lostEarlier ? '' : count}${first.reason}\n`);
    return 1;
  } catch (error) {
    write(`not copied: ${errorMessage(error)}\n`);
    return 1;
  }
}

/** Performs the copy. Resolves once everything is written and closed. */
async function perform({ from, to }: Copy, tools: JournalTools): Promise<JournalCopy> {
  const opened: Journal[] = [];
  const open = (place: SqlPlace): Journal => {
    const journal = tools.open(place);
    opened.push(journal);
    return journal;
  };
  try {
    const pages = from.kind === 'lines' ? readLines(inputOf(from, tools)) : pagesOf(open(from));
    const copy =
      to.kind === 'lines'
        ? { copied: await writeLines(pages, outputOf(to, tools)), refused: [] }
        : await copyInto(open(to), pages);
    await Promise.all(opened.map((journal) => journal.close()));
    return copy;
  } finally {
    // After a successful copy the journals are already closed, so this matters only after a
    // failure.
    await Promise.allSettled(opened.map((journal) => journal.close()));
  }
}

const inputOf = ({ path }: LinesPlace, { input = process.stdin }: JournalTools): Readable =>
  path === undefined ? input : createReadStream(path);

const outputOf = ({ path }: LinesPlace, { output = process.stdout }: JournalTools): Writable =>
  path === undefined ? output : createWriteStream(path, { mode: 0o600 });

const parse = parserOf(JOURNAL_COMMAND, (flags, environment, operands): Result<Copy, string> => {
  const [verb, source = '', target = '', ...rest] = operands;
  if ((verb !== 'copy' && verb !== 'backup') || target === '' || rest.length > 0)
    return refuse('expected copy FROM TO or backup FROM FILE');
  if ([source, target].includes(OWN) && !environment[OWN]) return refuse(`${OWN} is not set`);
  const from = endOf(source, flags.fromPasswordFile, environment);
  const to = endOf(target, flags.toPasswordFile, environment);
  if (from === undefined || to === undefined) return refuse(`a journal is ${PLACE_RULE}`);
  if (from.kind !== 'postgres' && from.path !== undefined && !existsSync(from.path))
    return refuse(`there is no file ${from.path}`);
  if (to.kind === 'postgres')
    return verb === 'copy'
      ? ok({ from, to })
      : refuse('"backup" can only write to a file; use "copy" to write to a database');
  // A JSON-lines file must be written in one go. Only a database supports adding entries later.
  if (to.path === undefined || (verb === 'copy' && to.kind === 'file')) return ok({ from, to });
  return newFile(from, to, to.path);
});

function newFile(
  from: End,
  to: Exclude<End, { readonly kind: 'postgres' }>,
  path: string,
): Result<Copy, string> {
  if (existsSync(path)) return refuse(`${path} already exists; specify a new file`);
  const partial = `${path}.partial`;
  for (const end of ['', '-wal', '-shm']) rmSync(`${partial}${end}`, { force: true });
  return ok({ from, to: { ...to, path: partial }, made: { partial, path } });
}

function endOf(
  text: string,
  passwordFile: string | undefined,
  environment: Environment,
): End | undefined {
  if (text === '-') return { kind: 'lines' };
  if (text.endsWith(LINES)) return { kind: 'lines', path: text };
  const place = placeOf(text === OWN ? (environment[OWN] ?? '') : text);
  // A journal server cannot be the source or destination. The server process stores the journal in
  // a file, which can be used instead.
  if (place?.kind === 'http') return undefined;
  // Limit the size: on a full volume, entries could be neither written nor removed.
  if (place?.kind === 'file' && text === OWN)
    return { ...place, maxBytes: mostBytesOn(environment[OWN_VOLUME] ?? '') };
  return place?.kind === 'postgres' && passwordFile !== undefined
    ? { ...place, passwordFile }
    : place;
}
