import { Router } from 'express';
import type { AccessQuestion } from '../../../../../common/access/accessReview.ts';
import { ReviewUnavailable } from '../../../../../common/access/visibility.ts';
import { limitOf } from '../../../../../common/http/rateLimit.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import {
  AGENT_VIEW_PATH,
  type AgentView,
  type AgentViewReply,
  AgentViewRequest,
  type AgentViewTask,
} from '../../../../../common/schema/http/agentView.ts';
import { MESOS_VERSION } from '../../../../../common/schema/mesos/version.ts';
import { BUCKETS, type ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { atOnce } from '../../../runtime/inSlices.ts';
import type { RouteContext } from '../../context.ts';
import { methodNotAllowed, sendError } from '../../errors.ts';
import { readValidJson } from '../../readJson.ts';
import { reporter } from '../../routes/agent.ts';
import { answeredElsewhere, createGuard, tooManyRequests } from '../../routes/guard.ts';
import { rangesText, scalars } from './legacyResources.ts';
import { legacyAgent } from './legacyState.ts';
import { visibilityFor, visiblePart } from './visibility.ts';

const BODY = { schema: AgentViewRequest, name: 'view', maxBytes: 64 * 1024 };
/** Maximum requests per second per agent. Agents cache the responses for a few seconds. */
const VIEWS_PER_SECOND = 20;

/** Routes that a node agent calls to learn which parts of its node a given caller may see. */
export function agentViewRoutes(context: RouteContext): Router {
  const guard = createGuard(context);
  const perNode = limitOf(context.clock, VIEWS_PER_SECOND);
  const router = Router({ strict: true, caseSensitive: true });
  router.post(AGENT_VIEW_PATH, async (request, response) => {
    if (answeredElsewhere(context.leadership(), request, response)) return;
    const mayReportFor = await reporter(context, guard, request, response);
    if (mayReportFor === undefined) return;
    const viewRequest = await readValidJson(request, response, BODY);
    if (viewRequest === undefined) return;
    if (!mayReportFor(viewRequest.node)) {
      sendError(
        response,
        403,
        `The token does not belong to the node agent on node '${viewRequest.node}'`,
      );
      return;
    }
    if (perNode.take(viewRequest.node)) response.json(await answer(context, viewRequest));
    else tooManyRequests(response);
  });
  router.all(AGENT_VIEW_PATH, methodNotAllowed('POST'));
  return router;
}

async function answer(
  context: RouteContext,
  viewRequest: AgentViewRequest,
): Promise<AgentViewReply> {
  const outcome = await context.authenticator.authenticate(viewRequest.authorization);
  if (outcome.kind !== 'principal') return { kind: outcome.kind, message: outcome.message };
  try {
    return await viewFor(context, outcome.principal, viewRequest.node);
  } catch (error) {
    if (error instanceof ReviewUnavailable) return { kind: 'unavailable', message: error.message };
    throw error;
  }
}

async function viewFor(
  { operatorApi }: RouteContext,
  principal: Principal,
  node: string,
): Promise<AgentView> {
  const onNode = atOnce(operatorApi.cluster({ agent: node, withoutRoles: true }));
  const visibility = await visibilityFor(onNode, principal, operatorApi.access);
  const view = atOnce(visiblePart(onNode, visibility));
  const may = async (question: AccessQuestion): Promise<boolean> =>
    (await operatorApi.access.may(principal, question)).kind === 'allowed';
  const own = new Set(
    onNode.frameworks
      .filter((framework) => framework.principal === principal.name)
      .map((framework) => framework.id),
  );
  const rights = await rightsIn(view.tasks, may);
  const [agent] = view.agents;
  const shown = new Set(view.tasks.map((task) => task.framework));
  return {
    kind: 'principal',
    principal: principal.name,
    version: MESOS_VERSION,
    masterHostname: operatorApi.facts().hostname,
    mayDebug: await may({ path: '/files/debug', verb: 'get' }),
    ...(agent === undefined ? {} : { agent: { ...legacyAgent(agent) } }),
    frameworks: view.frameworks
      .filter((framework) => shown.has(framework.id))
      .map((framework) => ({
        id: framework.id,
        name: framework.name,
        user: framework.user,
        ...(framework.principal === undefined ? {} : { principal: framework.principal }),
        roles: [...framework.roles],
        multiRole: framework.capabilities.includes('MULTI_ROLE'),
        failoverTimeoutSeconds: framework.failoverTimeoutMs / 1000,
      })),
    tasks: view.tasks.map((task) => viewedTask(task, own.has(task.framework), rights)),
  };
}

type NamespacePermissions = ReadonlyMap<
  string,
  { readonly logs: boolean; readonly files: boolean }
>;

/**
 * Checks, for each namespace of these tasks, whether the caller may use `kubectl logs` and
 * `kubectl exec`.
 */
async function rightsIn(
  tasks: readonly ViewedTask[],
  may: (question: AccessQuestion) => Promise<boolean>,
): Promise<NamespacePermissions> {
  const rights = new Map<string, { logs: boolean; files: boolean }>();
  for (const namespace of new Set(tasks.map((task) => task.namespace))) {
    const pods = { group: '', resource: 'pods', namespace };
    rights.set(namespace, {
      logs: await may({ ...pods, subresource: 'log', verb: 'get' }),
      files: await may({ ...pods, subresource: 'exec', verb: 'create' }),
    });
  }
  return rights;
}

function viewedTask(task: ViewedTask, isOwn: boolean, rights: NamespacePermissions): AgentViewTask {
  const { podUid, podName, namespace, container, id, name, framework, role, state } = task;
  const may = rights.get(namespace);
  return {
    podUid,
    podName,
    namespace,
    container,
    id,
    name,
    framework,
    role,
    state,
    completed: BUCKETS[state] === 'completed',
    resources: { ...scalars(task) },
    ...(task.ports === undefined ? {} : { ports: rangesText(task.ports) }),
    ...(task.containerId === undefined ? {} : { containerId: task.containerId }),
    mayReadLogs: isOwn || may?.logs === true,
    mayReadFiles: isOwn || may?.files === true,
  };
}
