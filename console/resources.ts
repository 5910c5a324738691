import { type Resources, sumOf } from '../common/model/resources.ts';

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

/** Returns the total usage of several rows, or undefined if no row has measurements. */
export function usedTogether(
  rows: readonly { readonly used?: Resources | undefined }[],
): Resources | undefined {
  const measured = rows.map(({ used }) => used).filter((used) => used !== undefined);
  return measured.length === 0 ? undefined : sumOf(measured);
}
