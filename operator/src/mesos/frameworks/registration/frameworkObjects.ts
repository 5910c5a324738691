import type { z } from 'zod';
import { stableJson } from '../../../../../common/model/hash.ts';
import { type FrameworkId, frameworkId, rolePath } from '../../../../../common/model/ids.ts';
import { parseKey } from '../../../../../common/model/keys.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ObjectKey,
} from '../../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import type { Rng } from '../../../../../common/ports/rng.ts';
import type { FrameworkStatus } from '../../../../../common/schema/crd/framework.ts';
import {
  MESOS_CAPABILITIES,
  type MesosCapability,
} from '../../../../../common/schema/mesos/framework.ts';
import {
  API_VERSION,
  FRAMEWORKS,
  type FrameworkObject,
} from '../../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import type { CacheReader } from '../../../runtime/cache.ts';
import { type ConditionValue } from '../../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../../runtime/rules/progressConditions.ts';
import type { WorkQueue } from '../../../runtime/workQueue.ts';
import { frameworkObjectName } from '../names.ts';
import type { FrameworkPlace, FrameworkProfile } from '../types.ts';
import { writeQueue } from '../writeQueue.ts';
import { NO_OFFER_RULES } from './offerRules.ts';
import { isCopyOf, ownerOfCopy, referenceTo, withSettingsOf } from './sharedSettings.ts';

export type StatusFields = Omit<z.infer<typeof FrameworkStatus>, 'conditions'>;

export interface FrameworkObjectsOptions {
  readonly kube: KubeApi;
  readonly frameworks: CacheReader<FrameworkObject>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
}

interface DesiredObject {
  readonly place: FrameworkPlace;
  readonly profile: FrameworkProfile;
  readonly status: StatusFields;
  readonly onDurable: (() => void) | undefined;
}

interface NewObject {
  readonly profile: FrameworkProfile;
  readonly namespace: string;
  /** The applied Framework whose settings the new object shares. */
  readonly applied: FrameworkObject | undefined;
}

export type CreateOutcome =
  | { readonly kind: 'created'; readonly object: FrameworkObject }
  /** The name belongs to another framework's object. */
  | { readonly kind: 'taken' };

const CONCURRENT_WRITES = 4;
const MAX_WRITES_PER_RUN = 6;
/** Maximum failover timeout that a Framework object can store: one year. */
const MAX_FAILOVER_SECONDS = 31_536_000;
/**
 * Label on the objects that the operator created. The operator only deletes objects with this
 * label.
 */
const MANAGED_BY = { 'app.kubernetes.io/managed-by': 'mezzo' } as const;
const NOT_MANAGED = 'app.kubernetes.io/managed-by!=mezzo';

/** Stores registrations in Framework objects, so that they survive a restart of the operator. */
export class FrameworkObjects {
  readonly #options: FrameworkObjectsOptions;
  readonly #desired = new Map<string, DesiredObject>();
  readonly #queue: WorkQueue;

