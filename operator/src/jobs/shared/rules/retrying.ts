import { decodeIndexRanges, encodeIndexRanges } from '../../../../../common/model/indexRanges.ts';
import { MAX_RETRYING } from '../../../../../common/schema/crd/retrying.ts';

interface Row {
  readonly failures: number;
  readonly instances: string;
}

/** Returns the number of failures of each instance in a status field `retrying`. */
export function decodeRetrying(rows: readonly Row[] = []): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { instances, failures } of rows)
    for (const instance of decodeIndexRanges(instances)) counts.set(instance, failures);
  return counts;
}

/** If the status cannot hold all instances, it keeps the ones that have failed most often. */
export function encodeRetrying(
  counts: Iterable<readonly [instance: number, failures: number]>,
): Row[] {
  let room = MAX_RETRYING.length;
  return [...Map.groupBy(counts, ([, failures]) => failures)]
    .toSorted(([left], [right]) => right - left)
    .slice(0, MAX_RETRYING.rows)
    .flatMap(([failures, same]) => {
      const ranges = `${encodeIndexRanges(same.map(([instance]) => instance))},`;
      const end = ranges.lastIndexOf(',', room);
      if (end < 0) return [];
      room -= end;
      return { failures, instances: ranges.slice(0, end) };
    });
}
