import { readAmounts } from '../safety/facts/amounts.ts';
import { type Job, type LivePod, waitingCount } from '../untidy/cluster.ts';
import { gradeOf, SPARE } from '../untidy/essential.ts';
import { entitlements } from './entitlements.ts';
import { activeTasks, ownerOf, quorum, type Scene, type SharedJob } from './scene.ts';
import { standingsOf } from './standings.ts';

// What Mezzo may evict for a framework that states neither a REQUEST nor a size.
// Source: docs/reference/framework-demand.md, "If Mezzo has to guess the size".

/** Returns the scene with another demand for each framework without REQUEST, and its entitlements. */
function assuming(scene: Scene, demandOf: (job: SharedJob) => Partial<Job>) {
  const jobs = scene.jobs.map((job) =>
    job.framework?.sendsNoRequest ? { ...job, ...demandOf(job) } : job,
  );
  return { scene, entitled: entitlements({ ...scene, jobs }) };
}

/** Whether the victims leave a gang with too few members. */
export const breaksGang = (scene: Scene, victims: readonly LivePod[]): boolean =>
  victims.some((pod) => {
    const job = ownerOf(scene, pod);
    if (job?.gang === undefined) return false;
    return activeTasks(scene, job).filter((each) => !victims.includes(each)).length < quorum(job);
  });

/** Whether a guess must take these victims. Mezzo assumes at least one more task of each framework. */
export function isOwedToGuess(scene: Scene, job: SharedJob, victims: readonly LivePod[]): boolean {
  const areSpare = victims.every((pod, at) => gradeOf(scene, pod, victims.slice(0, at)) === SPARE);
  if (!areSpare || breaksGang(scene, victims)) return false;
  const view = assuming(scene, (other) => ({
    instances: other.instances - Math.max(0, waitingCount(scene, other) - 1),
  }));
  return [...standingsOf(view, victims, job, 'must').values()].every((each) => each === 'borrowed');
}

/**
 * Whether a victim is within its role's share, whatever Mezzo assumes. The shares of others are
 * smallest if the frameworks want the whole cluster, with or without its GPUs.
 */
export function takesCoveredTask(
  scene: Scene,
  job: SharedJob,
  victims: readonly LivePod[],
): boolean {
  const standings = [0, 1].map((gpus) => {
    const smallest = readAmounts({ cpus: 0.1, gpus });
    const view = assuming(scene, ({ amounts }) => ({
      instances: 1000,
      amounts: { ...amounts, ...smallest },
    }));
    return standingsOf(view, victims, job, 'may');
  });
  return victims.some(
    (pod) =>
      pod.task?.tier === 'preemptible' && standings.every((each) => each.get(pod) !== 'borrowed'),
  );
}
