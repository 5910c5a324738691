import { createReadStream, read } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { type Entry, fromRandomAccessReaderPromise, RandomAccessReader, type ZipFile } from 'yauzl';
import { Refusal, type Sandbox } from './sandbox.ts';

/** The last record of an archive. Source: PKWARE `APPNOTE.TXT` 6.3, section 4.3.16. */
const END = { signature: 'PK\u0005\u0006', bytes: 22, maxCommentBytes: 65_535 } as const;
const MADE_ON_UNIX = 3;

export async function unzip(path: string, sandbox: Sandbox): Promise<void> {
  const file = await open(path);
  try {
    const size = await unpaddedSize(file);
    // yauzl would read names as code page 437 unless they are marked as UTF-8, which many are not.
    const zip = await fromRandomAccessReaderPromise(readerOf(file), size, { decodeStrings: false });
    for await (const entry of zip.eachEntry()) await unpack(zip, entry, sandbox);
  } finally {
    await file.close();
  }
}

async function unpack(zip: ZipFile, entry: Entry, sandbox: Sandbox): Promise<void> {
  const name = entry.fileNameRaw.toString();
  const unixMode = entry.versionMadeBy >> 8 === MADE_ON_UNIX && entry.externalFileAttributes >>> 16;
  const mode = unixMode || 0o644;
  if ((mode & 0o170000) === 0o120000) throw new Refusal(`'${name}': links are not unpacked`);
  if (name.endsWith('/')) await sandbox.makeFolder(name);
  else if (entry.canDecodeFileData())
    await sandbox.writeFile(name, contentOf(zip, entry), mode & 0o755);
  else throw new Refusal(`'${name}' is encrypted, or compressed with a method other than deflate`);
}

/** Opens the stream only when it is read. An error before that would have no listener. */
async function* contentOf(zip: ZipFile, entry: Entry): AsyncIterable<Uint8Array> {
  yield* await zip.openReadStreamPromise(entry);
}

/** bsdtar pads a zip archive that it writes to a pipe, and yauzl refuses data after the end. */
async function unpaddedSize(file: FileHandle): Promise<number> {
  const { size } = await file.stat();
  const position = Math.max(0, size - END.bytes - END.maxCommentBytes);
  const { buffer: tail } = await file.read(Buffer.alloc(size - position), { position });
  const at = tail.subarray(0, END.signature.length - END.bytes).lastIndexOf(END.signature);
  if (at === -1) throw new Error('not a zip archive');
  const commentBytes = tail.readUInt16LE(at + END.bytes - 2);
  return position + at + END.bytes + commentBytes;
}

/** yauzl takes a size only together with a reader. Its streams must leave the file open. */
function readerOf({ fd }: FileHandle): RandomAccessReader {
  const fs = { read, close: (_fd: number, done: () => void) => done() };
  return new (class extends RandomAccessReader {
    override _readStreamForRange = (start: number, end: number) =>
      createReadStream('', { fd, fs, start, end: end - 1 });
  })();
}
