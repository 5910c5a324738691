import { add, type Resources, subtract, sumOf } from '../common/model/resources.ts';
import type { FeedRows, FeedSums } from '../common/schema/http/feed.ts';
import { amountText, partText } from './words/amounts.ts';

const MEASURED: ReadonlySet<string> = new Set(['cpus', 'mem']);

/**
 * The used amount of a resource; undefined if it is not measured. Rows omit amounts of 0, so a
 * missing name in `used` means that nothing is used.
 */
export const usedOf = (
  { used }: { readonly used?: Resources | undefined },
  resource: string,
): number | undefined =>
  used === undefined || !MEASURED.has(resource) ? undefined : (used[resource] ?? 0);

/** The allocation and usage of a set of tasks. */
export type Usage = Pick<FeedSums, 'allocated' | 'used' | 'unmeasured'>;

/** Counts lent resources as allocated, as `mezzo top` does, because `used` includes their use. */
export const withLent = (row: Usage & Pick<FeedSums, 'revocable'>): Usage => ({
  allocated: add(row.allocated, row.revocable),
  used: row.used,
  unmeasured: row.unmeasured,
});

/** What Pods have requested beyond the total of their node. */
export const excessOn = ({ figures }: FeedRows['agents']): Resources =>
  subtract(figures?.requested ?? {}, figures?.total ?? {});

/** The allocation to compare with `usedOf`. It leaves out the tasks that are not measured. */
export const measuredOf = ({ allocated, unmeasured }: Usage, resource: string): number =>
  Math.max(0, (allocated[resource] ?? 0) - (unmeasured?.[resource] ?? 0));

/** True if `usedOf` is only a lower bound. */
export const isPartlyMeasured = (row: Usage, resource: string): boolean =>
  row.used !== undefined && row.unmeasured?.[resource] !== undefined;

/**
 * A chart has one line for all tasks, so it shows a gap if more than this fraction of the
 * allocation is not measured. The tolerance covers tasks that have just started.
 */
export const MAX_UNMEASURED_IN_HISTORY = 0.1;

/** The usage to record in the history; undefined if too much of the allocation is not measured. */
export function chartedUse(row: Usage, resource: string): number | undefined {
  const tolerated = MAX_UNMEASURED_IN_HISTORY * (row.allocated[resource] ?? 0);
  return (row.unmeasured?.[resource] ?? 0) > tolerated ? undefined : usedOf(row, resource);
}

/** Adds up rows. The usage is undefined if there are tasks and none of them is measured. */
export function usageTogether(rows: readonly (Usage & Pick<FeedSums, 'tasks'>)[]): Usage {
  const busy = rows.filter(({ tasks }) => tasks > 0);
  const measured = (busy.length > 0 ? busy : rows)
    .map(({ used }) => used)
    .filter((used) => used !== undefined);
  return {
    allocated: sumOf(rows.map(({ allocated }) => allocated)),
    used: measured.length === 0 ? undefined : sumOf(measured),
    unmeasured: sumOf(rows.map(({ unmeasured }) => unmeasured ?? {})),
  };
}

/** Formats usage against allocation: `0.2 of 1, 3 not measured`. */
export function usageText(row: Usage, resource: string): string {
  const used = usedOf(row, resource);
  if (used === undefined) return partText(resource, used, row.allocated[resource] ?? 0);
  const unmeasured = row.unmeasured?.[resource] ?? 0;
  const rest = unmeasured === 0 ? '' : `, ${amountText(resource, unmeasured)} not measured`;
  return `${partText(resource, used, measuredOf(row, resource))}${rest}`;
}