  constructor(options: FrameworkObjectsOptions) {
    this.#options = options;
    const { clock, rng, log } = options;
    this.#queue = writeQueue({
      clock,
      rng,
      log,
      name: 'frameworkObjects',
      concurrency: CONCURRENT_WRITES,
      write: (key) => this.#write(key),
    });
  }

  stop(): void {
    void this.#queue.stop();
  }

  /**
   * Errors: `invalidObject` if the framework's object cannot be read. The framework would otherwise
   * get a second object, or launch tasks without the settings of the first.
   */
  assertReadable(id: FrameworkId | undefined, profile: FrameworkProfile, namespace: string): void {
    for (const { raw, message } of this.#options.frameworks.unreadable()) {
      const object = raw as Partial<FrameworkObject> & KubeObject;
      const { metadata, spec, status } = object;
      const hasId = id !== undefined && (status?.id ?? spec?.frameworkId) === id;
      if (hasId || isAppliedFor(object, { ...profile, namespace }))
        throw new OperatorError(
          'invalidObject',
          `This version of Mezzo cannot read the Framework object ${metadata.name}: ${message}`,
        );
    }
  }

  /** Lists the objects that users have applied for a subscriber. */
  appliedFor(subscriber: Subscriber): readonly FrameworkObject[] {
    return this.#options.frameworks.list().filter((object) => isAppliedFor(object, subscriber));
  }

  /** Lists the copies whose settings an edit of this object may have outdated, including itself. */
  copiesAffectedBy(edited: FrameworkObject): readonly FrameworkObject[] {
    if (ownerOfCopy(edited) !== undefined) return [edited];
    return isManaged(edited)
      ? []
      : this.#options.frameworks.list().filter((object) => isCopyOf(edited, object));
  }

  /**
   * Asks the API server, because a program that misses its object would lack its settings for good.
   * Errors: `conflict` if an object is applied for the subscriber.
   */
  async assertNoneApplied(subscriber: Subscriber): Promise<void> {
    const { name, namespace } = subscriber;
    const { items } = await this.#options.kube.list<FrameworkObject>(FRAMEWORKS, {
      namespace,
      labelSelector: NOT_MANAGED,
    });
    if (items.some((object) => isAppliedFor(object, subscriber)))
      throw new OperatorError('conflict', `the Framework of ${name} is not cached yet`);
  }

  async adopt(
    object: FrameworkObject,
    id: FrameworkId,
    profile: FrameworkProfile,
  ): Promise<FrameworkObject> {
    // A pending write of the former framework would restore its id.
    this.#desired.delete(`${object.metadata.namespace}/${object.metadata.name}`);
    const adopted = await this.#options.kube.update<FrameworkObject>(FRAMEWORKS, {
      ...object,
      spec: {
        ...withoutOptionalFields(object.spec),
        ...specOf(id, profile),
        ...editedFailover(object),
      },
    });
    // The object may still hold the status of an earlier, completed framework. That status must not
    // apply to the new framework.
    return await this.#options.kube.update<FrameworkObject>(
      FRAMEWORKS,
      { ...adopted, status: firstStatus(id, profile) },
      { subresource: 'status' },
    );
  }

  async create(
    id: FrameworkId,
    { profile, namespace, applied }: NewObject,
  ): Promise<CreateOutcome> {
    const { kube } = this.#options;
    const name = frameworkObjectName(id);
    const spec = specOf(id, profile);
    const wanted: FrameworkObject = {
      apiVersion: API_VERSION,
      kind: FRAMEWORKS.kind,
      metadata: {
        name,
        namespace,
        labels: MANAGED_BY,
        ...(applied && { ownerReferences: [referenceTo(applied)] }),
      },
      spec: applied ? { ...withSettingsOf(applied, spec), ...editedFailover(applied) } : spec,
    };
    try {
      const object = await kube.create(FRAMEWORKS, wanted);
      if (applied === undefined) return { kind: 'created', object };
      const copy = { ...object, status: firstStatus(id, profile) };
      return {
        kind: 'created',
        object: await kube.update(FRAMEWORKS, copy, { subresource: 'status' }),
      };
    } catch (error) {
      if (!isKubeError(error, 'alreadyExists')) throw error;
      // The object may have been created by the previous master, or by an earlier request whose
      // reply was lost.
      const found = await kube.get<FrameworkObject>(FRAMEWORKS, { name, namespace });
      if (found.spec.frameworkId !== id || found.spec.principal !== profile.principal)
        return { kind: 'taken' };
      return { kind: 'created', object: found };
    }
  }

  /**
   * Writes the profile and status if they differ from the stored values. Retries until the write
   * succeeds.
   */
  save(
    place: FrameworkPlace,
    profile: FrameworkProfile,
    status: StatusFields,
    onDurable?: () => void,
  ): void {
    const key = `${place.namespace}/${place.objectName}`;
    const durable = onDurable ?? this.#desired.get(key)?.onDurable;
    this.#desired.set(key, { place, profile, status, onDurable: durable });
    this.#queue.add(key);
  }

  async remove(place: FrameworkPlace): Promise<void> {
    const where = { name: place.objectName, namespace: place.namespace };
    await this.#options.kube.delete(FRAMEWORKS, where, { uid: place.objectUid });
  }

  async #write(key: string): Promise<void> {
    const { kube, frameworks, clock } = this.#options;
    const { namespace, name } = parseKey(key);
    const where: ObjectKey = { namespace, name };
    let object = frameworks.get(where) ?? (await this.#read(where));
    for (let writes = 0; writes < MAX_WRITES_PER_RUN; writes += 1) {
      const desired = this.#desired.get(key);
      if (desired === undefined) return;
      if (object === undefined || object.metadata.uid !== desired.place.objectUid) {
        object = await this.#read(where);
        if (object?.metadata.uid !== desired.place.objectUid) object = undefined;
      }
      const next =
        object && nextWrite(object, desired, isoTime(clock.nowMs()), this.#sourceOf(object));
      if (object === undefined || next === undefined) {
        if (this.#desired.get(key) !== desired) continue;
        this.#desired.delete(key);
        desired.onDurable?.();
        return;
      }
      try {
        object = await kube.update<FrameworkObject>(FRAMEWORKS, next.object, next.options);
      } catch (error) {
        if (!isKubeError(error, 'conflict', 'notFound')) throw error;
        object = await this.#read(where);
      }
    }
    // Another writer keeps reverting the changes, so back off.
    throw new OperatorError(
      'conflict',
      `Framework object ${key}: another writer keeps reverting its changes`,
    );
  }

  /** Returns the applied Framework whose settings a copy follows. */
  #sourceOf(copy: FrameworkObject): FrameworkObject | undefined {
    const { frameworks } = this.#options;
    const where = { namespace: copy.metadata.namespace ?? '', name: ownerOfCopy(copy)?.name ?? '' };
    const applied = frameworks.isUnreadable(where) ? undefined : frameworks.get(where);
    return applied && isCopyOf(applied, copy) ? applied : undefined;
  }

  async #read(where: ObjectKey): Promise<FrameworkObject | undefined> {
    try {
      return await this.#options.kube.get<FrameworkObject>(FRAMEWORKS, where);
    } catch (error) {
      if (isKubeError(error, 'notFound')) return undefined;
      throw error;
    }
  }
}

