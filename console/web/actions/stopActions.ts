import { isStopRequested, stopEffect, stopPatch } from '../../../common/model/dependencies/stop.ts';
import type { AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { countText } from '../../words/numbers.ts';
import type { Action } from './plan.ts';
import { MESSAGE, patched, rightTo, targetOf } from './writes.ts';

export const stopsText = (running = 0): string =>
  countText(running, 'running instance stops', 'running instances stop');

/** Returns the action that ends a job early, like `mezzo job stop`; none if nothing is left to stop. */
export function stopActions(job: AdhocJobObject): readonly Action[] {
  const patch = stopPatch(job);
  if (!patch.ok) return [];
  const target = targetOf('AdhocJob', job);
  const { running = 0 } = job.status?.counts ?? {};
  const decide: Action['decide'] = ({ [MESSAGE]: message }) =>
    isStopRequested(job)
      ? 'a stop has been requested, and the operator has not carried it out yet'
      : {
          summary: `If you stop it, ${stopEffect(job)}. The jobs after it are skipped, except exit handlers.`,
          changes: [],
          warnings: running > 0 ? [stopsText(running)] : [],
          ...patched(target, patch.value, message),
          done: stopEffect(job),
          noUndo: 'stopped work is lost, but you can run the job again, or mark it as succeeded',
        };
  return [
    {
      name: 'stop',
      title: 'Stop',
      right: rightTo('patch', target),
      takesMessage: true,
      isRisky: true,
      decide,
    },
  ];
}
