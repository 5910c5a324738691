import {
  REPAIR_EFFECTS,
  type Repair,
  repairPatch,
  requestedRepair,
} from '../../../common/model/dependencies/repair.ts';
import { cronOfRun } from '../../../common/model/dependencies/round.ts';
import type { AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { programOfJob } from '../parts/programOf.ts';
import type { Action } from './plan.ts';
import { MESSAGE, patched, rightTo, targetOf } from './writes.ts';

const REPAIRS = [
  {
    repair: 'retry',
    title: 'Run again',
    effect: 'will run again',
  },
  {
    repair: 'succeed',
    title: 'Mark as succeeded',
    effect: 'will count as succeeded without running',
  },
] as const satisfies readonly { readonly repair: Repair; readonly [text: string]: string }[];

function retryWarnings(job: AdhocJobObject): readonly string[] {
  const cron = cronOfRun(job);
  const newer = cron === undefined ? 'start a copy' : `edit ${cron} and use “Run now”`;
  return [
    `it runs the template that it was created with (${programOfJob(job.spec).images.join(', ')}); for another template, ${newer}`,
    'its old Pods and their logs are deleted',
  ];
}

/** Returns the actions that can repair a failed or skipped job, like `mezzo job retry`. */
export function repairActions(job: AdhocJobObject): readonly Action[] {
  const target = targetOf('AdhocJob', job);
  return REPAIRS.flatMap(({ repair, title, effect }): Action | [] => {
    const patch = repairPatch(job, repair);
    if (!patch.ok) return [];
    return {
      name: repair,
      title,
      right: rightTo('patch', target),
      takesMessage: true,
      decide: ({ [MESSAGE]: message }) =>
        requestedRepair(job) === undefined
          ? {
              summary: `${target.name} ${REPAIR_EFFECTS[repair]}.`,
              changes: [],
              warnings: repair === 'retry' ? retryWarnings(job) : [],
              ...patched(target, patch.value, message),
              done: `${target.name} ${effect}`,
              noUndo: 'jobs may start immediately',
            }
          : 'a repair has been requested, and the operator has not carried it out yet',
    };
  });
}
