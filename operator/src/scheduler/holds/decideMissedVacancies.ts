import type { AgentId } from '../../../../common/model/ids.ts';
import { amountOf, fits, type Resources, subtract } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import { type QuotaUse, quotaVeto, withTask } from '../../placement/quotaChecks.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';

/** The Pods of a Deployment or StatefulSet of which some wait. */
export interface WaitingService {
  readonly waiting: readonly Pod[];
  /** The last release of one of its Pods into the room of a predecessor. */
  readonly lastSuccessionMs: number;
  /** The last preemption of one of its Pods. */
  readonly lastPreemptedMs: number;
  readonly hasPlacedPods: boolean;
  /** The number of its vacancies that this leader knows. */
  readonly vacancies: number;
}

export interface FreeAgent {
  readonly id: AgentId;
  readonly node: SeenNode;
  readonly free: Resources;
}

/** The former leader may not have stored its last vacancies, and clocks differ. */
const MARGIN_MS = 10_000;
/** A rollout whose last Pod started this recently may have deleted another old Pod since. */
const ROLLOUT_STEP_MS = 60_000;
const MAX_MISSED = 200;

/** Returns the waiting Pods that probably replace a Pod which ended while no operator ran. */
function successorsIn(service: WaitingService, awayFromMs: number): readonly Pod[] {
  const { waiting, lastSuccessionMs, lastPreemptedMs, hasPlacedPods, vacancies } = service;
  const sinceMs = awayFromMs - MARGIN_MS;
  // The room of a victim is meant for others, and a new service of several Pods has had none.
  if (lastPreemptedMs >= sinceMs || (!hasPlacedPods && waiting.length > 1)) return [];
  const isRollingOut = lastSuccessionMs >= sinceMs - ROLLOUT_STEP_MS;
  return waiting
    .filter(({ metadata }) => isRollingOut || (timeOf(metadata.creationTimestamp) ?? 0) >= sinceMs)
    .slice(vacancies);
}

/**
 * A Pod that was deleted and ended while no operator ran has left no trace but free room. Returns the
 * probable successors of such Pods, each on an agent with that room, so that a backlog cannot take it.
 * A wrong guess only lets a new Pod of a service go first. A hold counts against the quota, so a Pod
 * gets none if its role's quota does not allow it.
 */
export function decideMissedVacancies(
  services: readonly WaitingService[],
  free: () => { readonly agents: readonly FreeAgent[]; readonly quota: QuotaUse },
  awayFromMs: number,
): readonly TaskView[] {
  const pods = services.flatMap((service) => successorsIn(service, awayFromMs));
  if (pods.length === 0) return [];
  const { agents, quota: before } = free();
  let quota = before;
  const room = new Map(agents.map((agent) => [agent, agent.free]));
  const cpusOf = (agent: FreeAgent): number => amountOf(room.get(agent) ?? {}, 'cpus');
  return pods.slice(0, MAX_MISSED).flatMap((pod) => {
    const task = taskViewOf(pod);
    const { role, tier, resources, revocable, protectedBy, jobUid = '' } = task;
    const request = { role, tier, resources, revocable, protectedBy, jobUid };
    const [agent] = [...room]
      .filter(([, left]) => fits(task.resources, left))
      .flatMap(([each]) => (nodeFaultFor(seenPodOf(pod).placement, each.node) ? [] : each))
      .sort((left, right) => cpusOf(right) - cpusOf(left));
    if (agent === undefined || quotaVeto(quota, request)) return [];
    quota = withTask(quota, { ...task, agent: agent.id }, 1);
    room.set(agent, subtract(room.get(agent) ?? {}, task.resources));
    return { ...task, agent: agent.id };
  });
}
