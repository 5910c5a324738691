import { parseKey } from '../../../common/model/keys.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type Controller, ownKey, watch } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { isOfFramework, jobOfPod } from './jobOfPod.ts';
import { timeOf } from './podTimes.ts';
import { taskViewOf } from './taskView.ts';
import { spareTask } from './taskWrites.ts';

/** An eviction that has not followed its kill reason after this time was interrupted. */
const EVICTION_MS = 30_000;

interface Options {
  readonly world: Pick<World, 'pods'>;
  readonly kube: Pick<KubeApi, 'patch'>;
  readonly clock: Clock;
}

function awaitsEviction(pod: Pod): boolean {
  const intent = pod.metadata.annotations?.[ANNOTATION.intent];
  const isEviction = isOfFramework(pod)
    ? intent === 'preempt' || intent === 'drain'
    : intent === 'preempt' && pod.guest === undefined && jobOfPod(pod) !== undefined;
  if (!isEviction) return false;
  const { deleting, terminal } = taskViewOf(pod);
  return !deleting && !terminal;
}

/**
 * Clears the kill reason of a task whose eviction never came, for example because the leader failed
 * between the two writes. Drains and statuses would otherwise take the task for one that is stopping.
 * Whoever still needs the room evicts it again. A job's own controller handles a drain of its tasks.
 */
export const interruptedEvictions = ({ world: { pods }, kube, clock }: Options): Controller => ({
  name: 'interruptedEviction',
  watches: [watch(pods, (event) => (awaitsEviction(event.object) ? ownKey(event) : []))],
  async reconcile(key) {
    const pod = pods.get(parseKey(key));
    if (pod === undefined || !awaitsEviction(pod)) return { kind: 'awaitChange' };
    const sinceMs = timeOf(pod.metadata.annotations?.[ANNOTATION.killedAt]) ?? 0;
    const delayMs = sinceMs + EVICTION_MS - clock.nowMs();
    if (delayMs > 0) return { kind: 'requeueAfter', delayMs };
    await spareTask(kube, pod);
    return { kind: 'awaitChange' };
  },
});
