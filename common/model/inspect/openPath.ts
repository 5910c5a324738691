import { BLOCK_BYTES, FILE_SCRIPT, MAX_ENTRIES, PART_BYTES } from './fileScript.ts';
import { pathArgument, pathText } from './pathText.ts';
import { byteString, type Exec, InspectionError, runScript } from './script.ts';

/** All names and paths here are in the form of `pathText`. */
export interface FileEntry {
  readonly name: string;
  readonly type: 'directory' | 'file' | 'link' | 'pipe' | 'socket' | 'device';
  /** Only a file has a size. */
  readonly sizeBytes?: number;
  readonly modifiedMs: number;
}

interface Located {
  /** Absolute. */
  readonly path: string;
  /** Present if the path is a symbolic link. */
  readonly linkTarget?: string;
}

export interface Directory extends Located {
  readonly kind: 'directory';
  /** Directories first, then by name. */
  readonly entries: readonly FileEntry[];
  /** Whether the directory has further entries. */
  readonly isPartial: boolean;
}

export interface FilePart extends Located {
  readonly kind: 'file';
  /** Device, inode and, if known, time of creation. They change when another file takes the name. */
  readonly id: string;
  readonly sizeBytes: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export interface ByteRange {
  /** A negative offset counts from the end. */
  readonly from: number;
  /** At most `PART_BYTES`. */
  readonly length: number;
}

/** By the first hexadecimal digit of the mode. Source: inode(7). */
const TYPES: { readonly [digit: string]: FileEntry['type'] } = {
  1: 'pipe',
  4: 'directory',
  8: 'file',
  a: 'link',
  c: 'socket',
};
const typeOf = (mode: string): FileEntry['type'] => TYPES[mode.charAt(0)] ?? 'device';

const MAX_HEADER_BYTES = 16 * 1024;
const ENTRY = /([\da-f]{4}) (\d{1,19}) (-?\d{1,12}) \.\/([^/]{1,1024})\/\n/g;
/** The path, or the target of its link, does not exist. */
export class PathMissing extends InspectionError {}

const UNREADABLE = "the container's shell gave an unexpected answer; use kubectl exec";

/**
 * Lists a directory, or reads a range of a file. Links are followed. A relative path begins in the
 * task's sandbox, or else in the container's working directory. Errors: `InspectionError`.
 */
export async function openPath(
  exec: Exec,
  asked: string,
  range: ByteRange,
): Promise<Directory | FilePart> {
  const args = [pathArgument(asked), String(range.from), String(range.length)];
  const output = await runScript(exec, FILE_SCRIPT, args);
  const header = byteString(output.subarray(0, MAX_HEADER_BYTES)).split('\0', 4);
  const body = output.subarray(header.join('\0').length + 1);
  const [kind, path = '', linkTarget = '', facts = ''] = header.map(pathText);
  const place = { path, ...(linkTarget === '' ? {} : { linkTarget }) };
  switch (kind) {
    case 'directory':
      return { kind, ...place, ...parseEntries(byteString(body)) };
    case 'file':
      return { kind, ...place, ...parsePart(facts, body, range) };
    case 'unsized': {
      if (body.length > PART_BYTES)
        throw new InspectionError(`${path} has no size and is too long; use kubectl exec`);
      const offset = offsetIn(body.length, range);
      const bytes = body.subarray(offset, offset + range.length);
      return { kind: 'file', ...place, id: '', sizeBytes: body.length, offset, bytes };
    }
    case 'special':
      throw new InspectionError(`${path} is a ${typeOf(facts)}; only regular files can be read`);
    case 'denied':
      throw new InspectionError(`the container's user may not read ${path}`);
    case 'missing':
      throw new PathMissing(
        linkTarget === ''
          ? `${path} does not exist in the container`
          : `${path} is a link to ${linkTarget}, which leads to no file`,
      );
    default:
      throw new InspectionError(UNREADABLE);
  }
}

const offsetIn = (sizeBytes: number, { from }: ByteRange): number =>
  from < 0 ? Math.max(0, sizeBytes + from) : Math.min(from, sizeBytes);

function parsePart(facts: string, blocks: Uint8Array, range: ByteRange) {
  const [, size, id] = /^(\d{1,15}) (\S+)$/.exec(facts) ?? [];
  if (id === undefined) throw new InspectionError(UNREADABLE);
  const sizeBytes = Number(size);
  const offset = offsetIn(sizeBytes, range);
  const length = Math.min(range.length, sizeBytes - offset);
  const bytes = blocks.subarray(offset % BLOCK_BYTES).subarray(0, length);
  return { id, sizeBytes, offset, bytes };
}

function parseEntries(text: string): Pick<Directory, 'entries' | 'isPartial'> {
  const entries: FileEntry[] = [];
  for (const [, mode = '', size, seconds, name = ''] of text.matchAll(ENTRY)) {
    if (entries.length === MAX_ENTRIES) break;
    const type = typeOf(mode);
    entries.push({
      name: pathText(name),
      type,
      ...(type === 'file' && { sizeBytes: Number(size) }),
      modifiedMs: Number(seconds) * 1000,
    });
  }
  const { compare } = new Intl.Collator('en', { numeric: true });
  const rank = ({ type }: FileEntry): number => (type === 'directory' ? 0 : 1);
  entries.sort((left, right) => rank(left) - rank(right) || compare(left.name, right.name));
  return { entries, isPartial: Number(text.slice(text.lastIndexOf('\n') + 1)) > entries.length };
}
