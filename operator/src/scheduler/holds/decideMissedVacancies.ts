import type { AgentId } from '../../../../common/model/ids.ts';
import { amountOf, fits, type Resources, subtract } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import { type QuotaUse, quotaVeto, withTask } from '../../placement/quotaChecks.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';

/** A Deployment or StatefulSet that has Pods waiting behind the gate. */
export interface WaitingService {
  readonly waiting: readonly Pod[];
  /** When Mezzo last released one of the service's Pods into a vacancy. */
  readonly lastSuccessionMs: number;
  /** When one of the service's Pods was last preempted. */
  readonly lastPreemptedMs: number;
  readonly hasPlacedPods: boolean;
  /** How many vacancies of the service this leader already knows. */
  readonly vacancies: number;
}

export interface FreeAgent {
  readonly id: AgentId;
  readonly node: SeenNode;
  readonly free: Resources;
}

/**
 * The time without an operator is taken to begin this much earlier, because the former leader may
 * not have stored its last vacancies, and because clocks differ.
 */
const MARGIN_MS = 10_000;
/**
 * A rollout counts as active if it released a successor at most this long before the operator
 * stopped. It may have deleted another old Pod since then.
 */
const ROLLOUT_STEP_MS = 60_000;
const MAX_MISSED = 200;

/** Returns the waiting Pods that probably replace a Pod which ended while no operator ran. */
function successorsIn(service: WaitingService, awayFromMs: number): readonly Pod[] {
  const { waiting, lastSuccessionMs, lastPreemptedMs, hasPlacedPods, vacancies } = service;
  const sinceMs = awayFromMs - MARGIN_MS;
  // A preempted service gets no vacancy, because its room is meant for the preemptor. A service
  // with several waiting Pods and no placed Pod is probably new, so it has left no room.
  if (lastPreemptedMs >= sinceMs || (!hasPlacedPods && waiting.length > 1)) return [];
  const isRollingOut = lastSuccessionMs >= sinceMs - ROLLOUT_STEP_MS;
  return waiting
    .filter(({ metadata }) => isRollingOut || (timeOf(metadata.creationTimestamp) ?? 0) >= sinceMs)
    .slice(vacancies);
}

/**
 * Guesses which waiting Pods replace a Pod that ended while no operator ran; the only trace of the
 * old Pod is free room. Returns each guessed successor with an agent that has room for it, so that
 * the room is held before other waiting tasks take it. A wrong guess only lets a new Pod of a
 * service go first. A hold uses quota, so a Pod is skipped if its role's quota does not allow it.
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
