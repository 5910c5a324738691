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
 * Wraps `views` so that callers without credentials get `/state`, without any task. Before they
 * subscribe, some executors read `/state` at `MESOS_AGENT_ENDPOINT` without credentials. They exit
 * if that request is rejected.
 *
 * The operator is not called for these callers, for two reasons. The operator may be unavailable.
 * Also, some clients, such as `nc`, half-close the connection after the request, and then receive a
 * response only if it is sent immediately.
 */
export const agentAtLeast = (views: NodeViews): NodeViews => ({
  viewFor: (authorization, path) =>
    authorization === undefined && path === '/state'
      ? Promise.resolve(ANONYMOUS_VIEW)
      : views.viewFor(authorization),
});
