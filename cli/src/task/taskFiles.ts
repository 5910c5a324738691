import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { type FileEntry, openPath } from '../../../common/model/inspect/openPath.ts';
import { downloadName } from '../../../common/model/inspect/pathText.ts';
import { followFile, lastLines, wholeFile } from '../../../common/model/inspect/readFile.ts';
import type { Exec } from '../../../common/model/inspect/script.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import {
  type Answer,
  type Call,
  type CommandEntry,
  NO_HEADERS,
  type OptionEntry,
  UsageError,
} from '../command.ts';
import { type Column, formatTable, remark } from '../table.ts';
import { escapeControls, printNote } from '../terminal.ts';
import { findContainer } from './findContainer.ts';
import { kubectlExec } from './kubectlExec.ts';

const POLL_SECONDS = 2;
const DEFAULT_LINES = '10';
/** The time for one part of a file on a slow connection. */
const TIMEOUT_SECONDS = 300;

const execFor = async (call: Call): Promise<Exec> =>
  kubectlExec(call.cluster, { ...(await findContainer(call)), timeoutSeconds: TIMEOUT_SECONDS });

const COLUMNS: readonly Column<FileEntry>[] = [
  ['TYPE', ({ type }) => type],
  ['BYTES', ({ sizeBytes }) => sizeBytes],
  ['MODIFIED', ({ modifiedMs }) => isoTime(modifiedMs)],
  ['NAME', ({ name }) => name],
];

async function list(call: Call): Promise<Answer> {
  const [, asked = '.'] = call.args;
  const opened = await openPath(await execFor(call), asked, { from: 0, length: 0 });
  const { kind, path, linkTarget } = opened;
  const title = linkTarget === undefined ? path : `${path} (a link to ${linkTarget})`;
  if (opened.kind === 'file') {
    const { sizeBytes } = opened;
    const data = { kind, path, ...(linkTarget && { linkTarget }), sizeBytes };
    return { text: `${title} is a file of ${sizeBytes} bytes`, data };
  }
  const { entries, isPartial } = opened;
  if (isPartial)
    printNote(
      `${path} has more than these ${entries.length} entries; mezzo task exec can search it`,
    );
  else if (entries.length === 0)
    return { text: remark(`${title} is empty`, call.style), data: opened };
  // A narrow terminal must neither hide nor wrap the names.
  const table = formatTable(COLUMNS, entries, { ...call.style, width: undefined });
  return { text: remark(`${title}:\n`, call.style) + table, data: opened };
}

/** A pipe or file gets the exact bytes. A terminal gets text with visible control characters. */
function contentPrinter(): (bytes: Uint8Array) => Promise<void> {
  const { stdout } = process;
  const decoder = new TextDecoder();
  return async (bytes) => {
    const shown = stdout.isTTY ? escapeControls(decoder.decode(bytes, { stream: true })) : bytes;
    if (!stdout.write(shown)) await once(stdout, 'drain');
  };
}

async function tail(call: Call): Promise<undefined> {
  const [, path = ''] = call.args;
  const lines = String(call.options['lines'] ?? DEFAULT_LINES);
  if (!/^\d+$/.test(lines)) throw new UsageError(`--lines ${lines} is not a number of lines`);
  const exec = await execFor(call);
  const print = contentPrinter();
  const { isCut, ...first } = await lastLines(exec, path, Number(lines));
  await print(first.bytes);
  if (isCut)
    printNote(`these are only the last ${first.bytes.length} bytes; use mezzo task download`);
  if (call.options['follow'] !== true) return undefined;
  const pause = (): Promise<void> => sleep(POLL_SECONDS * 1000);
  for await (const bytes of followFile(exec, first, { pause, notify: printNote }))
    await print(bytes);
  return undefined;
}

async function download(call: Call): Promise<Answer | undefined> {
  const [, path = '', to = '.'] = call.args;
  const exec = await execFor(call);
  if (to === '-') {
    const print = contentPrinter();
    for await (const { bytes } of wholeFile(exec, path)) await print(bytes);
    return undefined;
  }
  // The name comes from the user's path, so the container cannot choose where the file goes.
  const name = downloadName(path);
  if (/^\.{0,2}$/.test(name)) throw new UsageError(`"${path}" is a directory; name a file in it`);
  const file = statSync(to, { throwIfNoEntry: false })?.isDirectory() ? join(to, name) : to;
  if (existsSync(file))
    throw new Error(`${file} exists already; remove it, or name another target`);
  await save(wholeFile(exec, path), file);
  const sizeBytes = statSync(file).size;
  return { text: `saved ${sizeBytes} bytes as ${file}`, data: { file, sizeBytes } };
}

/** The file gets its name only when it is whole. It may hold secrets, so only its owner can read it. */
async function save(parts: ReturnType<typeof wholeFile>, file: string): Promise<void> {
  const partial = join(file, '..', `mezzo-${process.pid}.partial`);
  async function* content() {
    for await (const { bytes } of parts) yield bytes;
  }
  try {
    await writeFile(partial, content(), { flag: 'wx', mode: 0o600 });
    await rename(partial, file);
  } catch (cause) {
    await rm(partial, { force: true });
    throw new Error(`${file} was not saved: ${errorMessage(cause)}`, { cause });
  }
}

const WHICH_TASK: readonly OptionEntry[] = [
  ['--instance <number>', 'instance to read; defaults to the lowest running instance'],
  ['-c, --container <name>', 'container to read'],
];

export const FILE_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'task files <job> [path]',
    does: 'lists a directory of a running task or Pod; paths begin in its sandbox or working directory',
    options: [...WHICH_TASK, NO_HEADERS],
    run: list,
  },
  {
    usage: 'task tail <job> <path>',
    does: 'prints the last lines of a file of a running task or Pod',
    options: [
      ['--lines <number>', `number of lines; defaults to ${DEFAULT_LINES}`],
      ['-f, --follow', `keeps printing new lines; checks every ${POLL_SECONDS} seconds`],
      ...WHICH_TASK,
    ],
    run: tail,
  },
  {
    usage: 'task download <job> <path> [target]',
    does: 'saves a file of a running task or Pod, by default in the current directory; the target - is standard output',
    options: WHICH_TASK,
    run: download,
  },
];
