import { FROM_KUBE, mezzoNameOf, parseQuantity } from '../../../../common/schema/quantity.ts';
import type { Fields } from '../fields.ts';
import type { Source } from './input.ts';

/** One resource in one flavor. */
export interface FlavorResource {
  readonly flavor: string;
  /** Mezzo's name of the resource. */
  readonly resource: string;
}

/** The amounts are in Mezzo's integer units. An unset limit is infinite. */
export interface FlavorQuota extends FlavorResource {
  readonly nominal: number;
  readonly borrowingLimit: number;
  readonly lendingLimit: number;
}

export interface ResourceGroups {
  /** The flavors of each group, in the order in which Kueue tries them. */
  readonly groups: readonly (readonly string[])[];
  readonly quotas: readonly FlavorQuota[];
}

export const isDevice = (resource: string): boolean => !['cpus', 'mem', 'disk'].includes(resource);

const LARGEST: Readonly<Record<string, number>> = {
  cpus: 1e11,
  mem: 2 ** 52,
  disk: 2 ** 52,
  gpus: 1e10,
};

/** Returns the largest amount that a Quota accepts, in bytes or thousandths. */
export const largestAmount = (resource: string): number => LARGEST[resource] ?? 1e12;

export function readResourceGroups(source: Source): ResourceGroups {
  const groups = source.spec.objects('resourceGroups').map((group) => {
    const flavors = group.objects('flavors');
    if (flavors.length === 0) source.problem('a resource group has no list of flavors; add one');
    for (const flavor of flavors) {
      const named = flavor.objects('resources').map((entry) => entry.text('name'));
      for (const name of group.texts('coveredResources').filter((each) => !named.includes(each)))
        source.note(
          `flavor ${nameOf(flavor)} has no quota for the covered resource ${name}; add one`,
        );
    }
    return flavors;
  });
  const quotas = groups
    .flat()
    .flatMap((flavor) =>
      flavor.objects('resources').flatMap((entry) => quotaOf(source, nameOf(flavor), entry)),
    );
  const seen = new Set<string>();
  for (const text of quotas.map(({ resource, flavor }) => `${resource} in flavor ${flavor}`))
    if (seen.size === seen.add(text).size)
      source.problem(`it has two quotas for ${text}; remove one`);
  return { groups: groups.map((flavors) => flavors.map(nameOf)), quotas };
}

const nameOf = (entry: Fields): string => entry.text('name') ?? '';

const EXTENDED =
  /^(?!mezzo\.dev\/)[a-z0-9]([-a-z0-9.]*[a-z0-9])?\/[A-Za-z0-9]([-\w.]*[A-Za-z0-9])?$/;

function quotaOf(source: Source, flavor: string, entry: Fields): readonly FlavorQuota[] {
  const name = nameOf(entry);
  if (!FROM_KUBE.has(name) && !EXTENDED.test(name)) {
    entry.skip();
    source.note(
      /^(pods$|hugepages-)/.test(name)
        ? `the quota of ${name} is left out: set it in a ResourceQuota of each namespace, which also counts waiting Pods`
        : `the quota of ${name} is left out, because no Pod requests that name: add a limit for the resources that it stands for`,
    );
    return [];
  }
  const resource = mezzoNameOf(name);
  const amount = (field: string): number => {
    const value = entry.peek(field) ?? undefined;
    if (value === undefined && field !== 'nominalQuota') return Number.POSITIVE_INFINITY;
    const parsed = amountOf(resource, entry.text(field)?.trim() ?? '');
    const where = `${field} of ${name} in flavor ${flavor} is ${JSON.stringify(value) ?? 'missing'}`;
    if (parsed === undefined) source.problem(`${where}; write a quantity such as 8, 500m or 36Gi`);
    else if (parsed >= largestAmount(resource))
      source.note(
        `${where}, which is taken as unlimited: the Quota has its largest limit, and no guarantee for that`,
      );
    else if (['mem', 'disk'].includes(resource) && parsed > 0 && parsed < 2 ** 20)
      source.problem(`${where}, which is less than 1Mi; add a unit such as Gi`);
    return parsed ?? 0;
  };
  const limits = { borrowingLimit: amount('borrowingLimit'), lendingLimit: amount('lendingLimit') };
  return [{ flavor, resource, nominal: amount('nominalQuota'), ...limits }];
}

/** Kueue has no way to leave a quota open, so people write amounts too large for an exact integer. */
function amountOf(resource: string, text: string): number | undefined {
  const isQuantity = parseQuantity(resource, text.replace(/\d/g, '0')) !== undefined;
  const largest = largestAmount(resource);
  return isQuantity ? Math.min(largest, parseQuantity(resource, text) ?? largest) : undefined;
}
