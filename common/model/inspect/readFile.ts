import { PART_BYTES } from './fileScript.ts';
import { type ByteRange, type FilePart, openPath, PathMissing } from './openPath.ts';
import { type Exec, InspectionError } from './script.ts';

/** The end of a file that is shown by default. */
export const TAIL: ByteRange = { from: -64 * 1024, length: 64 * 1024 };

const NEWLINE = 10;

async function readPart(exec: Exec, path: string, range: ByteRange): Promise<FilePart> {
  const opened = await openPath(exec, path, range);
  if (opened.kind === 'file') return opened;
  throw new InspectionError(`${opened.path} is a directory; name a file in it`);
}

const endOf = ({ offset, bytes }: FilePart): number => offset + bytes.length;

const continues = (next: FilePart, last: FilePart): boolean =>
  next.id === last.id && next.sizeBytes >= last.sizeBytes;

/**
 * Yields a file in at least one part, up to the size that the first part reports. Each part is one
 * exec, so a slow or vanished reader leaves no process in the container.
 * Guarantees: it ends without an `InspectionError` only after all these bytes.
 */
export async function* wholeFile(exec: Exec, path: string): AsyncGenerator<FilePart> {
  let part = await readPart(exec, path, { from: 0, length: PART_BYTES });
  const { sizeBytes } = part;
  yield part;
  while (endOf(part) < sizeBytes) {
    const from = endOf(part);
    const length = Math.min(PART_BYTES, sizeBytes - from);
    const next = await readPart(exec, path, { from, length });
    if (!continues(next, part) || next.bytes.length === 0)
      throw new InspectionError(
        `${part.path} was replaced or truncated after ${from} of ${sizeBytes} bytes; try again`,
      );
    part = next;
    yield part;
  }
}

/** Returns where the last `count` lines begin; undefined if no line ends before them. */
function startOfLines(bytes: Uint8Array, count: number): number | undefined {
  let start = bytes.length;
  for (let found = 0; found < count; found += 1) {
    start = bytes.subarray(0, start - 1).lastIndexOf(NEWLINE) + 1;
    if (start === 0) return undefined;
  }
  return start;
}

/** Reads the last lines of a file. `isCut` means that they are longer than one part. */
export async function lastLines(
  exec: Exec,
  path: string,
  count: number,
): Promise<FilePart & { readonly isCut: boolean }> {
  const isCut = ({ bytes, offset }: FilePart): boolean =>
    offset > 0 && startOfLines(bytes, count) === undefined;
  let part = await readPart(exec, path, TAIL);
  if (isCut(part)) part = await readPart(exec, path, { from: -PART_BYTES, length: PART_BYTES });
  const start = startOfLines(part.bytes, count) ?? 0;
  const bytes = part.bytes.subarray(start);
  return { ...part, offset: part.offset + start, bytes, isCut: isCut(part) };
}

/** Reads what follows `last`. A file that was replaced or truncated is read from its beginning. */
export async function readOn(exec: Exec, last: FilePart): Promise<FilePart> {
  const next = await readPart(exec, last.path, { from: endOf(last), length: PART_BYTES });
  if (continues(next, last)) return next;
  return await readPart(exec, last.path, { from: 0, length: PART_BYTES });
}

/**
 * Yields the bytes that are added after `first`, until the container cannot be read. Like `tail -F`,
 * it waits for a file that has disappeared, and then reads the new file from its beginning.
 */
export async function* followFile(
  exec: Exec,
  first: FilePart,
  {
    pause,
    notify,
  }: { readonly pause: () => Promise<void>; readonly notify: (text: string) => void },
): AsyncGenerator<Uint8Array> {
  const { path } = first;
  let last: FilePart | undefined = first;
  for (;;) {
    if (last === undefined || last.bytes.length === 0 || endOf(last) === last.sizeBytes)
      await pause();
    try {
      const next: FilePart = await (last
        ? readOn(exec, last)
        : readPart(exec, path, { from: 0, length: PART_BYTES }));
      if (last && next.offset < endOf(last)) notify(`${path} was replaced or truncated`);
      last = next;
      yield next.bytes;
    } catch (error) {
      if (!(error instanceof PathMissing)) throw error;
      if (last) notify(`${path} has disappeared; waiting for a new file of that name`);
      last = undefined;
    }
  }
}
