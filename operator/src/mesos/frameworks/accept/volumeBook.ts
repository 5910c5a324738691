import { amountOf } from '../../../../../common/model/resources.ts';
import type { ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { Offer } from '../../../offers/types.ts';
import { volumeNames } from '../../../reservations/planVolume.ts';
import type { HeldVolume } from '../pod/podConfig.ts';
import type { RequestedVolumes } from './volumeOperations.ts';

/**
 * Tracks the persistent volumes in accepted offers, including changes made by operations that
 * precede a launch.
 */
export class VolumeBook {
  readonly #volumes = new Map<string, HeldVolume>();
  readonly #framework: string;

  constructor(
    framework: string,
    offers: readonly Offer[],
    reservations: () => ReadonlyMap<string, ReservationObject>,
  ) {
    this.#framework = framework;
    const parts = offers.flatMap((offer) => offer.reservedBy ?? []);
    if (parts.length === 0) return;
    const known = reservations();
    for (const { reservationId: name, resources } of parts) {
      const spec = known.get(name)?.spec;
      if (spec?.volume === undefined) continue;
      const { id, shared = false } = spec.volume;
      const sizeBytes = amountOf(resources, 'disk');
      this.#set({ name, id, role: spec.role, shared, sizeBytes });
    }
  }

  list(): readonly HeldVolume[] {
    return [...this.#volumes.values()];
  }

  /**
   * Applies an operation that precedes the next launch. If the operation is refused, that launch
   * fails too.
   */
  note(asked: RequestedVolumes, operation: string): void {
    switch (asked.kind) {
      case 'createVolumes': {
        const names = volumeNames(this.#framework, operation, asked.volumes.length);
        for (const [index, { id, shared, sizeBytes, stack }] of asked.volumes.entries())
          this.#set({ name: names[index] ?? '', id, role: roleOf(stack), shared, sizeBytes });
        return;
      }
      case 'destroyVolumes':
        for (const { id, stack } of asked.volumes) this.#volumes.delete(keyOf(roleOf(stack), id));
        return;
      case 'growVolume':
        this.#resize(asked.volume, asked.additionBytes);
        return;
      case 'shrinkVolume':
        this.#resize(asked.volume, -asked.subtractBytes);
    }
  }

  #resize(
    { id, stack }: { readonly id: string; readonly stack: readonly { readonly role: string }[] },
    bytes: number,
  ): void {
    const known = this.#volumes.get(keyOf(roleOf(stack), id));
    if (known !== undefined) this.#set({ ...known, sizeBytes: known.sizeBytes + bytes });
  }

  #set(volume: HeldVolume): void {
    this.#volumes.set(keyOf(volume.role, volume.id), volume);
  }
}

const keyOf = (role: string, id: string): string => `${role}\n${id}`;
const roleOf = (stack: readonly { readonly role: string }[]): string => stack.at(-1)?.role ?? '';
