import { objectNameFor } from '../../../common/model/objectName.ts';
import { max } from '../../../common/model/resources.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { parseQuantity } from '../../../common/schema/quantity.ts';
import { amountText, resourceName } from '../../words/amounts.ts';
import type { Action, Target } from './plan.ts';
import { notAnAmount } from './roleActions.ts';
import { created, MESSAGE, rightTo } from './writes.ts';

const NAMES = ['cpus', 'mem', 'gpus'] as const;

/** Action that creates a role's first Quota, with a limit for each field that the user fills in. */
export function firstLimitAction({
  role,
  consumed: counted,
  allocated,
}: Pick<FeedRows['roles'], 'role' | 'consumed' | 'allocated'>): Action {
  // Role paths may contain characters that are invalid in object names.
  const target: Target = { kind: 'Quota', name: objectNameFor(role.replaceAll('/', '-')) };
  // Without a Role object `consumed` is unknown.
  const consumed = max(counted, allocated);
  return {
    name: 'first-limit',
    title: 'Set limits',
    right: rightTo('create', { kind: 'Quota' }),
    takesMessage: true,
    fields: NAMES.map((name) => ({
      name,
      label: `${resourceName(name)}, ${amountText(name, consumed[name] ?? 0)} consumed`,
      value: '',
    })),
    decide: (values) => {
      const limits: { [name: string]: string } = {};
      for (const name of NAMES) {
        const value = values[name]?.trim() ?? '';
        if (value === '') continue;
        const amount = parseQuantity(name, value);
        if (amount === undefined) return notAnAmount(name);
        if (amount < (consumed[name] ?? 0))
          return `the role holds more ${name} than that; the first limit must not be below current consumption`;
        limits[name] = value;
      }
      const names = Object.keys(limits);
      if (names.length === 0) return 'fill in at least one field; an empty one means no limit';
      return {
        changes: names.map((name) => ({
          what: resourceName(name),
          before: 'no limit of its own',
          after: amountText(name, parseQuantity(name, limits[name] ?? '') ?? 0),
        })),
        warnings: [`the limit applies to ${role} and all roles below it together`],
        ...created(target, { spec: { role, limits } }, values[MESSAGE]),
        done: `${role} has limits`,
        undo: { kind: 'delete' },
      };
    },
  };
}
