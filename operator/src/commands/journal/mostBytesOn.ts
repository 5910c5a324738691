import { parseQuantity } from '../../../../common/schema/quantity.ts';

/**
 * Share of the volume that the journal file may use. The rest is for SQLite's auxiliary files and
 * the file system.
 */
const FILE_SHARE = 0.75;

/**
 * Returns the maximum journal size for a volume of the given size, such as `10Gi`. Returns
 * undefined if the text is not a valid size.
 */
export function mostBytesOn(volume: string): number | undefined {
  const bytes = parseQuantity('disk', volume);
  return bytes && Math.floor(bytes * FILE_SHARE);
}
