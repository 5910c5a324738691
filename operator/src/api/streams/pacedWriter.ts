import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../../common/ports/clock.ts';
import { readSocketQueues } from './socketQueues.ts';

export interface PacedWriterOptions {
  readonly clock: Clock;
  /** Maximum bytes passed to the connection. Further records are queued without being encoded. */
  readonly bufferBytes: number;
  /** Maximum number of queued records. */
  readonly maxRecords: number;
}

/** A unit of writing: one record, or a part of a large event. */
export interface Part {
  /** How many records this part counts as towards `maxRecords`. Each offer counts as one record. */
  readonly records: number;
  readonly encode: () => Buffer;
}

export interface PacedWriter {
  /** Writes or queues a part. If the reader must be disconnected, returns the reason. */
  push(part: Part): string | undefined;
  /** Passes all waiting parts to the connection. */
  flush(): void;
}

/** A reader that receives nothing for this long while records are queued is disconnected. */
const STALLED_MS = 30_000;
/** Interval for checking whether a slow reader is still receiving data. */
const CHECK_MS = 2_000;

/**
 * Creates a writer that writes only as fast as the reader reads. A large cluster produces all its
 * offers together, so unread records are queued and the connection stays open. If a reader stops
 * reading, at most `bufferBytes` plus `maxRecords` unencoded records are buffered for it, and it is
 * then disconnected.
 *
 * Assumes regular pushes (heartbeats), because the limits are only checked on a push.
 */
export function createPacedWriter(
  response: ServerResponse,
  { clock, bufferBytes, maxRecords }: PacedWriterOptions,
): PacedWriter {
  let waiting: Part[] = [];
  let next = 0;
  let records = 0;
  let takenMs = clock.monotonicMs();
  const writeWaiting = (maxBytes: number): void => {
    while (next < waiting.length && response.writableLength < maxBytes) {
      const part = waiting[next];
      next += 1;
      if (part === undefined) continue;
      records -= part.records;
      response.write(part.encode());
    }
    if (next < waiting.length) return;
    waiting = [];
    next = 0;
  };
  let queued: number | undefined;
  let isChecking = false;
  /**
   * Checks the kernel's send queue. The kernel buffers megabytes, so `drain` alone does not show
   * progress.
   */
  const check = async (): Promise<void> => {
    const now = (await readSocketQueues())(response.socket);
    if (queued !== undefined && now !== queued) takenMs = clock.monotonicMs();
    queued = now;
    isChecking = false;
    planCheck();
  };
  const planCheck = (): void => {
    if (next === waiting.length) queued = undefined;
    if (isChecking || response.destroyed || next === waiting.length) return;
    isChecking = true;
    clock.setTimer(CHECK_MS, () => void check());
  };
  response.on('drain', () => {
    takenMs = clock.monotonicMs();
    writeWaiting(bufferBytes);
  });
  return {
    push(part) {
      const isBehind = next < waiting.length || response.writableLength >= bufferBytes;
      if (!isBehind) {
        takenMs = clock.monotonicMs();
        response.write(part.encode());
        return undefined;
      }
      waiting.push(part);
      records += part.records;
      planCheck();
      if (records > maxRecords) return `the reader is too slow: ${records} records are queued`;
      const stalledMs = clock.monotonicMs() - takenMs;
      if (stalledMs <= STALLED_MS) return undefined;
      return `the reader received nothing for ${Math.round(stalledMs / 1000)} s, while ${records} records are queued`;
    },
    flush: () => writeWaiting(Number.POSITIVE_INFINITY),
  };
}
