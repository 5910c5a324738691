import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import {
  formatQuantity,
  KUBE_GPU,
  parseLimits,
  parseQuantity,
  parseResources,
} from '../../../common/schema/quantity.ts';
import { amountText, resourceName } from '../../words/amounts.ts';
import { numberText } from '../../words/numbers.ts';
import type { Action, Target } from './plan.ts';
import { causeOf, MESSAGE, patched, rightTo } from './writes.ts';

export function weightAction(role: RoleObject): Action {
  const target: Target = { kind: 'Role', name: role.metadata.name, cause: causeOf(role) };
  const before = role.spec.weight ?? 1;
  return {
    name: 'weight',
    title: 'Set weight',
    right: rightTo('patch', target),
    takesMessage: true,
    fields: [{ name: 'weight', label: 'Weight among its siblings', value: String(before) }],
    decide: ({ weight = '', [MESSAGE]: message }) => {
      const after = Number(weight);
      if (!/^\d+(\.\d{1,3})?$/.test(weight) || after <= 0)
        return 'must be above zero, with at most three decimal places';
      if (after === before) return 'it has this weight already';
      return {
        changes: [{ what: 'weight', before: numberText(before), after: numberText(after) }],
        warnings: ['running tasks are not affected; new offers follow the new weight'],
        ...patched(target, { spec: { weight: after } }, message),
        done: `${role.spec.path} has weight ${numberText(after)}`,
        undo: { kind: 'patch', patch: { spec: { weight: before } } },
      };
    },
  };
}

export const notAnAmount = (name: string): string =>
  `${name} must be an amount such as ${name === 'mem' ? '64Gi' : '100'}`;

/**
 * Action that changes the limits of a Quota. It warns if a new limit is below the role's current
 * consumption.
 */
export function limitAction(quota: QuotaObject): Action {
  const target: Target = { kind: 'Quota', name: quota.metadata.name, cause: causeOf(quota) };
  const limits = parseLimits(quota.spec.limits);
  const consumed = parseResources(quota.status?.consumed);
  const names = Object.keys(limits);
  return {
    name: 'limit',
    title: 'Change limits',
    right: rightTo('patch', target),
    takesMessage: true,
    fields: names.map((name) => ({
      name,
      label: `${resourceName(name)}, ${amountText(name, consumed[name] ?? 0)} consumed`,
      value: formatQuantity(name, limits[name] ?? 0),
    })),
    decide: (values) => {
      const changed = names.filter(
        (name) => (values[name] ?? '') !== formatQuantity(name, limits[name] ?? 0),
      );
      const wrong = changed.find((name) => parseQuantity(name, values[name] ?? '') === undefined);
      if (wrong !== undefined) return notAnAmount(wrong);
      if (changed.length === 0) return 'nothing is changed';
      const after = (name: string): number => parseQuantity(name, values[name] ?? '') ?? 0;
      const low = changed.filter((name) => after(name) < (consumed[name] ?? 0));
      // A limit that remained under the Kubernetes name would still apply.
      const isRenamed = changed.includes('gpus') && quota.spec.limits?.[KUBE_GPU] !== undefined;
      const spec = (of: (name: string) => string | undefined) => ({
        spec: {
          limits: {
            ...(isRenamed ? { [KUBE_GPU]: null } : {}),
            ...Object.fromEntries(changed.map((name) => [name, of(name)])),
          },
        },
      });
      return {
        changes: changed.map((name) => ({
          what: resourceName(name),
          before: amountText(name, limits[name] ?? 0),
          after: amountText(name, after(name)),
        })),
        warnings: low.map(
          (name) =>
            `the role holds more ${name} than that; Mezzo refuses it unless spec.force is set`,
        ),
        ...patched(
          target,
          spec((name) => values[name]),
          values[MESSAGE],
        ),
        done: `the limits of ${quota.spec.role} are changed`,
        undo: {
          kind: 'patch',
          patch: spec((name) => formatQuantity(name, limits[name] ?? 0)),
        },
      };
    },
  };
}
