import { lazy } from '../../../../../common/model/memo.ts';
import { needsReclaim } from '../../../sharing/rank.ts';
import { ACCUMULATE_AFTER_MS } from '../../queue/nextInLine.ts';
import type { Contender } from '../decideSearchOrder.ts';
import type { Pass } from '../pass.ts';
import type { PlanTools } from '../planTools.ts';
import { endsIn, type Outlook } from './runTimes.ts';

/** Only this many waiting groups of each role are asked whether they would reclaim the task. */
const RECLAIMERS_PER_ROLE = 4;

/**
 * Returns what a pass must know before it holds room for a large task while other tasks end: when
 * the running tasks will end, and which waiting groups might reclaim the large task once it runs.
 *
 * Only groups that have waited for a while count, or each short wait would end such a hold. A new
 * leader cannot see how long a framework has waited, and takes it to have waited long enough.
 */
export function gatherOutlook({ clock, workloads, shares }: PlanTools, pass: Pass): Outlook {
  const nowMs = clock.nowMs();
  const hasWaitedLong = ({ group, sinceMs }: Contender['tasks'][0]) =>
    nowMs - sinceMs >= ACCUMULATE_AFTER_MS ||
    workloads.get(group.jobKey)?.framework?.mayHaveWaitedBefore(sinceMs);
  // `runnable` counts the waiting tasks that could run if their workload were alone in the cluster.
  // Its running tasks keep their places only if they `stay`.
  const noTaskStays = () => false;
  const mayReclaim = ({ tasks, stopsNothing: mayNotPreempt }: Contender) =>
    !mayNotPreempt &&
    needsReclaim(tasks[0].group) &&
    hasWaitedLong(tasks[0]) &&
    shares.runnable(tasks[0].group, tasks.length, noTaskStays) > 0;
  const groups = lazy(() => {
    const waiting = pass.contenders().filter(mayReclaim);
    const byRole = Map.groupBy(waiting, ({ tasks }) => tasks[0].group.role).values();
    const asked = [...byRole].flatMap((ofRole) => ofRole.slice(0, RECLAIMERS_PER_ROLE));
    return asked.map(({ tasks }) => tasks[0].group);
  });
  const canRun: Outlook['reclaimers']['canRun'] = (group, stay) =>
    shares.runnable(group, group.gang?.minCount ?? 1, stay) > 0;
  return { nowMs, endOf: endsIn(workloads, nowMs), reclaimers: { groups, canRun } };
}
