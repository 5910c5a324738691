import type { IdSource } from '../common/ports/idSource.ts';
import type { Rng } from '../common/ports/rng.ts';

export function seededIds(rng: Rng): IdSource {
  const hex = (length: number): string =>
    Array.from({ length }, () => rng.int(16).toString(16)).join('');
  return { uuid: () => `${hex(8)}-${hex(4)}-4${hex(3)}-a${hex(3)}-${hex(12)}` };
}
