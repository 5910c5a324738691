import { objectNameFor } from '../../../../common/model/objectName.ts';
import { amountOf, type Resources, sumOf } from '../../../../common/model/resources.ts';
import { ok, type Result } from '../../../../common/model/result.ts';
import { printable, roleFault } from '../../../../common/schema/mesos/framework.ts';
import type { OperatorCallOf, QuotaConfig } from '../../../../common/schema/mesos/operatorCall.ts';
import { amountFromScalar } from '../../../../common/schema/mesos/resource.ts';
import { QUOTAS } from '../../../../common/schema/mezzoKinds.ts';
import {
  formatQuantity,
  formatResources,
  KUBE_GPU,
  mesosNameOf,
  mezzoNameOf,
} from '../../../../common/schema/quantity.ts';
import type { ClusterView, ViewedRole } from '../state/types.ts';
import { creation, refuseAs } from './planning.ts';
import type { CallPlan, CallRefusal, PlannedWrite } from './types.ts';

/**
 * Maximum amount. A larger value probably has the wrong unit.
 * Source: Mesos `src/master/quota.cpp`, `validate`.
 */
const MAX_AMOUNT = 1e12;

interface WantedQuota {
  readonly role: string;
  readonly guarantees: Resources;
  readonly limits: Resources;
}

/**
 * UPDATE_QUOTA: writes the Quota objects of all the roles, or of none. A role's Quota is deleted if
 * it would have no guarantees, limits or pools. Unlike in Mesos, nested roles can have quotas too.
 * Source: Mesos `src/master/quota_handler.cpp`, `update`.
 */
export function decideQuota(
  { force, quota_configs }: OperatorCallOf<'UPDATE_QUOTA'>['body'],
  view: ClusterView,
): CallPlan {
  const wanted: WantedQuota[] = [];
  for (const config of quota_configs) {
    const read = readConfig(config);
    if (!read.ok) return read;
    if (wanted.some((quota) => quota.role === config.role))
      return refuseAs('badRequest', `Invalid QuotaConfig: role '${config.role}' appears twice`);
    wanted.push(read.value);
  }
  if (!force) {
    const fault = consumptionFault(wanted, view) ?? overcommitFault(wanted, view);
    if (fault !== undefined) return refuseAs('badRequest', `Invalid QuotaConfig: ${fault}`);
  }
  return ok(wanted.flatMap((quota) => quotaWrite(quota, view, force)));
}

function readConfig(config: QuotaConfig): Result<WantedQuota, CallRefusal> {
  const { role } = config;
  const fault = roleFault(role);
  if (fault !== undefined)
    return refuseAs('badRequest', `Invalid QuotaConfig: role '${printable(role)}': ${fault}`);
  const guarantees = readAmounts(role, 'guarantees', config.guarantees);
  if (!guarantees.ok) return guarantees;
  const limits = readAmounts(role, 'limits', config.limits);
  if (!limits.ok) return limits;
  for (const [name, limit] of Object.entries(limits.value)) {
    const guarantee = amountOf(guarantees.value, name);
    if (guarantee > limit)
      return refuseAs(
        'badRequest',
        `Invalid QuotaConfig: role '${role}': the guarantee of ${name} (${formatQuantity(name, guarantee)}) exceeds its limit (${formatQuantity(name, limit)})`,
      );
  }
  return ok({ role, guarantees: guarantees.value, limits: limits.value });
}

function readAmounts(
  role: string,
  field: 'guarantees' | 'limits',
  map: QuotaConfig['limits'],
): Result<Resources, CallRefusal> {
  const amounts: { [name: string]: number } = {};
  for (const [written, { value }] of Object.entries(map)) {
    const name = mezzoNameOf(written);
    const fault = nameFault(written, map);
    if (fault !== undefined)
      return refuseAs('badRequest', `Invalid QuotaConfig: role '${role}': ${field}.${fault}`);
    const amount = value <= MAX_AMOUNT ? amountFromScalar(name, value) : undefined;
    if (amount === undefined)
      return refuseAs(
        'badRequest',
        `Invalid QuotaConfig: role '${role}': ${field}.${printable(name)} is ${value}; expected a number from 0 to ${MAX_AMOUNT}`,
      );
    // A limit of zero forbids the resource; a guarantee of zero has no effect.
    if (amount > 0 || field === 'limits') amounts[name] = amount;
  }
  return ok(amounts);
}

