import type { ServerResponse } from 'node:http';
import type { WireType } from '../../../../common/http/mediaType.ts';
import { encodeJsonRecord, frameRecord } from '../../../../common/http/recordIo.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { SchedulerEvent } from '../../../../common/schema/mesos/event.ts';
import { EVENT_CODEC } from '../../../../common/schema/mesos/schedulerCodec.ts';
import type { EventSink } from '../../mesos/frameworks/types.ts';
import { createPacedWriter, type Part } from './pacedWriter.ts';

export interface EventStreamOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Maximum bytes buffered in the connection before further records are queued. */
  readonly bufferBytes: number;
  /** Maximum number of queued records. Each offer in an event counts as a record. */
  readonly maxRecords: number;
  readonly streamId: string;
  /** The format of the records. */
  readonly mediaType: WireType;
}

/** Encodes one event as one record, for each wire type. */
const ENCODERS = {
  'application/json': (event) => Buffer.from(encodeJsonRecord(event), 'latin1'),
  'application/x-protobuf': (event) => frameRecord(EVENT_CODEC.toProto(event)),
} as const satisfies Record<WireType, (event: SchedulerEvent) => Buffer>;

/** Maximum time for a closed stream to drain. */
const DRAIN_MS = 10_000;

/** Maximum number of offers per event. An event of this size is a few hundred kilobytes. */
const OFFERS_PER_EVENT = 256;

/**
 * Splits an event into parts that are written separately. An OFFERS event with many offers becomes
 * several OFFERS events.
 */
function partsOf(event: SchedulerEvent, mediaType: WireType): readonly Part[] {
  const encode = ENCODERS[mediaType];
  if (event.type !== 'OFFERS') return [{ records: 1, encode: () => encode(event) }];
  const { offers } = event.offers;
  if (offers.length <= OFFERS_PER_EVENT)
    return [{ records: offers.length, encode: () => encode(event) }];
  return Array.from({ length: Math.ceil(offers.length / OFFERS_PER_EVENT) }, (_none, index) => {
    const piece = offers.slice(index * OFFERS_PER_EVENT, (index + 1) * OFFERS_PER_EVENT);
    return {
      records: piece.length,
      encode: () => encode({ type: 'OFFERS', offers: { offers: piece } }),
    };
  });
}

/**
 * Opens the response stream for a SUBSCRIBE call: one record per HTTP chunk, no compression, no
 * Content-Length.
 * Guarantees: a slow reader gets all events. If a reader stops reading, at most `bufferBytes` bytes
 * and `maxRecords` records are buffered for it, and it is then disconnected.
 */
export function openEventStream(response: ServerResponse, options: EventStreamOptions): EventSink {
  response.writeHead(200, {
    'Content-Type': options.mediaType,
    'Mesos-Stream-Id': options.streamId,
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
  });
  response.flushHeaders();
  const writer = createPacedWriter(response, options);
  let open = true;
  response.once('close', () => {
    open = false;
  });
  const cut = (reason: string): void => {
    if (!open) return;
    open = false;
    options.log.warn('event stream cut', { stream: options.streamId, reason });
    response.destroy();
  };
  return {
    send(event: SchedulerEvent) {
      if (!open) return;
      for (const part of partsOf(event, options.mediaType)) {
        const fault = writer.push(part);
        if (fault === undefined) continue;
        cut(fault);
        return;
      }
    },
    end() {
      if (!open) return;
      open = false;
      writer.flush();
      response.end();
      const cancel = options.clock.setTimer(DRAIN_MS, () => response.destroy());
      response.once('close', cancel);
    },
    cut,
  };
}
