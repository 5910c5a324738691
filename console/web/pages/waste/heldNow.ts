import { measuredOf, type Usage, usedOf } from '../../../resources.ts';
import type { WasteRow } from '../../../wire.ts';

/**
 * Current allocation and usage of each row. Unmeasured tasks are omitted, because unknown usage is
 * not waste.
 */
export const heldNow = (rows: ReadonlyMap<string, Usage>, resource: string): readonly WasteRow[] =>
  [...rows].flatMap(([name, row]) => {
    const used = usedOf(row, resource);
    return used === undefined ? [] : [{ name, allocated: measuredOf(row, resource), used }];
  });