function nextWrite(
  object: FrameworkObject,
  desired: DesiredObject,
  nowIso: string,
  applied: FrameworkObject | undefined,
):
  | { readonly object: FrameworkObject; readonly options?: { readonly subresource: 'status' } }
  | undefined {
  const { askedFailoverTimeoutSeconds: asked } = desired.status;
  const hasRequestChanged = object.status?.askedFailoverTimeoutSeconds !== asked;
  const spec = {
    ...withoutOptionalFields(applied ? withSettingsOf(applied, object.spec) : object.spec),
    ...specOf(desired.place.id, desired.profile),
    ...(hasRequestChanged ? {} : failoverIn(object)),
  };
  if (stableJson(spec) !== stableJson(object.spec)) return { object: { ...object, spec } };
  const generation = object.metadata.generation ?? 0;
  const conditions = withMainCondition(object.status?.conditions, readyOf(desired.status), {
    kind: 'Framework',
    generation,
    nowIso,
  });
  // The preemption controller writes this field.
  const { reclaim } = object.status ?? {};
  const status = {
    ...desired.status,
    ...(reclaim && { reclaim }),
    observedGeneration: generation,
    conditions,
  };
  if (stableJson(status) === stableJson(object.status ?? {})) return undefined;
  return { object: { ...object, status }, options: { subresource: 'status' } };
}

function readyOf(status: StatusFields): ConditionValue {
  if (status.completed === true)
    return {
      type: 'Ready',
      status: 'False',
      reason: 'Completed',
      message: 'The framework was torn down, or did not come back within its failover time-out.',
    };
  return status.connected === true
    ? {
        type: 'Ready',
        status: 'True',
        reason: 'Connected',
        message: 'Its scheduler is connected.',
      }
    : {
        type: 'Ready',
        status: 'False',
        reason: 'Disconnected',
        message: 'Its scheduler is not connected; its tasks continue until the failover time-out.',
      };
}

/** What identifies a program that has no framework id. */
export interface Subscriber extends Pick<FrameworkProfile, 'name' | 'principal'> {
  readonly namespace: string;
}

