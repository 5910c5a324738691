/** Maximum record size. The largest valid record is an OFFERS event for a whole cluster. */
const MAX_RECORD_BYTES = 64 * 1024 * 1024;
/** Number of decimal digits in `MAX_RECORD_BYTES`. */
const MAX_LENGTH_DIGITS = 8;

const LINE_FEED = 0x0a;

/** The stream is not RecordIO. */
export class RecordIoError extends Error {}

/**
 * Parses RecordIO. Each record consists of its length in bytes as a decimal number, a line feed,
 * and the bytes.
 * Input: chunks of any size. Errors: `RecordIoError` if the input is not RecordIO.
 * Source: Mesos `docs/recordio.md`.
 */
export class RecordReader {
  #chunks: Uint8Array[] = [];
  #heldBytes = 0;
  #awaited: number | undefined;

  /** Adds bytes; returns the records that are now complete. */
  push(bytes: Uint8Array): Uint8Array[] {
    this.#chunks.push(bytes);
    this.#heldBytes += bytes.length;
    const records: Uint8Array[] = [];
    // Chunks are joined only when a record is complete. Parsing therefore takes linear time, even
    // if a record arrives in many chunks.
    while (this.#heldBytes >= (this.#awaited ?? 1)) {
      const held = this.#join();
      if (this.#awaited === undefined) {
        const length = lengthOf(held);
        if (length === undefined) break;
        this.#drop(held, length.digits + 1);
        this.#awaited = length.bytes;
      } else {
        records.push(held.subarray(0, this.#awaited));
        this.#drop(held, this.#awaited);
        this.#awaited = undefined;
      }
    }
    return records;
  }

  #join(): Uint8Array {
    if (this.#chunks.length === 1) return this.#chunks[0] as Uint8Array;
    const held = Buffer.concat(this.#chunks, this.#heldBytes);
    this.#chunks = [held];
    return held;
  }

  #drop(held: Uint8Array, count: number): void {
    this.#chunks = [held.subarray(count)];
    this.#heldBytes -= count;
  }
}

function lengthOf(
  held: Uint8Array,
): { readonly digits: number; readonly bytes: number } | undefined {
  const digits = held.indexOf(LINE_FEED);
  const text = Buffer.from(held.subarray(0, digits < 0 ? MAX_LENGTH_DIGITS + 1 : digits)).toString(
    'latin1',
  );
  if (!/^\d{0,8}$/.test(text) || (digits >= 0 && text === ''))
    throw new RecordIoError(
      `a record starts with ${JSON.stringify(text.slice(0, 20))} instead of its length`,
    );
  if (digits < 0) return undefined;
  const bytes = Number(text);
  if (bytes > MAX_RECORD_BYTES)
    throw new RecordIoError(`a record has ${bytes} bytes; the maximum is ${MAX_RECORD_BYTES}`);
  return { digits, bytes };
}
