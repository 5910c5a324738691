import { hasRoom } from '../../model/fit/room.ts';
import { activeTasks, heldPlaces, quorum } from '../../model/observed/scene.ts';
import { type SharingOracle, SLACK_SECONDS } from '../../swarm/judges/oracle.ts';

/** Judges the holds of gangs. `safety/gangs.ts` judges their Pods. */
export const gangs: SharingOracle = {
  *onLaunch({ scene, job, pod }) {
    if (activeTasks(scene, job).length > 0 || quorum(job) === 1) return;
    // No status lists the room that an update holds for the successors of Pods, so the nodes must show it.
    const isReplacing = job.update?.held.cpus;
    const hasPlaces =
      heldPlaces(job).length >= quorum(job) ||
      (isReplacing && hasRoom({ ...scene, quotas: [] }, { ...job, amounts: pod.amounts }));
    if (!hasPlaces) yield 'a gang starts without places for minCount';
  },

  *onDecision({ scene, records }) {
    const victims = records.flatMap(({ tasks }) => tasks);
    for (const job of scene.jobs) {
      const members = activeTasks(scene, job);
      const left = members.filter((pod) => !victims.includes(pod));
      // The scene includes tasks that are only promised room. They have no uid, and cannot be named.
      const isAnyUnnamed = left.some(({ uid }) => uid !== undefined);
      if (members.length >= quorum(job) && isAnyUnnamed && left.length < quorum(job))
        yield 'a preemption names only a part of a gang';
    }
  },

  *onState({ scene }) {
    // Every job may run on every agent, so all gangs compete.
    const [, second] = scene.jobs.filter((job) => job.places.length > 1 && job.gang !== undefined);
    if (second !== undefined)
      yield { kind: 'two gangs gather at the same time', job: second, seconds: SLACK_SECONDS };
  },
};
