import { z } from 'zod';

/**
 * Protocol between a node agent, which holds the streams of the executors on its node, and the operator, which decides what
 * they run. The agent opens one stream, on which it receives the events for its executors. It forwards each call of an
 * executor as a request of its own, whose reply says what to answer.
 */

/** The agent opens its stream here: a line of JSON per `RelayCommand`. */
export const EXECUTOR_LINK_PATH = '/agent/v1/executors';
/** The agent passes on one call of an executor here. */
export const EXECUTOR_CALL_PATH = '/agent/v1/executor-calls';

/** Interval of empty JSON lines, by which both sides notice a dead connection. */
export const RELAY_PING_MS = 5_000;

const Id = z.string().min(1).max(4_096);

/** First message of the agent. */
export const RelayHello = z.strictObject({
  node: z.string().min(1).max(253),
  /** `host:port` at which executors on the node reach the agent. */
  endpoint: z.string().min(3).max(300),
  /** Executors whose streams it holds, with the tasks it has sent to each without a status update since. */
  executors: z.array(z.strictObject({ pod: Id, launched: z.array(Id).max(10_000) })).max(1_000),
});
export type RelayHello = z.infer<typeof RelayHello>;

/** An event for the executor in the Pod with this uid. `end`: nothing follows, its stream is closed. */
export const RelayCommand = z.object({
  pod: Id.optional(),
  event: z.looseObject({ type: z.string() }).optional(),
  end: z.boolean().optional(),
});
export type RelayCommand = z.infer<typeof RelayCommand>;

/** One call as the executor made it. */
export const RelayedCall = z.strictObject({
  node: z.string().min(1).max(253),
  /** Address it came from. */
  peer: z.string().max(100),
  /** Its bearer token, if it sent one. */
  token: z.string().max(4_096).optional(),
  /** Always in JSON, even if the executor sent protobuf. */
  call: z.looseObject({}),
});
export type RelayedCall = z.infer<typeof RelayedCall>;

export const RelayReply = z.object({
  /** What the executor is answered: 200 with its stream, 202, or a refusal. */
  status: z.number().int(),
  message: z.string().optional(),
  /** Uid of its Pod; set with 200. */
  pod: z.string().optional(),
  /** For the executor's stream, in this order. */
  events: z.array(z.looseObject({ type: z.string() })),
});
export type RelayReply = z.infer<typeof RelayReply>;
