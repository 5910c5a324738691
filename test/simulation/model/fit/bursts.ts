import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { habitsOf, isSilent } from '../../frameworkJobs.ts';
import { isWithin } from '../facts/amounts.ts';
import { type Job, type LivePod, poolOf } from '../observed/cluster.ts';
import { activeTasks, leafOf, quorum, type Scene, type SharedJob } from '../observed/scene.ts';
import { gradeOfNext, SPARE } from './essential.ts';

// The references count with the bursts that statuses claim. `safety/starts/judgeBursts.ts` judges the claims.

export type Burst = NonNullable<NonNullable<ServiceJobObject['status']>['burst']>;

export const burstOf = (job: { readonly status?: unknown } | undefined): Burst | undefined =>
  (job?.status as { readonly burst?: Burst } | undefined)?.burst;

/** Whether the job accumulates behind a burst that still runs, so that it keeps nobody out. */
export const isFollowing = (scene: Scene, job: Job): boolean =>
  burstOf(job)?.follows !== undefined &&
  scene.jobs.some(
    (other) =>
      other.role === job.role &&
      burstOf(other)?.phase === 'Running' &&
      activeTasks(scene, other).length > 0,
  );

/** Returns the branches that a burst names. A parent of its role stands only for its own tasks. */
export const branchesAgainst = ({ role, against }: Burst): readonly string[] | undefined =>
  against?.map((path) => (isWithin(role, path) ? leafOf(path) : path));

/** Whether the burst is claimed to hold against a role. One that names no roles holds against all. */
export const holdsAgainst = (burst: Burst, role: string): boolean =>
  role === burst.role ||
  (branchesAgainst(burst)?.some((path) => isWithin(leafOf(role), path)) ?? true);

/**
 * Whether the job's fair share may take the room of a burst, by default of any: its next task is an
 * essential one of a service, or its role was not ahead and it has said what it wants.
 */
export const passesBursts = (scene: Scene, job: Job, owner?: Job): boolean =>
  (!job.isAdhoc && gradeOfNext(scene, job) > SPARE) ||
  (!isSilent(habitsOf(job)) &&
    (owner ? [owner] : scene.jobs).some((other) => {
      const burst = burstOf(other);
      return burst !== undefined && !holdsAgainst(burst, job.role);
    }));

/** A burst of one task is for the share of one pool, so a task in another pool cannot stand for it. */
function isInBurst({ agents }: Scene, job: Job, { node }: LivePod): boolean {
  const { pool, tasks = 1 } = burstOf(job) ?? {};
  return !pool || tasks > 1 || poolOf(agents.find(({ name }) => name === node)).name === pool;
}

/** Whether the victims include the minimum of the job's burst. */
export function endsBurst(scene: Scene, job: SharedJob, victims: readonly LivePod[]): boolean {
  const tasks = activeTasks(scene, job).filter((pod) => isInBurst(scene, job, pod));
  const left = tasks.filter((pod) => !victims.includes(pod));
  return left.length < Math.min(tasks.length, quorum(job));
}

/** Whether the victims include the minimum of a burst, which the taker's fair share must leave. */
export const breaksBurst = (scene: Scene, victims: readonly LivePod[], taker: Job): boolean =>
  scene.jobs
    .filter(burstOf)
    .some((job) => endsBurst(scene, job, victims) && !passesBursts(scene, taker, job));