function isAppliedFor(
  object: Partial<FrameworkObject> & KubeObject,
  { name, namespace, principal }: Subscriber,
): boolean {
  const { metadata, spec = {} } = object;
  // Templates are only for the principal that their author has named.
  const isForAnybody = spec.principal === undefined && spec.templates === undefined;
  return (
    metadata.namespace === namespace &&
    (spec.frameworkName ?? metadata.name) === name &&
    (isForAnybody || spec.principal === principal) &&
    metadata.deletionTimestamp === undefined &&
    (spec.frameworkId === undefined || !isManaged(object))
  );
}

export const isManaged = ({ metadata }: KubeObject): boolean =>
  Object.entries(MANAGED_BY).every(([label, value]) => metadata.labels?.[label] === value);

/** Converts a failover timeout to the seconds that a Framework object stores. */
export const failoverSeconds = (ms: number): number =>
  Math.min(Math.ceil(ms / 1000), MAX_FAILOVER_SECONDS);

const failoverIn = ({ spec }: FrameworkObject) => ({
  failoverTimeoutSeconds: spec.failoverTimeoutSeconds ?? 0,
});

/**
 * True if a user has set a failover timeout that differs from the timeout the framework requested.
 */
function isFailoverEdited({ spec, status }: FrameworkObject): boolean {
  const { failoverTimeoutSeconds: seconds = 0, frameworkId: id } = spec;
  return seconds !== (status?.askedFailoverTimeoutSeconds ?? (id === undefined ? 0 : seconds));
}

const editedFailover = (object: FrameworkObject) =>
  isFailoverEdited(object) ? failoverIn(object) : {};

/** The requested timeout is stored at once, so that a user's timeout in the spec counts as an edit. */
const firstStatus = (id: FrameworkId, profile: FrameworkProfile): StatusFields => ({
  id,
  connected: false,
  completed: false,
  askedFailoverTimeoutSeconds: failoverSeconds(profile.failoverTimeoutMs),
});

function specOf(id: FrameworkId, profile: FrameworkProfile): FrameworkObject['spec'] {
  return {
    principal: profile.principal,
    roles: [...profile.roles],
    capabilities: [...profile.capabilities].toSorted(),
    failoverTimeoutSeconds: failoverSeconds(profile.failoverTimeoutMs),
    frameworkName: profile.name,
    frameworkId: id,
    user: profile.user,
    ...optionalFieldsOf(profile),
  };
}

const optionalFieldsOf = ({
  hostname,
  webuiUrl,
}: Pick<FrameworkProfile, 'hostname' | 'webuiUrl'>): {
  readonly hostname?: string;
  readonly webuiUrl?: string;
} => ({
  ...(hostname === undefined ? {} : { hostname }),
  ...(webuiUrl === undefined ? {} : { webuiUrl }),
});

/** Removes the optional fields, which the framework may have omitted in this subscription. */
function withoutOptionalFields({
  hostname: _hostname,
  webuiUrl: _webuiUrl,
  ...spec
}: FrameworkObject['spec']): FrameworkObject['spec'] {
  return spec;
}

export function placeOf(object: FrameworkObject): FrameworkPlace | undefined {
  if (object.spec.frameworkId === undefined) return undefined;
  return {
    id: frameworkId(object.spec.frameworkId),
    namespace: object.metadata.namespace ?? '',
    objectName: object.metadata.name,
    objectUid: object.metadata.uid ?? '',
  };
}

export function storedProfile(object: FrameworkObject): FrameworkProfile {
  const { spec, status } = object;
  const asked = status?.askedFailoverTimeoutSeconds ?? spec.failoverTimeoutSeconds ?? 0;
  const known = new Set<string>(MESOS_CAPABILITIES);
  return {
    name: spec.frameworkName ?? object.metadata.name,
    user: spec.user ?? '',
    principal: spec.principal ?? '',
    roles: (spec.roles ?? ['*']).map(rolePath),
    capabilities: new Set(
      (spec.capabilities ?? []).filter((capability): capability is MesosCapability =>
        known.has(capability),
      ),
    ),
    failoverTimeoutMs: asked * 1000,
    ...optionalFieldsOf(spec),
    offerRules: NO_OFFER_RULES,
  };
}
