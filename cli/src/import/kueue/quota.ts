import { groupBy } from '../../../../common/model/groupBy.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { formatQuantity } from '../../../../common/schema/quantity.ts';
import { compact } from '../types.ts';
import { amountsOf, maximumOf, sumOf } from './borrowing.ts';
import { type Flavor, type Flavors, mayOverlap, poolsOf } from './flavors.ts';
import type { Labels } from './input.ts';
import { isDevice, largestAmount } from './resourceGroups.ts';
import { isStopped, type Member, subtreeOf } from './tree.ts';

/** A member's amounts of one resource in one flavor. */
interface Part extends Pick<Flavor, 'pool' | 'labels'> {
  readonly guarantee: number;
  readonly limit: number;
}

/** The parts by resource. A resource without parts is forbidden. */
type Parts = ReadonlyMap<string, readonly Part[]>;

export function writeQuotas(members: readonly Member[], flavors: Flavors): void {
  const resources = new Set(
    members.flatMap(({ quotas }) => quotas.map(({ resource }) => resource)),
  );
  const devices = [...resources].filter(isDevice);
  const selectors = [...poolsOf(flavors)].map(([name, { labels }]) => ({ name, labels }));
  const pools = [...selectors, { name: DEFAULT_POOL.name, labels: {} }];
  for (const member of members) {
    const { source, isQueue, groups } = member;
    const isClosed = isQueue && (isStopped(source) || groups.length === 0);
    const forbidden = [...(isClosed ? ['cpus', 'mem'] : []), ...(isQueue ? devices : [])];
    const parts: Parts = new Map([
      ...forbidden.map((name) => [name, []] as const),
      ...partsOf(member, flavors),
    ]);
    noteDifferences(member, parts);
    if (parts.size === 0) continue;
    source.write('Quota', member.name, {
      role: member.path,
      // Use within a pool's guarantee counts towards the cluster's, so that one is the sum.
      guarantees: quantities(parts, (all) =>
        all.some(({ pool, guarantee }) => pool === undefined && guarantee > 0)
          ? guaranteeOf(all)
          : undefined,
      ),
      limits: quantities(parts, limitOf),
      pools: pools.flatMap((pool) => entryFor(pool, parts, isQueue)),
      // Kueue accepts quotas above the capacity or below the use. A refused Quota would guarantee nothing.
      force: true,
    });
  }
}

/** A guarantee keeps room free, which Kueue never does. So only rivals for a cohort's quota get one. */
export const hasRivals = ({ parent }: Member): boolean =>
  parent !== undefined && (parent.children.length > 1 || hasRivals(parent));

function partsOf(member: Member, flavors: Flavors): Parts {
  const quotas = subtreeOf(member).flatMap((each) => each.quotas);
  const distinct = groupBy(quotas, ({ flavor, resource }) => `${flavor} ${resource}`);
  const parts = [...distinct.values()].map(([quota]) => {
    const { pool, labels = {} } = flavors.get(quota.flavor) ?? {};
    const { nominal } = amountsOf(member, quota);
    const guarantee = hasRivals(member) && nominal < largestAmount(quota.resource) ? nominal : 0;
    return { resource: quota.resource, pool, labels, guarantee, limit: maximumOf(member, quota) };
  });
  return groupBy(parts, ({ resource }) => resource);
}

const limitOf = (parts: readonly Part[]): number => sumOf(parts, ({ limit }) => limit);

const guaranteeOf = (parts: readonly Part[]): number | undefined =>
  sumOf(parts, ({ guarantee }) => guarantee) || undefined;

/** Leaves out the limits that follow from the limit for the cluster, or from those of the children. */
function entryFor(
  { name, labels }: { readonly name: string; readonly labels: Labels },
  parts: Parts,
  isQueue: boolean,
): readonly object[] {
  const isOwn = ({ pool }: Part): boolean => pool === name;
  const mayRunThere = (part: Part): boolean =>
    part.pool === undefined ? mayOverlap(part.labels, labels) : isOwn(part);
  const amounts = compact({
    guarantees: quantities(parts, (all) => guaranteeOf(all.filter(isOwn))),
    limits: quantities(parts, (all) => {
      const limit = limitOf(all.filter(mayRunThere));
      return all.some(isOwn) || (limit < limitOf(all) && (isQueue || limit > 0))
        ? limit
        : undefined;
    }),
  });
  return Object.keys(amounts).length === 0 ? [] : [{ name, ...amounts }];
}

const quantities = (parts: Parts, amountOf: (all: readonly Part[]) => number | undefined) =>
  Object.fromEntries(
    [...parts].flatMap(([resource, all]) => {
      const amount = amountOf(all);
      return amount === undefined
        ? []
        : [[resource, formatQuantity(resource, Math.min(amount, largestAmount(resource)))]];
    }),
  );

function noteDifferences(member: Member, parts: Parts): void {
  const { source, isQueue, groups, quotas, parent } = member;
  if (
    hasRivals(member) &&
    quotas.some((quota) => quota.lendingLimit < amountsOf(member, quota).shared)
  )
    source.note(
      'lendingLimit: it lowers the limit of each other queue, but several borrowers together can pass it; a Reservation keeps capacity that is never lent',
    );
  if (
    !parent &&
    quotas.some((quota) => Number.isFinite(Math.min(quota.borrowingLimit, quota.lendingLimit)))
  )
    source.note('borrowingLimit and lendingLimit have no effect, because it is in no cohort');
  if (!isQueue) return;
  if (isStopped(source))
    source.note(
      'stopPolicy: its limits are 0, which stops no running Pod; import it without stopPolicy to get its quotas',
    );
  else if (groups.length === 0) source.note('it has no resource groups, so its limits are 0');
  if (parent !== undefined && !hasRivals(member))
    source.note(
      'it is the only queue of its cohort; if there are others, import all of them together',
    );
  const open = ['cpus', 'mem'].filter((resource) => !parts.has(resource));
  if (open.length > 0)
    source.note(
      `it has no quota of ${open.join(' or ')}: Kueue by default refuses Pods that request any, and Mezzo admits them`,
    );
  if (
    [...parts.values()].some((all) => all.length > 1 && all.some(({ pool }) => pool === undefined))
  )
    source.note(
      'the quota of a flavor without a Pool is added to those of its other flavors; give each flavor its own nodeLabels to keep them apart',
    );
}
