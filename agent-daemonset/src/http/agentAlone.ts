import type { AgentView } from '../../../common/schema/http/agentView.ts';
import { MESOS_VERSION } from '../../../common/schema/mesos/version.ts';
import type { NodeViews } from '../ports/nodeViews.ts';

/** The information for callers without credentials: only that the agent exists. */
const ALONE: AgentView = {
  kind: 'principal',
  principal: '',
  version: MESOS_VERSION,
  masterHostname: '',
  mayDebug: false,
  frameworks: [],
  tasks: [],
};

/**
 * Views for executors. Some read `/state` of `MESOS_AGENT_ENDPOINT` before they subscribe, without credentials, and exit
 * when they are refused. They see the agent without its tasks. The operator is not asked: it may be unavailable, and a
 * client that half-closes the connection after the request, as `nc` does, gets only an immediate answer.
 */
export const agentAtLeast = (views: NodeViews): NodeViews => ({
  viewFor: (authorization) =>
    authorization === undefined ? Promise.resolve(ALONE) : views.viewFor(authorization),
});
