import { z } from 'zod';

/**
 * Protocol between a node agent, which holds the streams of the executors on its node, and the
 * operator, which decides what they run. The node agent opens one stream to receive the events for
 * its executors. It forwards each executor call as a separate request, and the reply specifies the
 * response to the executor.
 */

/**
 * Path where the node agent opens its stream, which carries one line of JSON per `RelayCommand`.
 */
export const EXECUTOR_LINK_PATH = '/agent/v1/executors';
/** Path to which the node agent forwards each executor call. */
export const EXECUTOR_CALL_PATH = '/agent/v1/executor-calls';

/** Interval between empty JSON lines, which let both sides detect a dead connection. */
export const RELAY_PING_MS = 5_000;

const Id = z.string().min(1).max(4_096);

/** First message of the agent. */
export const RelayHello = z.strictObject({
  node: z.string().min(1).max(253),
  /** `host:port` at which executors on the node reach the agent. */
  endpoint: z.string().min(3).max(300),
  /**
   * Executors that are connected to the node agent. Each entry lists the tasks that the executor
   * has received but has not yet sent a status update for.
   */
  executors: z.array(z.strictObject({ pod: Id, launched: z.array(Id).max(10_000) })).max(1_000),
});
export type RelayHello = z.infer<typeof RelayHello>;

/**
 * An event for the executor in the Pod with this uid. If `end` is true, no more events follow and
 * the executor's stream is closed.
 */
export const RelayCommand = z.object({
  pod: Id.optional(),
  event: z.looseObject({ type: z.string() }).optional(),
  end: z.boolean().optional(),
});
export type RelayCommand = z.infer<typeof RelayCommand>;

/** One call as the executor made it. */
export const RelayedCall = z.strictObject({
  node: z.string().min(1).max(253),
  /** Address that the call came from. */
  peer: z.string().max(100),
  /** The executor's bearer token, if it sent one. */
  token: z.string().max(4_096).optional(),
  /** Always in JSON, even if the executor sent protobuf. */
  call: z.looseObject({}),
});
export type RelayedCall = z.infer<typeof RelayedCall>;

export const RelayReply = z.object({
  /** HTTP status for the executor: 200 (opens its stream), 202, or an error status. */
  status: z.number().int(),
  message: z.string().optional(),
  /** Uid of the executor's Pod. Set when the status is 200. */
  pod: z.string().optional(),
  /** Events to write to the executor's stream, in order. */
  events: z.array(z.looseObject({ type: z.string() })),
});
export type RelayReply = z.infer<typeof RelayReply>;
