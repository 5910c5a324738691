import { describeVictimCount, withGround } from '../../../../common/explain/stops.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { Forecast } from '../../placement/preemption/forecast.ts';
import { namesOf } from '../../sharing/rank.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { shownFrameworkOf } from '../../tasks/shownFramework.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { graceMsOf } from '../goneByMs.ts';
import { attemptOf, podNameOf } from '../records/decidePause.ts';
import { subjectOf } from '../records/decideStep.ts';
import type { Preemption, Workload } from '../workload.ts';
import { warningMsOf } from './frameworks/evictionWarnings.ts';
import type { PlannedTask } from './plan.ts';
import type { PlanTools } from './planTools.ts';

/** Returns the entry of `status.preemptions` that stores the plan for one waiting task. */
export function newRecord(
  workload: Workload,
  { task, plan }: PlannedTask,
  forecast: Forecast,
  { world, nowMs }: Pick<PlanTools, 'world'> & { readonly nowMs: number },
): Preemption {
  const { agent, victims } = plan;
  const rule = plan.rule ?? (victims.length > 0 ? 'TierAboveVictims' : 'NoVictims');
  // The id `<podName>.<attempt>` may have at most 253 characters.
  const podName = task.podName.slice(0, 245);
  // The next attempt number follows the highest one in the stored ids. Counting the records would
  // be wrong, because older records may have been dropped.
  const attempts = workload.records.preemptions
    .filter((former) => podNameOf(former) === podName || isForPredecessor(former, task))
    .map(attemptOf);
  // `graceDeadline` is when the last of these tasks will have ended. Quota may come from any agent.
  const awaited = plan.awaitsQuota
    ? forecast.leaving()
    : [...victims, ...forecast.leavingFrom(agent.id)];
  const evictedAtMs = nowMs + Math.max(0, ...victims.map((victim) => warningMsOf(rule, victim)));
  const where = victims.every((victim) => victim.agent === agent.id) ? 'on' : 'to free capacity on';
  const rules = namesOf(plan.rules);
  return {
    id: `${podName}.${Math.max(0, ...attempts) + 1}`,
    phase: 'Intended',
    preemptor: task.group.jobKey,
    instance: task.instance,
    rule,
    rules: [...rules],
    agent: agent.id,
    victims: victims
      .toSorted((left, right) => (left.key < right.key ? -1 : 1))
      .map((victim) => ({
        pod: victim.key,
        uid: victim.pod.metadata.uid ?? '',
        job: victim.jobKey ?? shownFrameworkOf(world, victim),
        role: victim.role,
      })),
    resources: formatResources(task.group.resources),
    ...(plan.quotaRole && { quotaRole: plan.quotaRole }),
    graceDeadline: isoTime(
      awaited.reduce((latest, other) => Math.max(latest, endOf(other, evictedAtMs)), nowMs),
    ),
    startedAt: isoTime(nowMs),
    message: withGround(
      `${describeVictimCount(victims.length)} ${where} ${agent.id} for ${subjectOf(workload.key, task.instance)}`,
      rules,
    ),
  };
}

/** Returns the time by which a task will have ended if it is evicted now. */
export const endOf = ({ pod }: TaskView, nowMs: number): number =>
  timeOf(pod.metadata.deletionTimestamp) ?? nowMs + graceMsOf(pod);

/**
 * True if `task` is a gated Pod, and the record is an abandoned preemption for the same instance.
 * Such a record counts as an earlier attempt for `task`. The Pod names may differ, because the
 * owner may have replaced the Pod since.
 */
const isForPredecessor = ({ phase, instance }: Preemption, task: PendingTask): boolean =>
  task.gatedUid !== undefined && phase === 'Abandoned' && instance === task.instance;

/** Returns the record without these victims. Its message gets the new count, and keeps the rest. */
export function withoutVictims(record: Preemption, spared: readonly TaskView[]): Preemption {
  const victims = record.victims.filter(({ pod }) => spared.every(({ key }) => key !== pod));
  const formerCount = describeVictimCount(record.victims.length);
  const message = record.message?.replace(formerCount, describeVictimCount(victims.length));
  return { ...record, victims, ...(message && { message }) };
}
