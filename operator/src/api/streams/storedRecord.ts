import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { BoundedMap } from '../../../../common/model/boundedMap.ts';

/**
 * A record queued for readers. It is stored in compressed pieces, and each piece is decompressed
 * when it is written.
 */
export interface StoredRecord {
  /** Size as sent. */
  readonly length: number;
  /** Size in memory. */
  readonly keptBytes: number;
  readonly pieces: readonly (() => Uint8Array)[];
}

/** Approximate size of a piece. Each piece is sent in a single write. */
export const PIECE_BYTES = 64 * 1024;

/** The fastest compression level. It compresses these records almost as well as the best level. */
const FASTEST = { level: 1 };

/**
 * Maximum number of decompressed pieces to cache. Subscribers that connect together read the same
 * pieces.
 */
const MAX_CACHED_PIECES = 64;
const inflatedCache = new BoundedMap<Buffer, Buffer>(MAX_CACHED_PIECES);

function inflatePiece({ packed, length }: PackedPiece): Buffer {
  // The chunk size is slightly larger than the output. Otherwise zlib would allocate a second
  // buffer to detect the end.
  const bytes = inflatedCache.get(packed) ?? inflateRawSync(packed, { chunkSize: length + 64 });
  inflatedCache.set(packed, bytes);
  return bytes;
}

interface PackedPiece {
  readonly packed: Buffer;
  /** Decompressed size. */
  readonly length: number;
}

/** Stores a short record without compression. */
export const storedAsIs = (record: Buffer): StoredRecord => ({
  length: record.length,
  keptBytes: record.length,
  pieces: [() => record],
});

/**
 * Packs the parts (ASCII strings or buffers) into one compressed RecordIO record. A snapshot of a
 * whole cluster shrinks to a tenth of its size. Each piece is one step. zlib's thread pool would
 * need a turn of the event loop for each, which adds up to minutes on a busy operator.
 */
export function* packRecord(parts: Iterable<string | Buffer>): Generator<void, StoredRecord> {
  const pieces: PackedPiece[] = [];
  let next: Buffer[] = [];
  let length = 0;
  const pack = (): void => {
    pieces.push({ packed: deflateRawSync(Buffer.concat(next), FASTEST), length });
    next = [];
    length = 0;
  };
  for (const part of parts)
    for (const bytes of piecesOf(part)) {
      next.push(bytes);
      length += bytes.length;
      if (length < PIECE_BYTES) continue;
      pack();
      yield;
    }
  if (length > 0) pack();
  yield;
  const sum = (lengths: readonly number[]): number => lengths.reduce((all, size) => all + size, 0);
  const body = sum(pieces.map((piece) => piece.length));
  const head = Buffer.from(`${body}\n`, 'latin1');
  return {
    length: head.length + body,
    keptBytes: head.length + sum(pieces.map((piece) => piece.packed.length)),
    // Some clients treat each chunk as a record, so a short record must be a single piece.
    pieces: pieces.map((piece, index) =>
      index === 0 ? () => Buffer.concat([head, inflatePiece(piece)]) : () => inflatePiece(piece),
    ),
  };
}

function* piecesOf(part: string | Buffer): Generator<Buffer> {
  const bytes = typeof part === 'string' ? Buffer.from(part, 'latin1') : part;
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES);
}
