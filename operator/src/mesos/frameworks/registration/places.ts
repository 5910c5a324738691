import { type FrameworkId, frameworkId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import { hasEnded } from '../../../capacity/ledger.ts';
import type { World } from '../../../runtime/world.ts';
import type { FrameworkPlace, FrameworkProfile } from '../types.ts';
import { type FrameworkObjects, placeOf, type Subscriber } from './frameworkObjects.ts';
import type { Lifecycle } from './lifecycle.ts';
import { isCompleted, type Registration } from './registration.ts';
import type { Registry } from './registry.ts';

export interface PlacesOptions {
  /** Number of lease transitions so far. It is part of every new framework id. */
  readonly epoch: number;
  readonly registry: Pick<Registry, 'find' | 'live'>;
  readonly objects: Pick<
    FrameworkObjects,
    'assertReadable' | 'appliedFor' | 'assertNoneApplied' | 'claim' | 'create'
  >;
  readonly pods: Pick<World['pods'], 'list'>;
  readonly lifecycle: Pick<Lifecycle, 'recover'>;
}

const nameTaken = (namespace: string | undefined): Result<never, string> =>
  refuse(
    `A Framework object with the same name already exists in namespace '${namespace}' and belongs to another framework`,
  );

/** Finds or creates the object of a subscribing framework, and assigns a new id if needed. */
export class Places {
  readonly #options: PlacesOptions;
  #nextNumber = 0;

  constructor(options: PlacesOptions) {
    this.#options = options;
  }

  /**
   * Returns the applied framework that a subscription without an id resumes. A connected one is
   * taken over unless another object is free, because the stream of a killed program can stay open
   * for minutes.
   */
  resumedBy(subscriber: Subscriber): Registration | undefined {
    const all = this.#options.objects.appliedFor(subscriber).map((object) => this.#ownerOf(object));
    const own = all.filter((known) => known?.profile.principal === subscriber.principal);
    const away = own.find((known) => known?.presence.kind === 'disconnected');
    return (
      away ?? (all.every((known) => known?.presence.kind === 'connected') ? own[0] : undefined)
    );
  }

  /**
   * Uses the Framework object with this id if there is one. Otherwise uses an object created in
   * advance, or creates a new object.
   * Errors: `conflict` if the subscription must be repeated.
   */
  async placeFor(
    id: FrameworkId | undefined,
    profile: FrameworkProfile,
    namespace: string,
  ): Promise<Result<FrameworkPlace, string>> {
    const { objects, registry } = this.#options;
    objects.assertReadable(id, profile, namespace);
    const known = id === undefined ? undefined : registry.live(id);
    if (known !== undefined) return ok(known.place);
    const applied = objects.appliedFor({ ...profile, namespace });
    if (applied.length > 0) return await this.#claim(applied, id, profile);
    await objects.assertNoneApplied({ ...profile, namespace });
    // An earlier master of the same epoch may have assigned the same id.
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const created = await objects.create(id ?? this.#newId(), profile, namespace);
      if (created.kind === 'created') return this.#remember(created.object);
      if (id !== undefined) break;
    }
    return nameTaken(namespace);
  }

  /** Gives the subscriber one of its applied objects. It never gets another, without their settings. */
  async #claim(
    applied: readonly FrameworkObject[],
    id: FrameworkId | undefined,
    profile: FrameworkProfile,
  ): Promise<Result<FrameworkPlace, string>> {
    const free = applied.find((object) => this.#isFree(object));
    if (free === undefined) {
      if (id !== undefined) return refuse('Framework has been removed');
      throw new OperatorError('conflict', `the Framework of ${profile.name} is not free yet`);
    }
    const former = this.#ownerOf(free);
    if (former !== undefined) former.isReplaced = true;
    return this.#remember(await this.#options.objects.claim(free, id ?? this.#newId(), profile));
  }

  /** A completed id stays in its object until its tasks are stopping, so that a new leader stops them. */
  #isFree(object: FrameworkObject): boolean {
    const former = this.#ownerOf(object);
    if (former === undefined) return true;
    const isLeft = (pod: Pod): boolean =>
      pod.metadata.annotations?.[ANNOTATION.frameworkId] === former.place.id &&
      pod.metadata.namespace === former.place.namespace &&
      pod.metadata.deletionTimestamp === undefined &&
      !hasEnded(pod);
    return former.presence.kind === 'completed' && !this.#options.pods.list().some(isLeft);
  }

  /** Returns the framework of an object. An id that was copied from another object does not count. */
  #ownerOf(object: FrameworkObject): Registration | undefined {
    const place = placeOf(object);
    const known = place && this.#options.registry.find(place.id);
    return known?.place.objectUid === place?.objectUid ? known : undefined;
  }

  /** Registers the object's framework, unless the watch has already reported the object. */
  #remember(object: FrameworkObject): Result<FrameworkPlace, string> {
    this.#options.lifecycle.recover(object);
    const known = this.#ownerOf(object);
    return known === undefined || isCompleted(known.presence)
      ? nameTaken(object.metadata.namespace)
      : ok(known.place);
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
