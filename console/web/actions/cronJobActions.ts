import type { CronJobObject } from '../../../common/schema/mezzoKinds.ts';
import { countText } from '../../words/numbers.ts';
import { type ActionSet, remove } from './jobActions.ts';
import type { Action, StoredTarget } from './plan.ts';
import { runAction } from './runAction.ts';
import { withManagerWarning } from './withManagerWarning.ts';
import { MESSAGE, patched, rightTo, targetOf } from './writes.ts';

function suspend(job: CronJobObject, target: StoredTarget): Action {
  const isSuspended = job.spec.suspend === true;
  const textOf = (suspended: boolean): string => (suspended ? 'suspended' : 'starts runs');
  return {
    name: 'suspend',
    title: isSuspended ? 'Resume' : 'Suspend',
    right: rightTo('patch', target),
    takesMessage: true,
    decide: ({ [MESSAGE]: message }) => ({
      changes: [
        {
          what: job.spec.schedule === undefined ? 'job' : 'schedule',
          before: textOf(isSuspended),
          after: textOf(!isSuspended),
        },
      ],
      warnings: isSuspended ? [] : ['running runs continue'],
      ...patched(target, { spec: { suspend: !isSuspended } }, message),
      done: `${target.name} ${isSuspended ? 'is resumed' : 'starts no more runs'}`,
    }),
  };
}

export function cronJobActions(job: CronJobObject): ActionSet {
  const target = targetOf('CronJob', job);
  const active = job.status?.activeCount ?? 0;
  const warned = (action: Action): Action => withManagerWarning(job, action);
  return {
    shown: [suspend(job, target), runAction(job)].map(warned),
    more: [
      remove(target, `${countText(active, 'run stops', 'runs stop')}, and its history is deleted`),
    ].map(warned),
  };
}
