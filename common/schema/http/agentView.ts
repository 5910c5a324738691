import { z } from 'zod';

/**
 * Path on the operator that a node agent calls to find out which of its node's data a caller may
 * see.
 */
export const AGENT_VIEW_PATH = '/agent/v1/view';

/**
 * A node agent forwards a caller's `Authorization` header. The operator authenticates and
 * authorizes the caller as it does for its own endpoints, so the node agent needs no permissions
 * for that.
 */
export const AgentViewRequest = z.strictObject({
  node: z.string().min(1).max(253),
  /** Absent if the caller sent no `Authorization` header. */
  authorization: z.string().max(20_000).optional(),
});
export type AgentViewRequest = z.infer<typeof AgentViewRequest>;

/** Amounts in Mesos's units, by name. */
const Scalars = z.record(z.string(), z.number());

const AgentViewTask = z.object({
  podUid: z.string(),
  podName: z.string(),
  namespace: z.string(),
  container: z.string(),
  id: z.string(),
  name: z.string(),
  framework: z.string(),
  role: z.string(),
  state: z.string(),
  completed: z.boolean(),
  resources: Scalars,
  /** Port ranges in Mesos notation, such as `[31000-31001]`. */
  ports: z.string().optional(),
  /** The container id that was sent to the task's framework. */
  containerId: z.string().optional(),
  /** True if the caller may read the task's stdout and stderr. */
  mayReadLogs: z.boolean(),
  /** True if the caller may read the task's working files. */
  mayReadFiles: z.boolean(),
});
export type AgentViewTask = z.infer<typeof AgentViewTask>;

const AgentViewFramework = z.object({
  id: z.string(),
  name: z.string(),
  user: z.string(),
  principal: z.string().optional(),
  roles: z.array(z.string()),
  multiRole: z.boolean(),
  failoverTimeoutSeconds: z.number(),
});

/** The data about the node that the caller is allowed to see. */
export const AgentView = z.object({
  kind: z.literal('principal'),
  principal: z.string(),
  version: z.string(),
  masterHostname: z.string(),
  /** The caller may see the mapping of virtual paths to paths of the node. */
  mayDebug: z.boolean(),
  /** The agent as shown by the master's `/slaves` endpoint. Absent while its node is unknown. */
  agent: z.record(z.string(), z.unknown()).optional(),
  frameworks: z.array(AgentViewFramework),
  tasks: z.array(AgentViewTask),
});
export type AgentView = z.infer<typeof AgentView>;

export const AgentViewReply = z.discriminatedUnion('kind', [
  AgentView,
  z.object({ kind: z.literal('rejected'), message: z.string() }),
  z.object({ kind: z.literal('unavailable'), message: z.string() }),
]);
export type AgentViewReply = z.infer<typeof AgentViewReply>;