function nameFault(written: string, map: QuotaConfig['limits']): string | undefined {
  const name = mezzoNameOf(written);
  if (name !== mesosNameOf(written)) return `${written} is a Kubernetes name; write ${name}`;
  return name !== written && name in map
    ? `${written} and ${name} are one resource; remove one of the two`
    : undefined;
}

function consumptionFault(wanted: readonly WantedQuota[], view: ClusterView): string | undefined {
  for (const { role, limits } of wanted) {
    const consumed = view.roles.find((viewedRole) => viewedRole.role === role)?.consumed ?? {};
    for (const [name, limit] of Object.entries(limits)) {
      const used = amountOf(consumed, name);
      if (used > limit)
        return `role '${role}' consumes ${formatQuantity(name, used)} of ${name}, more than the limit of ${formatQuantity(name, limit)}; free some of it, or set 'force'`;
    }
  }
  return undefined;
}

function overcommitFault(wanted: readonly WantedQuota[], view: ClusterView): string | undefined {
  const live = view.agents.filter(
    (agent) => !agent.unreachable && !agent.deactivated && agent.reason !== 'NodeCordoned',
  );
  const capacity = sumOf(live.map((agent) => agent.total.resources));
  const all = new Map<string, Resources>(
    view.roles.map((viewedRole) => [viewedRole.role, viewedRole.guarantees]),
  );
  const before = guaranteedAtTheTop(all);
  for (const { role, guarantees } of wanted) all.set(role, guarantees);
  const total = guaranteedAtTheTop(all);
  for (const [name, sum] of Object.entries(total)) {
    const most = amountOf(capacity, name);
    // Lowering guarantees is allowed even if they still exceed the cluster's capacity.
    if (sum > most && sum > amountOf(before, name))
      return `all guarantees of ${name} together would be ${formatQuantity(name, sum)}, more than the ${formatQuantity(name, most)} of the live agents; lower them, or set 'force'`;
  }
  return undefined;
}

/**
 * Sums the guarantees of all top-level roles. For each role it takes the role's own guarantee or
 * the sum of its children's guarantees, whichever is larger.
 */
function guaranteedAtTheTop(guarantees: ReadonlyMap<string, Resources>): Resources {
  const children = new Map<string, Set<string>>();
  for (const role of guarantees.keys()) {
    const parts = role.split('/');
    for (let depth = 1; depth <= parts.length; depth += 1) {
      const parent = parts.slice(0, depth - 1).join('/');
      const child = parts.slice(0, depth).join('/');
      children.set(parent, (children.get(parent) ?? new Set()).add(child));
    }
  }
  const neededBy = (role: string): Resources => {
    const below = sumOf([...(children.get(role) ?? [])].map(neededBy));
    const own = guarantees.get(role) ?? {};
    const needed: { [name: string]: number } = { ...below };
    for (const name in own) needed[name] = Math.max(amountOf(own, name), amountOf(below, name));
    return needed;
  };
  return neededBy('');
}

function quotaWrite(
  { role, guarantees, limits }: WantedQuota,
  view: ClusterView,
  force: boolean,
): readonly PlannedWrite[] {
  const known = view.roles.find((viewedRole) => viewedRole.role === role);
  const name = known?.quotaObject;
  const isEmpty = Object.keys(guarantees).length === 0 && Object.keys(limits).length === 0;
  if (isEmpty) return known === undefined ? [] : removal(known);
  const spec = {
    ...unlessEmpty('guarantees', guarantees),
    ...unlessEmpty('limits', limits),
    force,
  };
  if (known === undefined || name === undefined)
    return [creation(QUOTAS, objectNameFor(role), { role, ...spec })];
  const before = known.quotaAsked ?? known;
  const patch = {
    spec: {
      guarantees: replaced(before.guarantees, guarantees),
      limits: replaced(before.limits, limits),
      // The quotas of pools may need the `force` that the object has.
      ...((force || known.quotaAsked?.pools === undefined) && { force }),
    },
  };
  return [{ verb: 'patch', ref: QUOTAS, name, patch }];
}

