import { onlyReclaims, WARNING_MS } from '../../frameworkJobs.ts';
import { isWithin } from '../../model/facts/amounts.ts';
import { burstOf, passesBursts } from '../../model/fit/bursts.ts';
import { canStart, demandsOf } from '../../model/fit/demands.ts';
import { type LivePod, ownerOf } from '../../model/observed/cluster.ts';
import { type Rest, recordOf } from '../../model/observed/restScene.ts';
import {
  ageSeconds,
  DEFAULT_POLICY,
  dropping,
  policyBetween,
  waitingJobs,
} from '../../model/observed/scene.ts';
import { MAX_WAIT_SECONDS } from '../../swarm/draw/platform.ts';
import { SLACK_SECONDS } from '../../swarm/judges/oracle.ts';
import { mayMoveFor } from './rightsAtRest.ts';
import { reclaimable } from './rightsByShares.ts';
import type { WaitingForShare } from './waiting.ts';

// How long the operator may take to give waiting work the room that it is owed.

/** Free room may be kept from a job for as long as another role's job waits to reclaim from it. */
export function freeRoomSeconds(work: WaitingForShare): number {
  const { scene, job } = work;
  const delays = waitingJobs(scene).flatMap((rival) => {
    if (rival.role === job.role || job.tier !== 'preemptible') return [];
    const { afterSeconds } = policyBetween(scene, rival.role, job.role);
    const isOwed = Object.values(reclaimable(work, rival, job.role)).flat().length > 0;
    const isEarly = scene.nowMs - rival.waitsSinceMs < 1000 * (afterSeconds + SLACK_SECONDS);
    return isOwed && isEarly ? afterSeconds : [];
  });
  return SLACK_SECONDS + Math.max(0, ...delays);
}

/** Reclaim waits for the delay of the policy, and until each victim has had its minimum run time. */
export function reclaimSeconds(
  { scene, job }: WaitingForShare,
  victims: readonly LivePod[],
): number {
  // The warning of a framework begins only when the last victim has run long enough.
  const warningSeconds = victims.some((pod) => ownerOf(scene, pod)?.framework)
    ? WARNING_MS / 1000
    : 0;
  const waits = victims.map((pod) => {
    const { afterSeconds, minRunSeconds } = policyBetween(
      scene,
      job.role,
      pod.task?.role ?? job.role,
    );
    const hasRun = ageSeconds(scene, pod) > minRunSeconds + warningSeconds + SLACK_SECONDS;
    return afterSeconds + (hasRun ? 0 : minRunSeconds);
  });
  return SLACK_SECONDS + Math.max(...waits);
}

/** The time for room in a pool, whatever delays the story has drawn. */
export const POOL_SECONDS = SLACK_SECONDS + MAX_WAIT_SECONDS;
/** Fair shares come back at a rate per minute. Source: docs/concepts/sharing.md. */
export const POOL_SHARE_SECONDS = POOL_SECONDS + 60;

/** Returns the time until which the delays of a policy can hold back a reclaim or a move. */
export function delayedUntilMs(rest: Rest): number {
  const { run, facts, scene } = rest;
  const afterMs = ({ afterSeconds } = DEFAULT_POLICY) => run.stage.changedMs + 1000 * afterSeconds;
  const times = demandsOf(rest).flatMap((demand) => {
    const { role, framework } = demand.job;
    const tier = onlyReclaims(framework) ? 'preemptible' : demand.job.tier;
    const hasQuota = scene.quotas.some((quota) => isWithin(role, quota.role));
    const dueMs = (pod: LivePod): number => {
      const record = recordOf(facts, pod);
      if (!pod.task || pod.task.job.startsWith(demand.name)) return 0;
      const policy = policyBetween(scene, role, pod.task.role);
      const isOn = policy.reclaim === 'FairShare' || (policy.reclaim === 'Guarantee' && hasQuota);
      const mayReclaim =
        isOn && tier === 'preemptible' && record.tier === tier && record.role !== role;
      // A service looks for room beside a burst, as if its task were new.
      const isNew = burstOf(ownerOf(scene, pod)) && passesBursts(scene, demand.job);
      const startMs = isNew ? afterMs(policy) : (record.placed?.atMs ?? 0);
      return Math.max(
        mayReclaim ? Math.max(afterMs(policy), startMs + 1000 * policy.minRunSeconds) : 0,
        // A task that may not move counts too, so that a wrong move has time to happen.
        mayMoveFor(rest, demand) ? afterMs(run.story.policy) : 0,
      );
    };
    return canStart(
      rest,
      demand,
      dropping(scene, (pod) => dueMs(pod) > 0),
    )
      ? scene.pods.map(dueMs)
      : [];
  });
  return Math.max(0, ...times);
}
