import { MAX_LOST_AGENTS } from '../../../../../common/schema/crd/updateStatus.ts';
import { type EndCause, endOfPod } from '../../../tasks/endCause.ts';
import type { TaskView } from '../../../tasks/taskView.ts';

/** The fields of `status.update` that record agents which died under the new template. */
interface AgentRecord {
  readonly revision?: number | undefined;
  readonly lostAgents?: string[] | undefined;
  readonly acceptedAgents?: number | undefined;
  readonly approval?: string | undefined;
}

/** One lost agent may be chance. So may a few among many, as with spot instances. */
const MIN_LOST_AGENTS = 2;
const MIN_LOST_SHARE = 1 / 3;
/** An agent that dies later than this after a task was created is not blamed on the task. */
const MAX_TASK_AGE_MS = 600_000;

const AGENT_DEATHS: ReadonlySet<EndCause | undefined> = new Set([
  'unreachable',
  'agentRemoved',
  'vanished',
  'vanishedDuringLaunch',
]);

const APPROVAL = /^(?<revision>\d+)\/agents-(?<count>\d+)$/;

/** Returns true if an agent's Node is not ready, or is gone. */
export type IsAgentDown = (agent: string) => boolean;

/** True if the task ended with its agent, or is not ready on an agent that is down. */
export const hasLostAgent = (task: TaskView, isAgentDown: IsAgentDown): boolean =>
  task.terminal
    ? AGENT_DEATHS.has(endOfPod(task.pod))
    : task.readySinceMs === undefined && isAgentDown(task.agent);

interface Circumstances {
  readonly approved: string | undefined;
  readonly isAgentDown: IsAgentDown;
  readonly nowMs: number;
}

/**
 * Adds the agents that died under the `tasks` of an update to its record. Sets `approval` if so
 * many have died that the update must wait for a person.
 */
export function decideLostAgents(
  before: AgentRecord | undefined,
  tasks: readonly TaskView[],
  { approved, isAgentDown, nowMs }: Circumstances,
): Omit<AgentRecord, 'revision'> {
  const dead = tasks.filter(
    (task) =>
      hasLostAgent(task, isAgentDown) &&
      (task.terminal || !task.deleting) &&
      (task.terminalAtMs ?? nowMs) - task.createdAtMs < MAX_TASK_AGE_MS,
  );
  const names = new Set([...(before?.lostAgents ?? []), ...dead.map(({ agent }) => agent)]);
  if (before === undefined || names.size === 0) return {};
  const lostAgents = [...names].slice(0, MAX_LOST_AGENTS);
  const acceptedAgents = acceptedBy(before, approved);
  const unaccepted = lostAgents.length - acceptedAgents;
  const tried = new Set([...names, ...tasks.map(({ agent }) => agent)]).size;
  const waits =
    isPausedForAgents(before, approved) ||
    (unaccepted >= MIN_LOST_AGENTS && unaccepted >= tried * MIN_LOST_SHARE);
  return {
    lostAgents,
    ...(acceptedAgents === 0 ? {} : { acceptedAgents }),
    ...(waits ? { approval: `${before.revision ?? 0}/agents-${lostAgents.length}` } : {}),
  };
}

/** True if an update waits because of lost agents, and `approved` does not accept them. */
export const isPausedForAgents = (
  update: AgentRecord | undefined,
  approved: string | undefined,
): boolean =>
  update !== undefined &&
  APPROVAL.test(update.approval ?? '') &&
  (update.lostAgents?.length ?? 0) - acceptedBy(update, approved) >= MIN_LOST_AGENTS;

function acceptedBy(update: AgentRecord, approved = ''): number {
  const { revision, count } = APPROVAL.exec(approved)?.groups ?? {};
  const asked = Number(revision) === (update.revision ?? 0) ? Number(count) : 0;
  return Math.max(update.acceptedAgents ?? 0, Math.min(asked, update.lostAgents?.length ?? 0));
}
