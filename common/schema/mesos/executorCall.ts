import { z } from 'zod';
import { ok, type Result, refuse } from '../../model/result.ts';
import type { MesosTaskState, WireId } from './event.ts';
import { MESOS_TASK_STATES } from './event.ts';
import { Base64, faultOf, IdValue, listOf, optionalEnum } from './lenient.ts';
import { boundedCall } from './proto/callBounds.ts';
import { readJson } from './proto/readJson.ts';
import { linkSchema } from './proto/schema.ts';
import { EXECUTOR_TABLES } from './proto/tables/executor.ts';
import { MESOS_TABLES } from './proto/tables/mesos.ts';
import type { WireObject } from './proto/types.ts';
import { type ExecutorInfo, TaskInfo } from './task.ts';
import { uuidFromBase64 } from './uuid.ts';

/** Mesos v1 executor API: calls an executor makes to its agent, and the events it is sent. */

/**
 * Maximum JSON size of the status in an update. The status is stored in the API server until the
 * framework acknowledges it.
 */
export const MAX_STATUS_BYTES = 32_768;

/** All other fields of a status are passed on unchanged. */
const WireStatus = z.looseObject({
  task_id: IdValue,
  state: z.enum(MESOS_TASK_STATES),
  uuid: Base64.optional(),
  source: z.string().optional(),
  executor_id: IdValue.optional(),
  timestamp: z.number().optional(),
});

const Update = z.object({ status: WireStatus });

const Call = z.object({
  executor_id: IdValue,
  framework_id: IdValue,
  type: optionalEnum(['SUBSCRIBE', 'UPDATE', 'MESSAGE', 'HEARTBEAT', 'UNKNOWN']),
  subscribe: z
    .object({ unacknowledged_tasks: listOf(TaskInfo), unacknowledged_updates: listOf(Update) })
    .optional(),
  update: Update.optional(),
  message: z.object({ data: Base64 }).optional(),
});

/** A task status as sent by the executor, including its uuid. */
export interface ExecutorStatus {
  readonly task_id: WireId;
  readonly state: MesosTaskState;
  /** Base64 of 16 bytes. */
  readonly uuid: string;
  readonly source?: string | undefined;
  readonly executor_id?: WireId | undefined;
  readonly timestamp?: number | undefined;
  readonly [field: string]: unknown;
}

interface CallSender {
  readonly framework: string;
  readonly executor: string;
}

export type ExecutorCall =
  | (CallSender & {
      readonly kind: 'SUBSCRIBE';
      /**
       * Ids of tasks that the executor has received, but for which no status update has been
       * acknowledged yet.
       */
      readonly unacknowledgedTasks: readonly string[];
      readonly unacknowledgedUpdates: readonly ExecutorStatus[];
    })
  | (CallSender & { readonly kind: 'UPDATE'; readonly status: ExecutorStatus })
  | (CallSender & { readonly kind: 'MESSAGE' /** Base64. */; readonly data: string })
  | (CallSender & { readonly kind: 'HEARTBEAT' | 'UNKNOWN' });

const CALL_TYPE = linkSchema([MESOS_TABLES, EXECUTOR_TABLES])('executor.Call');

/** Reads a call in JSON. It uses no codec, so that a node agent need not load `protobufjs`. */
export const readExecutorJson = (json: unknown): Result<WireObject, string> =>
  boundedCall(CALL_TYPE, readJson(CALL_TYPE, json, 'skip'));

/**
 * Parses one executor call.
 * Errors: returns a message that names the field, for use in a 400 response.
 */
export function parseExecutorCall(json: unknown): Result<ExecutorCall, string> {
  const wire = readExecutorJson(json);
  return wire.ok ? callOf(wire.value) : wire;
}

