import { keyOf } from '../../../common/model/keys.ts';
import type { CancelTimer, Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Cache } from '../runtime/cache.ts';
import { hintEndMsOf } from '../tasks/scaleDownHints.ts';
import { isLive } from './rules/members.ts';

/** The wall clock may step, so a long wait is checked against it again. */
const LONGEST_DELAY_MS = 60_000;

/**
 * The annotation `karpenter.sh/do-not-disrupt` can protect a guest for a duration. No event marks
 * its end, but many caches of a Pod's protection are updated only when the Pod changes. So a timer
 * sets `Guest.hintEndedMs` in the cached Pod when the duration has run out.
 */
export function followHintEnds(pods: Pick<Cache<Pod>, 'subscribe' | 'revise'>, clock: Clock): void {
  const timers = new Map<string | undefined, CancelTimer>();
  const wait = (pod: Pod, endMs: number): void => {
    const { uid } = pod.metadata;
    const delayMs = Math.min(LONGEST_DELAY_MS, Math.max(0, endMs - clock.nowMs()));
    const fire = (): void => {
      if (clock.nowMs() < endMs) return wait(pod, endMs);
      timers.delete(uid);
      pods.revise(keyOf(pod), (cached) =>
        cached.guest && cached.metadata.uid === uid
          ? { ...cached, guest: { ...cached.guest, hintEndedMs: endMs } }
          : cached,
      );
    };
    timers.set(uid, clock.setTimer(delayMs, fire));
  };
  pods.subscribe(({ kind, object: pod }) => {
    timers.get(pod.metadata.uid)?.();
    timers.delete(pod.metadata.uid);
    const endMs = kind !== 'deleted' && pod.guest ? hintEndMsOf(pod) : undefined;
    if (endMs !== undefined && endMs !== pod.guest?.hintEndedMs && isLive(pod)) wait(pod, endMs);
  });
}
