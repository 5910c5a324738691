import { amountOf, isDevice, type Resources, sumOf } from '../../../common/model/resources.ts';
import { formatQuantity, mezzoNameOf, parseQuantity } from '../../../common/schema/quantity.ts';
import { fewOf } from '../inventory/unread.ts';
import { isReadIn, type PlanFacts, type ResourceQuotaRecord } from './facts.ts';
import { type Member, podsOf } from './teams.ts';

export interface PlannedLimits {
  /** A limit of zero forbids its resource. */
  readonly limits: Resources;
  /** True if the team holds more already, so that Mezzo accepts the Quota only with `force`. */
  readonly isExceeded: boolean;
  readonly notes: readonly string[];
}

/** The amounts that a Quota accepts (`roleAmounts`), besides zero. Larger ones mean "unlimited". */
const BYTES = [2 ** 20, 2 ** 52] as const;
const RANGES: { readonly [resource: string]: readonly [min: number, max: number] } = {
  cpus: [1, 1e11],
  mem: BYTES,
  disk: BYTES,
  gpus: [1, 1e10],
};
const EXTENDED_RANGE = [1, 1e12] as const;
const MAX_RESOURCES = 16;

/** Returns the resource whose requests an entry bounds. `limits.cpu` does: no request exceeds its limit. */
function resourceOf(entry: string): string | undefined {
  const [, native] =
    /^(?:requests\.)?(cpu|memory|ephemeral-storage)$/.exec(entry) ??
    /^limits\.(cpu|memory)$/.exec(entry) ??
    [];
  if (native !== undefined) return mezzoNameOf(native);
  const [, extended = ''] = /^requests\.(.+)$/.exec(entry) ?? [];
  return isDevice(extended) ? mezzoNameOf(extended) : undefined;
}

/** All ResourceQuotas of a namespace apply together, so the lowest amount binds. */
function boundsOf(quotas: readonly ResourceQuotaRecord[]): Resources {
  const bounds: { [resource: string]: number } = {};
  for (const [entry, text] of quotas.flatMap(({ hard }) => Object.entries(hard))) {
    const name = resourceOf(entry);
    if (name !== undefined)
      bounds[name] = Math.min(bounds[name] ?? Infinity, parseQuantity(name, text) ?? Infinity);
  }
  return bounds;
}

function isInRange(name: string, amount: number): boolean {
  const [min, max] = RANGES[name] ?? EXTENDED_RANGE;
  return amount === 0 || (amount >= min && amount <= max);
}

const namesOf = (quotas: readonly ResourceQuotaRecord[]): string =>
  fewOf(quotas.map(({ namespace, name }) => `${namespace}/${name}`));

/**
 * Sums the ResourceQuotas of a team's namespaces.
 * Guarantees: no limit is below what they allow together, so a resource that one namespace may use
 * without bound gets none.
 */
export function decideLimits(
  members: readonly Member[],
  all: PlanFacts['resourceQuotas'],
): PlannedLimits {
  const names = members.map(({ name }) => name);
  const unread = names.filter((name) => !isReadIn(all, name));
  if (unread.length > 0)
    return {
      limits: {},
      isExceeded: false,
      notes: [`No limits: the ResourceQuotas of ${fewOf(unread)} could not be read.`],
    };
  const quotas = all.items.filter(
    ({ namespace, hard }) => names.includes(namespace) && Object.keys(hard).some(resourceOf),
  );
  const whole = quotas.filter(({ isScoped }) => !isScoped);
  const scoped = quotas.filter(({ isScoped }) => isScoped);
  const bounds = new Map(
    names.map((name) => [name, boundsOf(whole.filter(({ namespace }) => namespace === name))]),
  );
  const limits: { [resource: string]: number } = {};
  const notes: string[] = [];
  for (const [resource, amount] of Object.entries(sumOf(bounds.values()))) {
    const unbounded = names.filter((name) => bounds.get(name)?.[resource] === undefined);
    if (unbounded.length > 0)
      notes.push(`No limit on ${resource}: no ResourceQuota bounds it in ${fewOf(unbounded)}.`);
    else if (!isInRange(resource, amount) || Object.keys(limits).length === MAX_RESOURCES)
      notes.push(`No limit on ${resource}: a Quota cannot hold this entry of the ResourceQuotas.`);
    else limits[resource] = amount;
  }
  if (Object.keys(limits).length > 0)
    notes.unshift(`The limits are from ResourceQuota ${namesOf(whole)}.`);
  if (scoped.length > 0)
    notes.push(`Not copied, because of scopes: ResourceQuota ${namesOf(scoped)}.`);
  const excess = describeExcess(members, limits);
  return { limits, isExceeded: excess.length > 0, notes: [...notes, ...excess] };
}

function describeExcess(members: readonly Member[], limits: Resources): readonly string[] {
  const held = sumOf(
    podsOf(members).flatMap(({ node, requests }) => (node === undefined ? [] : [requests])),
  );
  return Object.keys(limits)
    .filter((name) => amountOf(held, name) > amountOf(limits, name))
    .map(
      (name) =>
        `The team holds ${formatQuantity(name, amountOf(held, name))} ${name}, above its limit. The limit stops no running Pod; new ones wait.`,
    );
}
