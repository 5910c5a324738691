import type { AgentViewReply } from '../../../common/schema/http/agentView.ts';

/**
 * Asks the operator which parts of this node a caller may see. Never rejects; returns `unavailable`
 * on a timeout.
 */
export interface NodeViews {
  viewFor(authorization: string | undefined, path?: string): Promise<AgentViewReply>;
}
