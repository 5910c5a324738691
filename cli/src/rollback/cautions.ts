import { LABEL } from '../../../common/model/labels.ts';
import { type EarlierRelease, SHARED_VERSION, SHARING_RELEASES } from '../earlierReleases.ts';
import { isBefore } from './decideStops.ts';
import type { GatheredFacts } from './gatherFacts.ts';

/** Returns what the user must check or do, although it is no harm to an object. */
export function cautionsFor(
  { version, commit, sign }: EarlierRelease,
  { pods }: Pick<GatheredFacts, 'pods'>,
): readonly string[] {
  const kept = pods.filter(({ metadata }) => metadata.labels?.[LABEL.kept] !== undefined).length;
  return [
    `This answer is for the work that runs and waits now, and for the present operator.sharing; helm rollback also restores the earlier values. helm history shows the number N of the last revision of ${version}. Later work is scheduled by the rules of ${version}, so check again just before you roll back.`,
    version === '0.5.0' &&
      `If that revision was itself an upgrade from 0.4.0 or earlier, helm rollback stops all operators together. Look for "maxUnavailable: 100%" in the operator's Deployment in helm get manifest --revision N. If it is there, run helm upgrade with the chart and image of 0.5.0 instead.`,
    version === '0.5.0' &&
      'If that revision has one operator, go to two replicas afterwards. On a full cluster, a single operator of 0.5.0 stops itself for any later rollout before the new image has run.',
    !isBefore(version, '0.3.0') &&
      `The watchdog of ${version} needs 5m of CPU and 64 MiB free on some node, or a task may be evicted. If no node has that, run helm upgrade with the chart and image of ${version} instead, and set both requests in guests.watchdog.resources to 0.`,
    isBefore(version, '0.5.0') &&
      `Once ${version} leads, it makes no room for Mezzo's own Pods, so on a full cluster the rollback may wait with a pending Pod while one operator works. Then add a node, or follow the event PreemptionBlocked of that Pod; see docs/reference/early-releases.md.`,
    kept > 0 &&
      isBefore(version, '0.5.0') &&
      `${version} deletes the ended Pods that are kept for their logs. Save the logs that you need; kubectl get pods -A -l ${LABEL.kept} lists these Pods.`,
    sign !== undefined &&
      `The releases ${SHARING_RELEASES} all call themselves ${SHARED_VERSION}, also in helm history. This answer is for ${version} (${commit}), whose CRDs have ${sign}; compare that with helm get manifest --revision N.`,
  ].filter((line) => line !== false);
}
