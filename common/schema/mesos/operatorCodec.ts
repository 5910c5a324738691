import { createCodecs, type MessageCodec } from './proto/codec.ts';
import { ALLOCATOR_TABLES } from './proto/tables/allocator.ts';
import { DURATION_TABLES } from './proto/tables/duration.ts';
import { MAINTENANCE_TABLES } from './proto/tables/maintenance.ts';
import { MASTER_TABLES } from './proto/tables/master.ts';
import { MESOS_TABLES } from './proto/tables/mesos.ts';
import { QUOTA_TABLES } from './proto/tables/quota.ts';
import { SCHEDULER_TABLES } from './proto/tables/scheduler.ts';

const codecs = createCodecs(
  ALLOCATOR_TABLES,
  DURATION_TABLES,
  MAINTENANCE_TABLES,
  MASTER_TABLES,
  MESOS_TABLES,
  QUOTA_TABLES,
  SCHEDULER_TABLES,
);

export const OPERATOR_CALL_CODEC: MessageCodec = codecs('master.Call');
export const OPERATOR_REPLY_CODEC: MessageCodec = codecs('master.Response');
export const OPERATOR_EVENT_CODEC: MessageCodec = codecs('master.Event');
