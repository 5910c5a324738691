// A job that cannot run preempts nothing and holds nothing.

import { isHopeless } from '../../model/fit/room.ts';
import { openRecords, type SharedJob } from '../../model/observed/scene.ts';
import {
  type Moment,
  NOTICE_MS,
  type SharingOracle,
  SLACK_SECONDS,
} from '../../swarm/judges/oracle.ts';

/** A gang that has run starts with its former template while the new one is too large. */
const cannotStart = ({ scene, past }: Moment, job: SharedJob): boolean =>
  isHopeless(scene, job) &&
  past.launches.every(
    ({ job: { name, gang, amounts } }) =>
      !gang || name !== job.name || isHopeless(scene, { ...job, amounts }),
  );

/** The reference gives hopeless jobs no entitlement, so `due` reports any delay that they cause. */
export const hopeless: SharingOracle = {
  *onDecision(decision) {
    const { scene, job, past } = decision;
    if (scene.nowMs - past.reconfiguredMs >= NOTICE_MS && cannotStart(decision, job))
      yield 'a hopeless job preempts';
  },

  *onState(moment) {
    const { scene, past } = moment;
    for (const job of scene.jobs) {
      if (
        job.instances === 0 ||
        job.places.length + openRecords(job).length === 0 ||
        !cannotStart(moment, job)
      )
        continue;
      const wasHopeless =
        Date.parse(job.status.gathering?.since ?? '') > past.reconfiguredMs + NOTICE_MS;
      yield { kind: 'a hopeless job holds room', job, seconds: wasHopeless ? 0 : SLACK_SECONDS };
    }
  },
};
