import { objectNameFor } from '../../../common/model/objectName.ts';
import { max, type Resources } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import {
  formatQuantity,
  KUBE_GPU,
  parseLimits,
  parseQuantity,
  parseResources,
} from '../../../common/schema/quantity.ts';
import { amountText, orderedResources, resourceName } from '../../words/amounts.ts';
import { namesOf } from '../../words/namesOf.ts';
import { numberText } from '../../words/numbers.ts';
import type { Action, Target } from './plan.ts';
import { created, MESSAGE, patched, quoted, rightTo, targetOf } from './writes.ts';

type Roles = readonly Pick<FeedRows['roles'], 'role' | 'tasks' | 'reclaims'>[];

/**
 * Says whose Pods reclaim may evict when the fair share of a role falls or rises. A change also
 * shifts the shares within other roles, so only reclaim that is off everywhere rules evictions out.
 */
function reclaimText(roles: Roles, path: string, isLowered: boolean): string {
  const exposed = roles.filter(({ reclaims }) => reclaims !== false);
  if (exposed.length === 0) return 'reclaim is off, so no Pod is evicted for a fair share';
  const losers = exposed.filter(
    ({ role, tasks }) =>
      tasks > 0 &&
      (isLowered ? isWithin(role, path) : !isWithin(role, path) && !isWithin(path, role)),
  );
  const names = namesOf(losers.map(({ role }) => role));
  return `reclaim may evict Pods for roles that wait${names && `, above all Pods of ${names}`}`;
}

/** The manifest has no resource version, which the operator's next status would outdate. */
const whatIfCommand = (target: Target, spec: object): string =>
  `printf '%s' ${quoted(JSON.stringify(created(target, { spec }).write.body))} | mezzo what-if -f -`;

export function weightAction(role: RoleObject, roles: Roles): Action {
  const target = targetOf('Role', role);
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
        warnings: [reclaimText(roles, role.spec.path, after < before)],
        whatIf: whatIfCommand(target, { ...role.spec, weight: after }),
        ...patched(target, { spec: { weight: after } }, message),
        done: `${role.spec.path} has weight ${numberText(after)}`,
      };
    },
  };
}

interface LimitFacts {
  readonly row: Pick<FeedRows['roles'], 'role' | 'consumed' | 'allocated'>;
  readonly quota: QuotaObject | undefined;
  readonly roles: Roles;
  /** The capacity of the cluster. Each of its resources gets a field. */
  readonly total: Resources;
}

/** Sets, changes and removes the limits of a role. It creates the role's Quota if there is none. */
export function limitAction({ row, quota, roles, total }: LimitFacts): Action {
  const { role } = row;
  const stored = quota && targetOf('Quota', quota);
  // Role paths may contain characters that are invalid in object names.
  const target: Target = stored ?? {
    kind: 'Quota',
    name: objectNameFor(role.replaceAll('/', '-')),
  };
  const limits = parseLimits(quota?.spec.limits);
  const guarantees = parseResources(quota?.spec.guarantees);
  // Without a Role object `consumed` is unknown.
  const consumed = max(row.consumed, row.allocated);
  const names = orderedResources({ cpus: 0, mem: 0 }, total, limits, guarantees);
  const written = (name: string) =>
    limits[name] === undefined ? '' : formatQuantity(name, limits[name]);
  const shown = (name: string, amount?: number) =>
    amount === undefined ? 'no limit of its own' : amountText(name, amount);
  const decide: Action['decide'] = (values) => {
    const typed = (name: string): string => values[name]?.trim() ?? written(name);
    const after = (name: string) => parseQuantity(name, typed(name));
    const changed = names.filter((name) => typed(name) !== written(name));
    const below = (least: Resources) =>
      changed.find((name) => (after(name) ?? Infinity) < (least[name] ?? 0));
    const wrong = changed.find((name) => typed(name) !== '' && after(name) === undefined);
    if (wrong) return `${wrong} must be an amount such as ${wrong === 'mem' ? '64Gi' : '100'}`;
    if (changed.length === 0) return 'nothing is changed; an empty field means no limit';
    if (below(guarantees))
      return `the limit of ${below(guarantees)} must not be below its guarantee`;
    const low = below(consumed) && `the role holds more ${below(consumed)} than that`;
    if (low && !quota) return `${low}; enter a higher limit, or stop Pods first`;
    // A limit that remained under the Kubernetes name would still apply.
    const isRenamed = changed.includes('gpus') && quota?.spec.limits?.[KUBE_GPU] !== undefined;
    // A Quota may lack `limits`, but may not have an empty map there.
    const next = names.every((name) => typed(name) === '')
      ? null
      : {
          ...(isRenamed && { [KUBE_GPU]: null }),
          ...Object.fromEntries(changed.map((name) => [name, typed(name) || null])),
        };
    const { guarantees: kept, tierLimits, pools } = quota?.spec ?? {};
    if (!(next ?? kept ?? tierLimits ?? pools))
      return `the Quota would be empty; delete it: kubectl delete quotas.mezzo.dev ${target.name}`;
    const spec = { ...quota?.spec, role, limits: next && { ...quota?.spec.limits, ...next } };
    const isLowered = changed.some(
      (name) => (after(name) ?? Infinity) < (limits[name] ?? Infinity),
    );
    const evictions = `${reclaimText(roles, role, isLowered)}; a waiting Pod may preempt Pods of a lower tier or priority`;
    return {
      changes: changed.map((name) => ({
        what: resourceName(name),
        before: shown(name, limits[name]),
        after: shown(name, after(name)),
      })),
      warnings:
        low && !quota?.spec.force
          ? [`${low}; Mezzo refuses it unless spec.force is set`]
          : [...(low ? [low] : []), evictions],
      // An applied manifest cannot remove a limit that another program wrote.
      ...(next && !Object.values(next).includes(null) && { whatIf: whatIfCommand(target, spec) }),
      ...(stored
        ? patched(stored, { spec: { limits: next } }, values[MESSAGE])
        : created(target, { spec }, values[MESSAGE])),
      done: quota ? `the limits of ${role} are changed` : `${role} has limits`,
    };
  };
  return {
    name: 'limit',
    title: quota?.spec.limits ? 'Change limits' : 'Set limits',
    right: quota ? rightTo('patch', target) : rightTo('create', { kind: 'Quota' }),
    takesMessage: true,
    fields: names.map((name) => ({
      name,
      label: `${resourceName(name)}, ${amountText(name, consumed[name] ?? 0)} consumed`,
      value: written(name),
    })),
    decide,
  };
}
