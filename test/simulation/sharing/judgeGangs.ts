import { type SharingOracle, SLACK_SECONDS } from './oracle.ts';
import { activeTasks, heldPlaces, quorum } from './scene.ts';

/** Judges the holds of gangs. `safety/gangs.ts` judges their Pods. */
export const gangs: SharingOracle = {
  *onLaunch({ scene, job }) {
    const isFirst = activeTasks(scene, job).length === 0;
    if (isFirst && quorum(job) > 1 && heldPlaces(job).length < quorum(job))
      yield 'a gang starts without places for minCount';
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
