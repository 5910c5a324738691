import type { AgentObject, MaintenanceWindowObject } from '../../../common/schema/mezzoKinds.ts';
import type { Action } from './plan.ts';
import { deleted, MESSAGE, patched, rightTo, targetOf } from './writes.ts';

/** Returns an action for each freeze or drain that closes only this agent. */
export function activateActions(
  agent: AgentObject,
  windows: readonly MaintenanceWindowObject[],
  nowMs: number,
): readonly Action[] {
  const own = windows.filter(
    ({ spec, status }) =>
      spec.agents?.join() === agent.metadata.name &&
      Date.parse(spec.start) <= nowMs &&
      status?.phase !== 'Done',
  );
  return [...(agent.spec?.freeze === true ? [unfreeze(agent)] : []), ...own.map(endWindow)];
}

/** Ends a freeze by `mezzo agent freeze`. */
function unfreeze(agent: AgentObject): Action {
  const target = targetOf('Agent', agent);
  return {
    name: 'unfreeze',
    title: 'End freeze',
    right: rightTo('patch', target),
    takesMessage: true,
    decide: ({ [MESSAGE]: message }) => ({
      changes: [{ what: 'spec.freeze', before: 'true', after: 'false' }],
      warnings: [],
      ...patched(target, { spec: { freeze: false } }, message),
      done: `the freeze of ${target.name} has ended`,
    }),
  };
}

function endWindow(window: MaintenanceWindowObject): Action {
  const target = targetOf('MaintenanceWindow', window);
  return {
    name: `end ${target.name}`,
    title: window.spec.mode === 'Freeze' ? 'End freeze' : 'End drain',
    right: rightTo('delete', target),
    decide: () => ({
      changes: [{ what: 'window', before: target.name, after: 'deleted' }],
      warnings: [],
      ...deleted(target),
      done: `${target.name} has ended`,
      noUndo: 'freeze or drain the node again instead',
    }),
  };
}