/** Mesos's API does not know the quotas of pools, so it leaves them alone. */
function removal({ quotaObject: name, quotaAsked }: ViewedRole): readonly PlannedWrite[] {
  if (name === undefined) return [];
  if (quotaAsked?.pools === undefined) return [{ verb: 'delete', ref: QUOTAS, name }];
  return [
    { verb: 'patch', ref: QUOTAS, name, patch: { spec: { guarantees: null, limits: null } } },
  ];
}

/** False for a role without a Quota, and for a Quota whose guarantees and limits are all in pools. */
export const hasMesosQuota = ({ quotaObject, quotaAsked: asked }: ViewedRole): boolean =>
  quotaObject !== undefined &&
  (asked?.pools === undefined || Object.keys({ ...asked.guarantees, ...asked.limits }).length > 0);

/** The schema forbids an empty map of amounts. */
const unlessEmpty = (field: string, of: Resources): object =>
  Object.keys(of).length === 0 ? {} : { [field]: formatResources(of) };

/**
 * Builds the merge patch for a map of amounts. A merge patch leaves omitted names unchanged, so
 * removed names are set to null. If the map becomes empty, the whole map is set to null.
 */
function replaced(
  before: ViewedRole['limits'],
  after: Resources,
): { readonly [name: string]: string | null } | null {
  if (Object.keys(after).length === 0) return null;
  const gone = Object.keys(before).filter((name) => after[name] === undefined);
  // `before` has Mezzo's names, but the object may have the Kubernetes name.
  if ('gpus' in before) gone.push(KUBE_GPU);
  return { ...Object.fromEntries(gone.map((name) => [name, null])), ...formatResources(after) };
}

/**
 * SET_QUOTA, deprecated in Mesos: sets guarantee and limit to the same value, which may be below
 * the role's consumption.
 * Source: Mesos `src/master/quota_handler.cpp`, `_set` and `__set`.
 */
export function decideSetQuota(
  { quota_request }: OperatorCallOf<'SET_QUOTA'>['body'],
  view: ClusterView,
): CallPlan {
  const { role, guarantee, force } = quota_request;
  if (role === undefined)
    return refuseAs('badRequest', "Expecting 'quota_request.role' to be present");
  if (view.roles.some((viewedRole) => viewedRole.role === role && hasMesosQuota(viewedRole)))
    return refuseAs('badRequest', `Cannot set quota for role '${role}', which already has quota`);
  const amounts: { [name: string]: { value: number } } = {};
  for (const { name, scalar } of guarantee) {
    if (scalar === undefined || amounts[name] !== undefined)
      return refuseAs(
        'badRequest',
        `quota_request.guarantee: '${printable(name)}' must be given once, as a scalar`,
      );
    amounts[name] = scalar;
  }
  const read = readConfig({ role, guarantees: amounts, limits: amounts });
  if (!read.ok) return read;
  const wanted = [read.value];
  const fault = force ? undefined : overcommitFault(wanted, view);
  if (fault !== undefined) return refuseAs('conflict', `Invalid QuotaConfig: ${fault}`);
  // Without force, a limit below the consumption would be refused until the consumption drops.
  const isForced = force || consumptionFault(wanted, view) !== undefined;
  return ok(quotaWrite(read.value, view, isForced));
}

export function decideRemoveQuota(
  { role }: OperatorCallOf<'REMOVE_QUOTA'>['body'],
  view: ClusterView,
): CallPlan {
  const known = view.roles.find((viewedRole) => viewedRole.role === role);
  return known === undefined || !hasMesosQuota(known)
    ? refuseAs('badRequest', `Cannot remove quota of role '${printable(role)}': it has none`)
    : ok(removal(known));
}
