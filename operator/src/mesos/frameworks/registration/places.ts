import { type FrameworkId, frameworkId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import { hasEnded } from '../../../capacity/ledger.ts';
import type { World } from '../../../runtime/world.ts';
import type { FrameworkProfile } from '../types.ts';
import { type FrameworkObjects, placeOf, type Subscriber } from './frameworkObjects.ts';
import type { Lifecycle } from './lifecycle.ts';
import { isCompleted, type Registration } from './registration.ts';
import type { Registry } from './registry.ts';

export interface PlacesOptions {
  /** Number of lease transitions so far. It is part of every new framework id. */
  readonly epoch: number;
  readonly registry: Pick<Registry, 'find' | 'live' | 'all'>;
  readonly objects: Pick<
    FrameworkObjects,
    'assertReadable' | 'appliedFor' | 'assertNoneApplied' | 'adopt' | 'create'
  >;
  readonly pods: Pick<World['pods'], 'list'>;
  readonly lifecycle: Pick<Lifecycle, 'recover' | 'replace'>;
}

export interface PlaceRequest {
  readonly id: FrameworkId | undefined;
  readonly profile: FrameworkProfile;
  readonly namespace: string;
  /** Set if the program has asked for a new id. */
  readonly newIdKey: string | undefined;
}

type Placed = Result<Registration, string>;

/** The form of the ids that Mezzo assigns. Other ids were invented by a scheduler. */
const ASSIGNED_ID = /^mezzo-\d+-\d+$/;

/** Whether a program without an id gets the id that is stored in the applied Framework. */
const inherits = ({ spec }: FrameworkObject, newIdKey: string | undefined): boolean =>
  spec.inheritTasks ?? newIdKey === undefined;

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
   * Returns the framework that a subscription without an id resumes. That is the one that the same
   * call has created, if its answer was lost, or else an applied one. A connected one is taken over
   * unless another object is free, because the stream of a killed program can stay open for minutes.
   */
  resumedBy(subscriber: Subscriber, newIdKey: string | undefined): Registration | undefined {
    const { objects, registry } = this.#options;
    const isOwn = (known: Registration | undefined): boolean =>
      known?.profile.principal === subscriber.principal;
    const isRepeated = (known: Registration): boolean =>
      known.newIdKey === newIdKey && isOwn(known) && !isCompleted(known.presence);
    const created = newIdKey === undefined ? undefined : registry.all().find(isRepeated);
    if (created !== undefined) return created;
    const all = objects
      .appliedFor(subscriber)
      .filter((object) => inherits(object, newIdKey))
      .map((object) => this.#ownerOf(object));
    const own = all.filter(isOwn);
    const away = own.find((known) => known?.presence.kind === 'disconnected');
    return (
      away ?? (all.every((known) => known?.presence.kind === 'connected') ? own[0] : undefined)
    );
  }

  /**
   * Returns the framework with this id if there is one. Otherwise registers a new framework.
   * Errors: `conflict` if the subscription must be repeated.
   */
  async placeFor(request: PlaceRequest): Promise<Placed> {
    const { id, profile, namespace, newIdKey } = request;
    const { objects, registry } = this.#options;
    objects.assertReadable(id, profile, namespace);
    const known = id === undefined ? undefined : registry.live(id);
    if (known !== undefined) return ok(known);
    const placed = await this.#register(request);
    if (placed.ok) placed.value.newIdKey = newIdKey;
    return placed;
  }

  /**
   * Stores a new framework in a free applied object, or else in a copy of one. It gets an object
   * without settings only if none is applied for it.
   */
  async #register(request: PlaceRequest): Promise<Placed> {
    const { id, profile, namespace, newIdKey } = request;
    const { objects, lifecycle } = this.#options;
    const applied = objects.appliedFor({ ...profile, namespace });
    if (applied.length === 0) {
      await objects.assertNoneApplied({ ...profile, namespace });
      return await this.#create(request, undefined);
    }
    const free = applied.find((object) => this.#isFree(object));
    if (free !== undefined) {
      const former = this.#ownerOf(free);
      if (former !== undefined) lifecycle.replace(former);
      return this.#remember(await objects.adopt(free, id ?? this.#newId(), profile));
    }
    // Mezzo stores each id that it assigns, so this one has ended, and its object has a successor.
    if (id !== undefined && ASSIGNED_ID.test(id)) return refuse('Framework has been removed');
    const shared = applied.find((object) => id !== undefined || !inherits(object, newIdKey));
    if (shared === undefined)
      throw new OperatorError('conflict', `the Framework of ${profile.name} is not free yet`);
    return await this.#create(request, shared);
  }

  async #create(
    { id, profile, namespace }: PlaceRequest,
    applied: FrameworkObject | undefined,
  ): Promise<Placed> {
    const { objects } = this.#options;
    // An earlier master of the same epoch may have assigned the same id.
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const created = await objects.create(id ?? this.#newId(), { profile, namespace, applied });
      if (created.kind === 'created') return this.#remember(created.object);
      if (id !== undefined) break;
    }
    return nameTaken(namespace);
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
  #remember(object: FrameworkObject): Placed {
    this.#options.lifecycle.recover(object);
    const known = this.#ownerOf(object);
    return known === undefined || isCompleted(known.presence)
      ? nameTaken(object.metadata.namespace)
      : ok(known);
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
