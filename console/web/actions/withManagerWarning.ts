import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { managerOf } from './managerOf.ts';
import type { Action } from './plan.ts';

/**
 * Returns a warning that a manual change may be reverted, or undefined if no GitOps tool manages
 * the object.
 */
export function managerText(object: KubeObject): string | undefined {
  const manager = managerOf(object);
  return manager === undefined
    ? undefined
    : `${manager} manages this object and may revert your change`;
}

/**
 * Adds a warning to the action if a GitOps tool manages the object. Actions that create a new
 * object need none.
 */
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
