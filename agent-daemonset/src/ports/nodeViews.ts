import type { AgentViewReply } from '../../../common/schema/http/agentView.ts';

/** Asks the operator what a caller may see of this node. Never rejects; `unavailable` when there is no answer in time. */
export interface NodeViews {
  viewFor(authorization: string | undefined): Promise<AgentViewReply>;
}
