import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { managerOf } from './managerOf.ts';
import type { Action } from './plan.ts';

/** Warning about a manual change; undefined if no program manages the object. */
export function managerText(object: KubeObject): string | undefined {
  const manager = managerOf(object);
  return manager === undefined
    ? undefined
    : `${manager} manages this object and may revert your change`;
}

/** The same action with a warning if a program manages the object. Actions that create another object need none. */
export function withManagerWarning(object: KubeObject, action: Action): Action {
  const text = managerText(object);
  if (text === undefined || action.right.verb === 'create') return action;
  return {
    ...action,
    decide: (values) => {
      const decided = action.decide(values);
      return typeof decided === 'string'
        ? decided
        : { ...decided, warnings: [...decided.warnings, text] };
    },
  };
}
