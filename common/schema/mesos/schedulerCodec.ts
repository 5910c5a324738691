import { createCodecs, type MessageCodec } from './proto/codec.ts';
import { MESOS_TABLES } from './proto/tables/mesos.ts';
import { SCHEDULER_TABLES } from './proto/tables/scheduler.ts';

const codecs = createCodecs(MESOS_TABLES, SCHEDULER_TABLES);

export const CALL_CODEC: MessageCodec = codecs('scheduler.Call');
export const EVENT_CODEC: MessageCodec = codecs('scheduler.Event');
