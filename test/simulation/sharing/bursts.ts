import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { type Job, type LivePod } from '../untidy/cluster.ts';
import { gradeOfNext, SPARE } from '../untidy/essential.ts';
import { activeTasks, quorum, type Scene } from './scene.ts';

// The references count with the bursts that statuses claim. `swarm/judges/judgeBursts.ts` judges the claims.

export type Burst = NonNullable<NonNullable<ServiceJobObject['status']>['burst']>;

export const burstOf = (job: { readonly status?: unknown } | undefined): Burst | undefined =>
  (job?.status as { readonly burst?: Burst } | undefined)?.burst;

/** Whether the job gathers behind a burst that still runs, so that it keeps nobody out. */
export const isFollowing = (scene: Scene, job: Job): boolean =>
  burstOf(job)?.follows !== undefined &&
  scene.jobs.some(
    (other) =>
      other.role === job.role &&
      burstOf(other)?.phase === 'Running' &&
      activeTasks(scene, other).length > 0,
  );

/** Whether the job's next task is an essential one of a service, against which no burst protects. */
export const passesBursts = (scene: Scene, job: Job): boolean =>
  !job.isAdhoc && gradeOfNext(scene, job) > SPARE;

/** Whether the victims include the minimum of a burst, which the taker's fair share must leave. */
export const breaksBurst = (scene: Scene, victims: readonly LivePod[], taker: Job): boolean =>
  scene.jobs.filter(burstOf).some((job) => {
    const tasks = activeTasks(scene, job);
    const left = tasks.filter((pod) => !victims.includes(pod));
    return left.length < Math.min(tasks.length, quorum(job)) && !passesBursts(scene, taker);
  });
