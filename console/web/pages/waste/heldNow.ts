import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { usedOf } from '../../../resources.ts';
import type { WasteRow } from '../../../wire.ts';

/**
 * Current allocation and usage of each row. Unmeasured rows are omitted, because unknown usage is
 * not waste.
 */
export const heldNow = (
  rows: ReadonlyMap<string, Pick<FeedRows['jobs'], 'allocated' | 'used'>>,
  resource: string,
): readonly WasteRow[] =>
  [...rows].flatMap(([name, row]) => {
    const used = usedOf(row, resource);
    return used === undefined ? [] : [{ name, allocated: row.allocated[resource] ?? 0, used }];
  });
