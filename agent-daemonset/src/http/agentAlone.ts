import type { AgentView } from '../../../common/schema/http/agentView.ts';
import { MESOS_VERSION } from '../../../common/schema/mesos/version.ts';
import type { NodeViews } from '../ports/nodeViews.ts';

/** The view for callers without credentials, which shows only that the agent exists. */
const ANONYMOUS_VIEW: AgentView = {
  kind: 'principal',
  principal: '',
  version: MESOS_VERSION,
  masterHostname: '',
  mayDebug: false,
  frameworks: [],
  tasks: [],
};

/**
 * Wraps `views` so that callers without credentials see the agent without its tasks. Some executors
 * read `/state` at `MESOS_AGENT_ENDPOINT` without credentials before they subscribe, and exit if
 * that is rejected.
 *
 * The operator is not called for them: it may be unavailable, and a client that half-closes the
 * connection after its request, as `nc` does, only receives a response that is sent immediately.
 */
export const agentAtLeast = (views: NodeViews): NodeViews => ({
  viewFor: (authorization) =>
    authorization === undefined ? Promise.resolve(ANONYMOUS_VIEW) : views.viewFor(authorization),
});
