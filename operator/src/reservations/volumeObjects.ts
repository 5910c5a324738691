import type { Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity, parseQuantity } from '../../../common/schema/quantity.ts';

/** Fields and annotations of a persistent volume on its Reservation object. */

/**
 * Marks a destroyed volume. Its disk has been returned to its reservations, but its data have not
 * been removed yet.
 */
export const DESTROYED = 'mezzo.dev/volume-destroyed';
/** Marks a volume whose folder exists on its agent. */
export const FOLDER_MADE = 'mezzo.dev/volume-folder';
/** Finalizer that keeps a volume's object until the data are removed. */
export const VOLUME_FINALIZER = 'mezzo.dev/volume';

/** Disk that a volume takes from one reservation. */
export interface VolumeSource {
  readonly reservation: string;
  readonly bytes: number;
}

export const isVolume = (object: ReservationObject | undefined): boolean =>
  object?.spec.volume !== undefined;

/** True once the volume is destroyed and its disk released. */
export const isDestroyed = ({ metadata }: ReservationObject): boolean =>
  metadata.annotations?.[DESTROYED] !== undefined;

export function sourcesOf({ spec }: Pick<ReservationObject, 'spec'>): readonly VolumeSource[] {
  return (spec.volume?.from ?? []).map(({ reservation, disk }) => ({
    reservation,
    bytes: parseQuantity('disk', disk) ?? 0,
  }));
}

/** The size of a volume: the sum of its sources; `spec.resources` is ignored. */
export function volumeSize(object: Pick<ReservationObject, 'spec'>): Resources {
  return { disk: sourcesOf(object).reduce((sum, { bytes }) => sum + bytes, 0) };
}

/** Converts sources to the spec's format: merges them by reservation, and drops empty sources. */
export function writtenSources(
  sources: readonly VolumeSource[],
): { reservation: string; disk: string }[] {
  const sums = new Map<string, number>();
  for (const { reservation, bytes } of sources)
    sums.set(reservation, (sums.get(reservation) ?? 0) + bytes);
  return [...sums]
    .filter(([, bytes]) => bytes > 0)
    .map(([reservation, bytes]) => ({ reservation, disk: formatQuantity('disk', bytes) }));
}
