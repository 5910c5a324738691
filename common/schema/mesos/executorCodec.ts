import { createCodecs, type MessageCodec } from './proto/codec.ts';
import { EXECUTOR_TABLES } from './proto/tables/executor.ts';
import { MESOS_TABLES } from './proto/tables/mesos.ts';

const codecs = createCodecs(MESOS_TABLES, EXECUTOR_TABLES);

export const EXECUTOR_CALL_CODEC: MessageCodec = codecs('executor.Call');
export const EXECUTOR_EVENT_CODEC: MessageCodec = codecs('executor.Event');
