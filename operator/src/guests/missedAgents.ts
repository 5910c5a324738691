import { NO_AGENT } from '../../../common/model/guest.ts';
import { agentId } from '../../../common/model/ids.ts';
import type { PlacementConstraint } from '../../../common/model/job.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { Hold } from '../capacity/hold.ts';
import { ignoredAgentOf } from '../tasks/agentOfPod.ts';
import { kubeletAnswerOf } from '../tasks/kubeletAnswer.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';

export const MISS_MS = 600_000;
const MAX_SETS = 1_000;
const MAX_AGENTS = 10_000;

/** A miss of the chosen `agent`. `boundTo` is the agent whose accumulated room the guest took instead. */
type Miss = {
  readonly agent: string;
  readonly isRepeated: boolean;
  readonly boundTo?: string | undefined;
};

/**
 * A guest *misses* its agent if kube-scheduler binds it to another one, where it exceeds a limit
 * and is evicted, or where the kubelet rejects it. Its replacement would get the same agent again,
 * whose room would then serve nobody. One miss may be a race. After a second one the PodSet avoids
 * that agent for `MISS_MS`.
 *
 * kube-scheduler may also bind the guest to an agent on which Mezzo accumulates room for other work.
 * The guest is not evicted, but it delays that work by its whole run time. So one such miss is enough:
 * the PodSet avoids the chosen agent for as long as room is accumulated on the other one.
 */
export class MissedAgents {
  readonly #clock: Clock;
  readonly #bySet: ExpiringCache<ExpiringCache<Miss>>;
  readonly #accumulatesOn: (agent: string) => boolean;

  constructor(clock: Clock, holds: () => readonly Hold[]) {
    this.#clock = clock;
    this.#bySet = new ExpiringCache(clock, MAX_SETS);
    this.#accumulatesOn = (agent) =>
      holds().some((hold) => hold.agent === agent && hold.purpose.covers === 'growing');
  }

  /** Input: the task as Mezzo had placed it. `boundTo` is set if it took accumulated room instead. */
  add({ jobKey = '', agent }: TaskView, boundTo?: string): void {
    const misses = this.#bySet.get(jobKey) ?? new ExpiringCache(this.#clock, MAX_AGENTS);
    const isRepeated = misses.get(agent) !== undefined;
    const key = boundTo ? `${agent}/${boundTo}` : agent;
    misses.set(key, { agent, isRepeated, boundTo }, MISS_MS);
    this.#bySet.set(jobKey, misses, MISS_MS);
  }

  /** Adds a miss if another agent than the chosen one has just rejected the guest, or lost accumulated room to it. */
  addIfMissed(previous: Pod, pod: Pod): void {
    const chosen = pod.guest && pod.metadata.annotations?.[ANNOTATION.agent];
    if (!chosen || chosen === NO_AGENT || chosen === pod.spec.nodeName) return;
    const placed = () => ({ ...taskViewOf(pod), agent: agentId(chosen) });
    if (kubeletAnswerOf(pod) === 'rejected' && kubeletAnswerOf(previous) !== 'rejected')
      this.add(placed());
    const isJustBound = ignoredAgentOf(previous, pod) !== undefined;
    const { nodeName = '' } = pod.spec;
    if (isJustBound && this.#accumulatesOn(nodeName)) this.add(placed(), nodeName);
  }

  /** Returns the rule that keeps a PodSet from the agents that it avoids, if there are any. */
  ruleFor(key: string): PlacementConstraint | undefined {
    const misses = this.#bySet.get(key)?.values() ?? [];
    const values = misses.flatMap(({ agent, isRepeated, boundTo }) => {
      const isAvoided = boundTo === undefined ? isRepeated : this.#accumulatesOn(boundTo);
      return isAvoided ? agent : [];
    });
    if (values.length === 0) return undefined;
    return { attribute: 'hostname', operator: 'NotIn', values, isMissed: true };
  }
}
