import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type {
  AdhocJobObject,
  CronJobObject,
  ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { cronJobActions } from '../../actions/cronJobActions.ts';
import { adhocJobActions, serviceJobActions } from '../../actions/jobActions.ts';
import type { Action, Plan } from '../../actions/plan.ts';
import { MESSAGE } from '../../actions/writes.ts';

/** The titles of the actions that need no value for each job. */
export const BULK_ACTIONS = [
  'Restart',
  'Pause update',
  'Resume update',
  'Suspend',
  'Resume',
  'Delete',
];

function actionsOf(job: KubeObject, nowMs: number): readonly Action[] {
  const { shown, more } =
    job.kind === 'ServiceJob'
      ? serviceJobActions(job as ServiceJobObject, nowMs)
      : job.kind === 'CronJob'
        ? cronJobActions(job as CronJobObject)
        : adhocJobActions(job as AdhocJobObject);
  return [...shown, ...more];
}

/** Returns the plan of the button on the job's own page, or why the job is skipped. */
export function bulkPlan(
  job: KubeObject,
  asked: { readonly title: string; readonly message: string; readonly nowMs: number },
): Plan | string {
  const { title, message, nowMs } = asked;
  const action = actionsOf(job, nowMs).find((candidate) => candidate.title === title);
  return action?.decide({ [MESSAGE]: message }) ?? `“${title}” does not apply to this ${job.kind}`;
}

export const planText = ({ summary, changes, warnings }: Plan): string =>
  [summary ?? changes.map(({ before, after }) => `${before} → ${after}`), warnings]
    .flat()
    .join('; ');
