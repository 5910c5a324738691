import { roundText } from '../../../../../common/model/dependencies/round.ts';
import type { Reason } from '../../../../../common/model/reason.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../../runtime/rules/conditions.ts';
import { describeCycle } from './cycle.ts';
import { type FollowerDecision, isAwaited } from './follower.ts';
import { firstFew } from './gate.ts';
import type { Neighbours } from './neighbours.ts';

/** Describes what starts the next run of a CronJob, or why nothing does. */
export type Trigger = Omit<ConditionValue, 'type'>;

/** The search for a common time gives up after this many steps, which is over a year of days. */
const MAX_STEPS = 400;

const fault = (reason: Reason, message: string): Trigger => ({ status: 'False', reason, message });

/** Returns the Ready condition of a follower. */
export function followerCondition(
  cron: CronJobObject,
  decision: FollowerDecision,
  jobs: Neighbours,
): Trigger {
  const cycle = describeCycle(cron, jobs.find);
  if (cycle !== undefined) return fault('DependencyCycle', cycle);
  const names = (cron.spec.after ?? []).map(({ job }) => job);
  const missing = names.find((name) => jobs.cron(name) === undefined);
  if (missing !== undefined) {
    const other = jobs.find('ServiceJob', missing) ?? jobs.run(missing);
    const remedy =
      other === undefined
        ? 'create it, or correct spec.after'
        : `to wait for the ${other.kind} of that name, use spec.jobTemplate.spec.after`;
    return fault('ParentNotFound', `waits for CronJob ${missing}, which does not exist; ${remedy}`);
  }
  const roots = rootsOf(cron, jobs);
  const differ =
    new Set(roots.map(({ spec }) => spec.schedule && `${spec.timeZone} ${spec.schedule}`)).size > 1;
  const commonMs = differ ? nextCommonTime(roots, jobs) : undefined;
  if (differ && commonMs === undefined) {
    const schedules = roots.map(
      ({ metadata, spec }) => `${metadata.name} (${spec.schedule?.slice(0, 64) ?? 'on demand'})`,
    );
    return fault(
      'NoCommonTime',
      `runs are matched by scheduled time, and no common time was found for ${firstFew(schedules)}; give them one schedule, or let one follow the other`,
    );
  }
  const common =
    commonMs === undefined
      ? ''
      : `, at the times that their schedules share, next for ${isoTime(commonMs)}`;
  return {
    status: 'True',
    reason: 'Following',
    message: `runs after ${firstFew(names)}${common}${progressNote(decision)}`,
  };
}

function progressNote({ queued: [queued], waiting: [waiting] }: FollowerDecision): string {
  if (queued !== undefined)
    return `; for ${roundText(queued.round)} it waits until its earlier run has ended`;
  if (waiting === undefined) return '';
  const awaited = waiting.parents.filter(isAwaited).map(({ entry }) => entry.job);
  return `; for ${roundText(waiting.round)} it waits for ${firstFew(awaited)}`;
}

/** Returns the ancestors that follow no CronJob. */
function rootsOf(cron: CronJobObject, jobs: Neighbours): readonly CronJobObject[] {
  const ancestors = new Set([cron]);
  for (const { spec } of ancestors)
    for (const parent of (spec.after ?? []).flatMap(({ job }) => jobs.cron(job) ?? []))
      ancestors.add(parent);
  return [...ancestors].filter(({ spec }) => (spec.after ?? []).length === 0);
}

function nextCommonTime(roots: readonly CronJobObject[], jobs: Neighbours): number | undefined {
  let afterMs = jobs.nowMs;
  for (let step = 0; step < MAX_STEPS; step += 1) {
    const times = roots.map((root) => jobs.nextTime(root, afterMs) ?? Infinity);
    const lastMs = Math.max(...times);
    if (lastMs === Infinity) return undefined;
    if (Math.min(...times) === lastMs) return lastMs;
    afterMs = lastMs - 1;
  }
  return undefined;
}
