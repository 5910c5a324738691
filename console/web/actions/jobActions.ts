import { isPerAgent } from '../../../common/model/desiredInstances.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { countText, numberText } from '../../words/numbers.ts';
import type { Action, StoredTarget } from './plan.ts';
import { repairActions } from './repairActions.ts';
import { stopActions, stopsText } from './stopActions.ts';
import { updateActions } from './updateActions.ts';
import { withManagerWarning } from './withManagerWarning.ts';
import { deleted, MESSAGE, patched, rightTo, scaled, targetOf } from './writes.ts';

/**
 * The user must type a confirmation to stop more instances than this, or to stop at least half of a
 * job's instances.
 */
const MAX_UNCONFIRMED_STOPS = 10;

const MAY_EVICT = 'if capacity is short, the new instances wait, or may evict other Pods';

function scale(job: ServiceJobObject): Action {
  const target = targetOf('ServiceJob', job);
  const before = job.spec.instances ?? 1;
  return {
    name: 'scale',
    title: 'Scale',
    right: rightTo('patch', target, 'scale'),
    takesMessage: true,
    fields: [{ name: 'count', label: 'Instances', value: String(before), kind: 'number' }],
    decide: ({ count = '', [MESSAGE]: message = '' }) => {
      const after = Number(count);
      if (!/^\d+$/.test(count) || after > 100_000) return 'must be a whole number up to 100,000';
      if (after === before) return 'it already has that many instances';
      const fewer = before - after;
      const isMuch = fewer > MAX_UNCONFIRMED_STOPS || (fewer > 0 && fewer * 2 >= before);
      return {
        changes: [{ what: 'instances', before: numberText(before), after: numberText(after) }],
        warnings: [fewer > 0 ? countText(fewer, 'instance stops', 'instances stop') : MAY_EVICT],
        ...(isMuch ? { typed: String(after) } : {}),
        // The scale subresource cannot store a reason.
        ...(message.trim() === ''
          ? scaled(target, after)
          : patched(target, { spec: { instances: after } }, message)),
        done: `${target.name} has ${countText(after, 'instance')} instead of ${numberText(before)}`,
        undone: `${target.name} is scaled back to ${countText(before, 'instance')}`,
      };
    },
  };
}

/** The delete action. It appears only in the menu, away from the common actions. */
export function remove(target: StoredTarget, what: string): Action {
  return {
    name: 'delete',
    title: 'Delete',
    right: rightTo('delete', target),
    isRisky: true,
    decide: () => ({
      changes: [{ what: target.kind, before: target.name, after: 'deleted' }],
      warnings: [what],
      typed: target.name,
      ...deleted(target),
      done: `${target.name} is deleted`,
      noUndo: 'a deletion cannot be undone; keep its YAML if you may need it again',
    }),
  };
}

/** Actions shown as buttons on the page, and actions in its menu. */
export interface ActionSet {
  readonly shown: readonly Action[];
  readonly more: readonly Action[];
}

/** `chosen` is the revision that the user has selected. */
export function serviceJobActions(job: ServiceJobObject, nowMs: number, chosen = ''): ActionSet {
  const { shown, more } = updateActions(job, nowMs, chosen);
  const canScale = !isPerAgent(job) && job.metadata.deletionTimestamp === undefined;
  const stops = stopsText(job.status?.counts?.running);
  const warned = (action: Action): Action => withManagerWarning(job, action);
  return {
    shown: (canScale ? [...shown, scale(job)] : shown).map(warned),
    more: [...more, remove(targetOf('ServiceJob', job), stops)].map(warned),
  };
}

export const adhocJobActions = (job: AdhocJobObject): ActionSet => ({
  shown: [...stopActions(job), ...repairActions(job)],
  more: [remove(targetOf('AdhocJob', job), stopsText(job.status?.counts?.running))].map((action) =>
    withManagerWarning(job, action),
  ),
});
