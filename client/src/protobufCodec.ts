import { CALL_CODEC, EVENT_CODEC } from '../../common/schema/mesos/schedulerCodec.ts';
import type { Codec } from './codec.ts';
import { SchedulerError } from './schedulerError.ts';
import type { SchedulerEvent, Unavailability } from './wire.ts';

/**
 * `application/x-protobuf`: smaller and faster to parse than JSON. The framework sees the same
 * messages.
 */
export const protobufCodec: Codec = {
  contentType: 'application/x-protobuf',
  encodeCall(call) {
    // Validate the call with the JSON reader, because that reader reports unknown fields instead of
    // ignoring them.
    const read = CALL_CODEC.fromJson(call);
    if (!read.ok)
      throw new SchedulerError('badCall', `the call cannot be encoded (${read.refusal})`);
    return new Uint8Array(CALL_CODEC.toProto(read.value));
  },
  decodeEvent(record) {
    const read = EVENT_CODEC.fromProto(record);
    if (!read.ok)
      throw new SchedulerError(
        'protocol',
        `a record of the stream is not a valid event (${read.refusal})`,
      );
    return withNumbers(read.value as unknown as SchedulerEvent);
  },
};

/**
 * Converts timestamps to numbers, as in the JSON encoding. The protobuf codec returns timestamps as
 * strings, because current times in nanoseconds exceed the safe integer range.
 */
function withNumbers(event: SchedulerEvent): SchedulerEvent {
  switch (event.type) {
    case 'OFFERS': {
      const { offers = [] } = event.offers;
      return { ...event, offers: { ...event.offers, offers: offers.map(withNumberedTimes) } };
    }
    case 'INVERSE_OFFERS': {
      const { inverse_offers = [] } = event.inverse_offers;
      return {
        ...event,
        inverse_offers: { inverse_offers: inverse_offers.map(withNumberedTimes) },
      };
    }
    default:
      return event;
  }
}

/** A time as the protobuf codec returns it. */
interface ReadTime {
  readonly nanoseconds: number | string;
}

function withNumberedTimes<Of extends { readonly unavailability?: Unavailability }>(of: Of): Of {
  if (of.unavailability === undefined) return of;
  const { start, duration } = of.unavailability as {
    readonly start: ReadTime;
    readonly duration?: ReadTime;
  };
  const numbered = ({ nanoseconds }: ReadTime) => ({ nanoseconds: Number(nanoseconds) });
  const unavailability: Unavailability = {
    start: numbered(start),
    ...(duration === undefined ? {} : { duration: numbered(duration) }),
  };
  return { ...of, unavailability };
}
