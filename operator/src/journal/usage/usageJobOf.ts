import { cronOfRun } from '../../../../common/model/dependencies/round.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { World } from '../../runtime/world.ts';
import { shownFrameworkOf } from '../../tasks/shownFramework.ts';
import { shownJobOf } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { DAY_MS } from './usageDays.ts';

export type JobNames = Pick<World, 'adhocJobs' | 'frameworks'>;

/** Returns the job under which the views show a task, or the CronJob of which that job is a run. */
export function usageJobOf(world: JobNames, task: TaskView): string {
  const key = shownJobOf(task) ?? shownFrameworkOf(world, task);
  const { kind, namespace, name } = parseJobKey(key);
  const run = kind === 'AdhocJob' ? world.adhocJobs.get({ namespace, name }) : undefined;
  const own = run && cronOfRun(run);
  if (own) return `CronJob/${namespace}/${own}`;
  const other = kind === 'Job' ? cronInJobName(name, task.createdAtMs) : undefined;
  return other === undefined ? key : `CronJob.batch/${namespace}/${other}`;
}

/**
 * Mezzo does not watch Jobs, but a CronJob of Kubernetes ends their names with the scheduled time in
 * minutes. Read that way, a date such as 20260131 lies decades before the Pod.
 * Source: Kubernetes `pkg/controller/cronjob`, `getJobName`.
 */
function cronInJobName(job: string, podMs: number): string | undefined {
  const [, cron, minutes] = /^(.+)-(\d{8})$/.exec(job) ?? [];
  const ageMs = podMs - Number(minutes) * 60_000;
  return ageMs > -DAY_MS && ageMs < 30 * DAY_MS ? cron : undefined;
}
