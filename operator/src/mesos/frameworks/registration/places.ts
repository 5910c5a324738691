import { type FrameworkId, frameworkId } from '../../../../../common/model/ids.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { FrameworkPlace, FrameworkProfile } from '../types.ts';
import { type FrameworkObjects, placeOf } from './frameworkObjects.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Registry } from './registry.ts';

export interface PlacesOptions {
  /** Number of lease transitions so far. It is part of every new framework id. */
  readonly epoch: number;
  readonly registry: Pick<Registry, 'find' | 'live'>;
  readonly objects: Pick<FrameworkObjects, 'assertReadable' | 'findPremade' | 'claim' | 'create'>;
  readonly lifecycle: Pick<Lifecycle, 'recover'>;
}

/** Finds or creates the object of a subscribing framework, and assigns a new id if needed. */
export class Places {
  readonly #options: PlacesOptions;
  #nextNumber = 0;

  constructor(options: PlacesOptions) {
    this.#options = options;
  }

  /**
   * Uses the Framework object with this id if there is one. Otherwise uses an object created in
   * advance, or creates a new object. Returns undefined if the object's name belongs to another
   * framework.
   */
  async placeFor(
    id: FrameworkId | undefined,
    profile: FrameworkProfile,
    namespace: string,
  ): Promise<FrameworkPlace | undefined> {
    const { objects, registry } = this.#options;
    objects.assertReadable(id, profile, namespace);
    const known = id === undefined ? undefined : registry.live(id);
    if (known !== undefined) return known.place;
    const premade = objects.findPremade(profile, namespace);
    if (premade !== undefined)
      return this.#remember(await objects.claim(premade, id ?? this.#newId(), profile));
    // An earlier master of the same epoch may have assigned the same id.
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const created = await objects.create(id ?? this.#newId(), profile, namespace);
      if (created.kind === 'created') return this.#remember(created.object);
      if (id !== undefined) return undefined;
    }
    return undefined;
  }

  /** Registers the object's framework, unless the watch has already reported the object. */
  #remember(object: FrameworkObject): FrameworkPlace | undefined {
    const { lifecycle, registry } = this.#options;
    lifecycle.recover(object);
    const place = placeOf(object);
    return place && registry.live(place.id)?.place;
  }

  #newId(): FrameworkId {
    for (;;) {
      const number = String(this.#nextNumber).padStart(4, '0');
      this.#nextNumber += 1;
      const id = frameworkId(`mezzo-${this.#options.epoch}-${number}`);
      if (this.#options.registry.find(id) === undefined) return id;
    }
  }
}