/** Source of the checks: Mesos `src/slave/validation.cpp`, `executor::call::validate`. */
function callOf(wire: WireObject): Result<ExecutorCall, string> {
  const parsed = Call.safeParse(wire);
  if (!parsed.success) return refuse(faultOf(parsed.error, 'call'));
  const { type, subscribe, update, message } = parsed.data;
  const from = {
    framework: parsed.data.framework_id.value,
    executor: parsed.data.executor_id.value,
  };
  switch (type) {
    case undefined:
      return refuse("Expecting 'type' to be present and a known call type");
    case 'SUBSCRIBE': {
      if (subscribe === undefined) return refuse("Expecting 'subscribe' to be present");
      const updates: ExecutorStatus[] = [];
      for (const unacknowledgedUpdate of subscribe.unacknowledged_updates) {
        const status = statusOf(unacknowledgedUpdate.status, from.executor);
        if (!status.ok) return refuse(`subscribe.unacknowledged_updates: ${status.refusal}`);
        updates.push(status.value);
      }
      const tasks = subscribe.unacknowledged_tasks.map((info) => info.task_id.value);
      const unacknowledged = { unacknowledgedTasks: tasks, unacknowledgedUpdates: updates };
      return ok({ ...from, kind: type, ...unacknowledged });
    }
    case 'UPDATE': {
      if (update === undefined) return refuse("Expecting 'update' to be present");
      const status = statusOf(update.status, from.executor);
      return status.ok ? ok({ ...from, kind: type, status: status.value }) : status;
    }
    case 'MESSAGE':
      if (message === undefined) return refuse("Expecting 'message' to be present");
      return ok({ ...from, kind: type, data: message.data });
    case 'HEARTBEAT':
    case 'UNKNOWN':
      return ok({ ...from, kind: type });
  }
}

function statusOf(
  status: z.infer<typeof WireStatus>,
  executor: string,
): Result<ExecutorStatus, string> {
  const { uuid, executor_id: named, source, state } = status;
  if (uuid === undefined) return refuse("Expecting 'uuid' to be present");
  if (uuidFromBase64(uuid) === undefined)
    return refuse("'uuid' is not a UUID: expected 16 bytes in base64");
  if (named !== undefined && named.value !== executor)
    return refuse(
      `ExecutorID in Call: ${executor} does not match ExecutorID in TaskStatus: ${named.value}`,
    );
  if (source !== undefined && source !== 'SOURCE_EXECUTOR')
    return refuse(
      `Received Call from executor ${executor} with invalid source, expecting 'SOURCE_EXECUTOR'`,
    );
  if (state === 'TASK_STAGING')
    return refuse(`Received TASK_STAGING from executor ${executor} which is not allowed`);
  if (Buffer.byteLength(JSON.stringify(status)) > MAX_STATUS_BYTES)
    return refuse(`'status' is longer than ${MAX_STATUS_BYTES} bytes of JSON`);
  return ok({ ...status, uuid });
}

/** States after which a task sends no further updates. */
export const TERMINAL_STATES: ReadonlySet<MesosTaskState> = new Set([
  'TASK_FINISHED',
  'TASK_FAILED',
  'TASK_KILLED',
  'TASK_ERROR',
  'TASK_LOST',
  'TASK_DROPPED',
  'TASK_GONE',
  'TASK_GONE_BY_OPERATOR',
]);

export type ExecutorEvent =
  | {
      readonly type: 'SUBSCRIBED';
      readonly subscribed: {
        readonly executor_info: ExecutorInfo;
        readonly framework_info: {
          readonly id: WireId;
          readonly user: string;
          readonly name: string;
          readonly roles: readonly string[];
          readonly checkpoint: boolean;
          readonly failover_timeout: number;
          readonly principal: string;
        };
        readonly agent_info: {
          readonly id: WireId;
          readonly hostname: string;
          readonly port: number;
        };
      };
    }
  | { readonly type: 'LAUNCH'; readonly launch: { readonly task: TaskInfo } }
  | {
      readonly type: 'KILL';
      readonly kill: {
        readonly task_id: WireId;
        readonly kill_policy?: { readonly grace_period?: { readonly nanoseconds: number } };
      };
    }
  | {
      readonly type: 'ACKNOWLEDGED';
      readonly acknowledged: { readonly task_id: WireId; readonly uuid: string };
    }
  | { readonly type: 'MESSAGE'; readonly message: { readonly data: string } }
  | { readonly type: 'SHUTDOWN' }
  | { readonly type: 'ERROR'; readonly error: { readonly message: string } }
  | { readonly type: 'HEARTBEAT' };
