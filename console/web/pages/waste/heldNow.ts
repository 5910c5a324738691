import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { usedOf } from '../../../resources.ts';
import type { WasteRow } from '../../../wire.ts';

/** Current allocation and use of each row, without rows that are not measured: unknown is not unused. */
export const heldNow = (
  rows: ReadonlyMap<string, Pick<FeedRows['jobs'], 'allocated' | 'used'>>,
  resource: string,
): readonly WasteRow[] =>
  [...rows].flatMap(([name, row]) => {
    const used = usedOf(row, resource);
    return used === undefined ? [] : [{ name, allocated: row.allocated[resource] ?? 0, used }];
  });
