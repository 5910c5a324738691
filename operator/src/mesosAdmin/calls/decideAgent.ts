import { LABEL } from '../../../../common/model/labels.ts';
import { objectNameFor } from '../../../../common/model/objectName.ts';
import { ok } from '../../../../common/model/result.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import { printable } from '../../../../common/schema/mesos/framework.ts';
import type { OperatorCallOf } from '../../../../common/schema/mesos/operatorCall.ts';
import { AGENTS, FRAMEWORKS, MAINTENANCE_WINDOWS } from '../../../../common/schema/mezzoKinds.ts';
import type { ClusterView, ViewedAgent } from '../state/types.ts';
import { creation, refuseAs } from './planning.ts';
import type { CallPlan, PlannedWrite } from './types.ts';

/** Calls about one agent, and TEARDOWN of one framework. Source: Mesos `src/master/http.cpp`. */

/**
 * Duration for a drain that should last until REACTIVATE_AGENT. It is the maximum that a
 * MaintenanceWindow can store.
 */
const DRAIN_SECONDS = 31_536_000;

const agentOf = (view: ClusterView, id: string): ViewedAgent | undefined =>
  view.agents.find((agent) => agent.id === id);

/** Stops or resumes offers of the agent. */
function freezing(agent: ViewedAgent, freeze: boolean): PlannedWrite {
  return agent.hasObject
    ? { verb: 'patch', ref: AGENTS, name: agent.id, patch: { spec: { freeze } } }
    : creation(AGENTS, agent.id, { freeze });
}

export function decideDrain(
  body: OperatorCallOf<'DRAIN_AGENT'>['body'],
  view: ClusterView,
  nowMs: number,
): CallPlan {
  const agent = agentOf(view, body.agent_id.value);
  if (agent === undefined) return refuseAs('badRequest', 'Unknown agent');
  if (body.max_grace_period !== undefined)
    return refuseAs(
      'notImplemented',
      "'max_grace_period' is not supported: each task has the grace period of its kill policy",
    );
  if (body.mark_gone === true)
    return refuseAs(
      'notImplemented',
      "'mark_gone' is not supported: send MARK_AGENT_GONE when the agent is drained and its node is off",
    );
  const drains = view.windows.filter(
    (candidate) => candidate.isAgentDrain && candidate.agents.includes(agent.id),
  );
  if (drains.length > 0) return ok([]);
  const window = view.windows.find((candidate) => candidate.agents.includes(agent.id));
  if (window !== undefined)
    return refuseAs(
      'badRequest',
      `Agent ${agent.id} is part of a maintenance schedule: MaintenanceWindow '${window.name}'`,
    );
  const spec = {
    agents: [agent.id],
    start: isoTime(nowMs),
    durationSeconds: DRAIN_SECONDS,
    mode: 'Drain',
    slaPolicy: 'Ignore',
  };
  const name = objectNameFor(`drain-${agent.id}`);
  return ok([creation(MAINTENANCE_WINDOWS, name, spec, { [LABEL.agentDrain]: 'true' })]);
}

export function decideDeactivate(id: string, view: ClusterView): CallPlan {
  const agent = agentOf(view, id);
  return agent === undefined
    ? refuseAs('badRequest', 'Unknown agent')
    : ok([freezing(agent, true)]);
}

export function decideReactivate(id: string, view: ClusterView): CallPlan {
  const agent = agentOf(view, id);
  if (agent === undefined || !agent.deactivated)
    return refuseAs('badRequest', 'Agent is not deactivated');
  if (agent.drain === 'DRAINING')
    return refuseAs('badRequest', 'Agent is still in the DRAINING state');
  const drains = view.windows.filter((window) => window.isAgentDrain && window.agents.includes(id));
  const scheduled = view.windows.find(
    (window) =>
      !window.isAgentDrain &&
      window.active &&
      window.mode === 'Drain' &&
      window.agents.includes(id),
  );
  if (scheduled !== undefined)
    return refuseAs(
      'conflict',
      `Agent is down because of MaintenanceWindow '${scheduled.name}'; send STOP_MAINTENANCE`,
    );
  return ok([
    ...drains.map(({ name }): PlannedWrite => ({ verb: 'delete', ref: MAINTENANCE_WINDOWS, name })),
    ...(agent.hasObject ? [freezing(agent, false)] : []),
  ]);
}

/** MARK_AGENT_GONE: deletes the Node object, which ends everything that runs on the node. */
export function decideMarkGone(id: string, view: ClusterView): CallPlan {
  const agent = agentOf(view, id);
  if (agent === undefined) return refuseAs('notFound', `Agent '${printable(id)}' not found`);
  if (!agent.unreachable)
    return refuseAs(
      'conflict',
      `Agent '${id}' is still reachable and would register again; send DRAIN_AGENT and switch the node off first`,
    );
  return ok([{ verb: 'delete', ref: NODES, name: id }]);
}

export function decideTeardown(id: string, view: ClusterView): CallPlan {
  const framework = view.frameworks.find(
    (candidate) => candidate.id === id && !candidate.completed,
  );
  if (framework === undefined)
    return refuseAs('badRequest', 'No framework found with specified ID');
  const { namespace, objectName } = framework;
  if (namespace === undefined || objectName === undefined)
    return refuseAs('badRequest', `Framework '${id}' is part of the operator; delete its jobs`);
  return ok([{ verb: 'delete', ref: FRAMEWORKS, name: objectName, namespace }]);
}
