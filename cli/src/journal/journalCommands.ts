import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import { continueAs, tooOldFor } from '../continueAs.ts';
import { OPERATOR_NAMESPACE } from '../operator/askOperator.ts';
import { printNote } from '../terminal.ts';
import { copyThere, LINES, OWN } from './copyThere.ts';
import { LIST_COMMAND } from './listCommand.ts';

const ENDING = '.jsonl.gz';

/** Saves the journal to a file. The file appears only once it is complete. */
async function backup(call: Call): Promise<Answer> {
  const [file = ''] = call.args;
  if (!file.endsWith(ENDING))
    throw new UsageError(
      `${file}: the name must end with ${ENDING}, because a backup is a compressed JSON Lines file`,
    );
  if (existsSync(file)) throw new UsageError(`${file} already exists; name a new file`);
  if (!existsSync(dirname(file)))
    throw new Error(`there is no folder ${dirname(file)}; create it first`);
  const partial = `${file}.partial`;
  await writeFile(partial, '', { mode: 0o600 }).catch((error: unknown) => {
    throw new Error(`cannot write ${file}: ${errorMessage(error)}`, { cause: error });
  });
  try {
    await copyThere(call, [OWN, LINES], ({ stdout }) =>
      pipeline(stdout, createWriteStream(partial, { mode: 0o600 })),
    );
    const entries = await entriesIn(partial);
    await rename(partial, file);
    return { text: `${entries} entries saved in ${file}`, data: { file, entries } };
  } finally {
    await rm(partial, { force: true });
  }
}

const NEWLINE = 10;

/**
 * Counts the entries in a backup. Throws if the file is truncated. That can happen because a
 * connection to the API server can drop silently.
 */
async function entriesIn(file: string): Promise<number> {
  const text = createGunzip();
  const bytes = createReadStream(file).once('error', (error) => text.destroy(error));
  let lines = 0;
  try {
    for await (const piece of bytes.pipe(text) as AsyncIterable<Buffer>)
      for (let at = piece.indexOf(NEWLINE); at >= 0; at = piece.indexOf(NEWLINE, at + 1))
        lines += 1;
  } catch (error) {
    throw new Error('the journal download is incomplete; try again', { cause: error });
  }
  return lines;
}

async function restore(call: Call): Promise<Answer> {
  const [file = ''] = call.args;
  if (!existsSync(file)) throw new UsageError(`there is no file ${file}`);
  const said = await copyThere(call, [LINES, OWN], ({ stdin }) =>
    pipeline(createReadStream(file), stdin),
  );
  printNote('the count includes entries that the journal already had; none is stored twice');
  return { text: said, data: undefined };
}

export const JOURNAL_COMMANDS: readonly CommandEntry[] = [
  LIST_COMMAND,
  {
    usage: 'journal backup <file>',
    does: `saves the journal of the cluster in one new file, whose name must end with ${ENDING}`,
    options: [OPERATOR_NAMESPACE],
    run: backup,
  },
  {
    usage: 'journal restore <file>',
    does: 'adds the entries of a backup file to the journal of the cluster; existing entries are kept',
    options: [OPERATOR_NAMESPACE],
    run: restore,
  },
  {
    usage: 'journal copy [arguments...]',
    does: 'copies a journal between files and databases reachable from this machine; run it without arguments to see its options',
    readsOwnOptions: true,
    run: continueAs({
      command: 'journal copy',
      source: 'operator/src/main.ts',
      bundle: 'operator',
      words: ['journal', 'copy'],
      obstacle: () => tooOldFor('mezzo journal copy', process.version),
    }),
  },
];
