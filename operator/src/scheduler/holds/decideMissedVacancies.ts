// A *vacancy* is the room of an ended guest, held for its successor. If a guest was deleted while
// no operator ran, nobody held that room. A new leader guesses such missed vacancies here.

import type { AgentId } from '../../../../common/model/ids.ts';
import {
  amountOf,
  fits,
  min,
  type Resources,
  subtract,
} from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import { type QuotaUse, quotaVeto, withTask } from '../../placement/quotaChecks.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';

/** A service that has Pods waiting behind the gate. */
export interface WaitingService {
  readonly waiting: readonly Pod[];
  /** When Mezzo last admitted one of the service's Pods into a vacancy. */
  readonly lastSuccessionMs: number;
  /** When one of the service's Pods was last preempted. */
  readonly lastPreemptedMs: number;
  /** One of its Pods that has a node, if there is one. */
  readonly placed?: Pod | undefined;
  /** How many vacancies of the service this leader already knows. */
  readonly vacancies: number;
}

export interface FreeAgent {
  readonly id: AgentId;
  readonly node: SeenNode;
  readonly pool: string;
  readonly free: Resources;
}

/**
 * The operator is assumed to have stopped this much earlier than recorded. The former leader may
 * not have stored its last vacancies, and clocks differ.
 */
const MARGIN_MS = 10_000;
/** A rollout that admitted a successor this soon before the stop may have deleted a Pod since. */
const ROLLOUT_STEP_MS = 60_000;
const MAX_MISSED = 200;

const createdMsOf = ({ metadata }: Pod): number => timeOf(metadata.creationTimestamp) ?? 0;

const wasRollingOut = ({ lastSuccessionMs }: WaitingService, operatorStoppedMs: number): boolean =>
  lastSuccessionMs >= operatorStoppedMs - MARGIN_MS - ROLLOUT_STEP_MS;

/**
 * True if only the margin makes the Pod a successor. It may as well belong to a backlog that began
 * shortly before the stop, so it must not take the room of a Pod that was created afterwards.
 */
function isDoubtful(pod: Pod, service: WaitingService, operatorStoppedMs: number): boolean {
  // A creation time has whole seconds.
  const cameBeforeStop = createdMsOf(pod) + 1000 <= operatorStoppedMs;
  return cameBeforeStop && !wasRollingOut(service, operatorStoppedMs);
}

/** Returns the waiting Pods that probably replace a Pod which ended while no operator ran. */
function successorsIn(service: WaitingService, operatorStoppedMs: number): readonly Pod[] {
  const { waiting, lastPreemptedMs, placed, vacancies } = service;
  const sinceMs = operatorStoppedMs - MARGIN_MS;
  // A recently preempted service gets no vacancy, because the freed room is for the preemptor. A
  // service with several waiting Pods and no placed Pod is probably new, so it had no old Pods.
  if (lastPreemptedMs >= sinceMs || (placed === undefined && waiting.length > 1)) return [];
  const isRollingOut = wasRollingOut(service, operatorStoppedMs);
  const likely = waiting.filter((pod) => isRollingOut || createdMsOf(pod) >= sinceMs);
  // Each known vacancy already serves one of them.
  return likely.slice(vacancies);
}

/**
 * Suppose that a rollout has replaced a Pod of 1 CPU by one of 4 CPUs, which fits nowhere. The 1
 * CPU is still worth holding, because a rollback will need it. So this returns the waiting task
 * with the labels of `old`, a placed Pod of the same service, and at most its size.
 */
function withRevisionOf(old: Pod, task: TaskView): TaskView {
  const { name, uid = '' } = task.pod.metadata;
  const pod = { ...task.pod, metadata: { ...old.metadata, name, uid } };
  return { ...task, pod, resources: min(task.resources, taskViewOf(old).resources) };
}

/**
 * Guesses which waiting Pods are successors, because an ended Pod leaves no trace but free room. A
 * wrong guess does little harm: a service's new Pod starts ahead of other waiting tasks.
 * Returns each successor with an agent that has enough room. The caller can then hold that room
 * before other tasks take it. A hold uses quota, so Pods that would exceed a quota are skipped.
 */
export function decideMissedVacancies(
  services: readonly WaitingService[],
  readFreeRoom: () => { readonly agents: readonly FreeAgent[]; readonly quota: QuotaUse },
  operatorStoppedMs: number,
): readonly TaskView[] {
  const pods = services.flatMap((service) =>
    successorsIn(service, operatorStoppedMs).map((pod) => ({ pod, service })),
  );
  if (pods.length === 0) return [];
  const { likely = [], doubtful = [] } = Object.groupBy(pods, ({ pod, service }) =>
    isDoubtful(pod, service, operatorStoppedMs) ? 'doubtful' : 'likely',
  );
  const { agents, quota: before } = readFreeRoom();
  let quota = before;
  const room = new Map(agents.map((agent) => [agent, agent.free]));
  const cpusOf = (agent: FreeAgent): number => amountOf(room.get(agent) ?? {}, 'cpus');
  const successors: TaskView[] = [];
  for (const { pod, service } of [...likely, ...doubtful].slice(0, MAX_MISSED)) {
    const full = taskViewOf(pod);
    const hasRoom = [...room.values()].some((left) => fits(full.resources, left));
    const task = hasRoom || !service.placed ? full : withRevisionOf(service.placed, full);
    const { role, tier, resources, revocable, protectedBy, jobUid = '' } = task;
    const request = { role, tier, resources, revocable, protectedBy, jobUid };
    const passesPoolAndQuota = ({ id, pool }: FreeAgent): boolean => {
      const known = quota.agents?.get(id);
      const isListed = pod.guest?.pools?.includes(pool) !== false;
      return isListed && !(known && quotaVeto(quota, { ...request, agent: known }));
    };
    // The old Pod probably ran on the suitable agent that has the most free CPU.
    const agent = [...room]
      .filter(([, left]) => fits(task.resources, left))
      .flatMap(([each]) => (nodeFaultFor(seenPodOf(pod).placement, each.node) ? [] : each))
      .sort((left, right) => cpusOf(right) - cpusOf(left))
      .find(passesPoolAndQuota);
    if (agent === undefined || quotaVeto(quota, request)) continue;
    const successor = { ...task, agent: agent.id };
    quota = withTask(quota, successor, 1);
    room.set(agent, subtract(room.get(agent) ?? {}, task.resources));
    successors.push(successor);
  }
  return successors;
}
