import type { FrameworkId } from '../../../../../common/model/ids.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import type { OperationStatuses } from '../accept/operationStatuses.ts';
import type { Tasks } from '../status/tasks.ts';
import type { FrameworkHubOptions } from '../types.ts';
import type { CompletedFrameworks } from './completedFrameworks.ts';
import { placeOf, storedProfile } from './frameworkObjects.ts';
import type { FrameworkSaves } from './frameworkSaves.ts';
import type { OpenRoles } from './openRoles.ts';
import {
  editedFailoverMs,
  isCompleted,
  newRegistration,
  type Registration,
  recoveryDelayMs,
  tolerationsOf,
} from './registration.ts';
import type { Registry } from './registry.ts';

export interface LifecycleOptions
  extends Pick<FrameworkHubOptions, 'clock' | 'config' | 'log' | 'scheduling'> {
  readonly registry: Pick<Registry, 'live' | 'find' | 'all' | 'add' | 'forget'>;
  readonly openRoles: Pick<OpenRoles, 'apply'>;
  readonly saves: Pick<FrameworkSaves, 'now' | 'soon' | 'followEdit'>;
  readonly completed: CompletedFrameworks;
  readonly tasks: Pick<Tasks, 'pause' | 'abandon'>;
  readonly operations: Pick<OperationStatuses, 'recover' | 'forget'>;
}

/** Handles disconnection, failover time-out, removal and recovery of frameworks. */
export class Lifecycle {
  readonly #options: LifecycleOptions;

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  /** Handles a closed stream: stops offers and starts the failover timeout. */
  disconnect(id: FrameworkId): void {
    const { registry, scheduling, tasks, log, saves } = this.#options;
    const registration = registry.live(id);
    if (registration?.presence.kind !== 'connected') return;
    registration.presence.session.cancelHeartbeat();
    scheduling.unregister(id);
    tasks.pause(id);
    log.info('framework disconnected', { framework: id });
    this.#awaitReturn(registration, registration.failoverTimeoutMs);
    saves.now(id);
  }

  /**
   * Completes a framework: closes its stream, stores the completion, and then ends its tasks. If
   * `message` is given, it is sent as an ERROR event before the stream closes.
   */
  complete(id: FrameworkId, message: string | undefined): void {
    const { registry, scheduling, tasks, operations, completed, saves } = this.#options;
    const registration = registry.live(id);
    if (registration === undefined) return;
    const { presence } = registration;
    if (presence.kind === 'connected') {
      presence.session.cancelHeartbeat();
      if (message !== undefined) presence.session.sink.send({ type: 'ERROR', error: { message } });
      presence.session.sink.end();
    }
    if (presence.kind === 'disconnected') presence.cancelTimer();
    scheduling.unregister(id);
    tasks.pause(id);
    operations.forget(id);
    registration.presence = { kind: 'completing' };
    completed.add(id);
    saves.now(id, () => {
      registration.presence = { kind: 'completed' };
      tasks.abandon(id);
      completed.forgetOldest();
    });
  }

  /**
   * Registers a framework from its Framework object, and waits for the framework to connect. The
   * object was created by the previous master or by a user.
   */
  recover(object: FrameworkObject): void {
    const { clock, config, registry, operations, saves } = this.#options;
    const place = placeOf(object);
    if (place === undefined || registry.find(place.id) !== undefined) return;
    // Adopting a Framework writes the spec first, so the status may still be that of the former
    // framework.
    if (object.status?.completed === true && (object.status.id ?? place.id) !== place.id) return;
    const profile = storedProfile(object);
    const registration = newRegistration(place, profile, object, { kind: 'completed' });
    registry.add(registration);
    if (object.status?.completed === true) {
      // Its last Pod may have gone before the former master saved that, and no change follows.
      if (Object.keys(object.status.tasks ?? {}).length > 0) saves.soon(place.id);
      return;
    }
    for (const { message = '', ...asked } of object.status?.failedOperations ?? [])
      operations.recover(place.id, asked, { state: 'OPERATION_FAILED', message });
    const delayMs = recoveryDelayMs(
      object,
      registration.failoverTimeoutMs,
      clock.nowMs(),
      config.recoveryGraceMs,
    );
    const storedMs = Date.parse(object.status?.disconnectedAt ?? '');
    this.#awaitReturn(registration, delayMs, Number.isNaN(storedMs) ? undefined : storedMs);
    saves.soon(place.id);
  }

  /** Notes that the object of a completed framework now goes to another id. */
  replace(former: Registration): void {
    former.isReplaced = true;
    this.#keepWithoutObject(former.place.id);
  }

  /** Processes a change of a Framework object. */
  observe(event: CacheEvent<FrameworkObject>): void {
    const { completed, registry, saves, scheduling } = this.#options;
    const { kind, object } = event;
    if (kind === 'modified' && event.previous.metadata.generation !== object.metadata.generation)
      saves.followEdit(object);
    const place = placeOf(object);
    if (place === undefined) return;
    const registration = registry.find(place.id);
    const ours = registration?.place.objectUid === place.objectUid;
    if (kind === 'deleted') {
      completed.onDeleted(place.objectUid);
      if (ours) this.#onObjectDeleted(registration);
    } else if (registration === undefined) this.recover(object);
    else if (ours) {
      registration.podTemplate = object.spec.podTemplate;
      registration.templates = object.spec.templates;
      scheduling.tolerate(place.id, tolerationsOf(registration));
      if (registration.tier !== object.spec.tier) {
        registration.tier = object.spec.tier;
        this.#options.openRoles.apply(registration);
      }
      this.#applyFailoverTimeout(registration, editedFailoverMs(registration, object));
    }
  }

  /**
   * Cuts all streams when the master stops, so that the frameworks reconnect to the next master.
   */
  stop(): void {
    const { registry, scheduling } = this.#options;
    for (const { presence, place } of registry.all()) {
      registry.forget(place.id);
      if (presence.kind === 'disconnected') presence.cancelTimer();
      if (presence.kind !== 'connected') continue;
      presence.session.cancelHeartbeat();
      scheduling.unregister(place.id);
      presence.session.sink.cut('the master stops');
    }
  }

  /**
   * Applies a failover timeout that a user has edited. If the framework is currently disconnected,
   * the new timeout applies to that disconnection too.
   */
  #applyFailoverTimeout(registration: Registration, failoverTimeoutMs: number | undefined): void {
    if (failoverTimeoutMs === undefined) return;
    registration.failoverTimeoutMs = failoverTimeoutMs;
    const { presence } = registration;
    if (presence.kind !== 'disconnected') return;
    presence.cancelTimer();
    const leftMs = presence.sinceMs + failoverTimeoutMs - this.#options.clock.nowMs();
    this.#awaitReturn(registration, Math.max(leftMs, 0), presence.sinceMs);
  }

  /** Deleting the object removes the framework. */
  #onObjectDeleted(registration: Registration): void {
    const { completed, registry, tasks } = this.#options;
    const { id } = registration.place;
    if (isCompleted(registration.presence)) {
      registry.forget(id);
      completed.forget(id);
      return;
    }
    this.complete(id, 'Framework was removed: its Framework object was deleted');
    registration.presence = { kind: 'completed' };
    tasks.abandon(id);
    this.#keepWithoutObject(id);
  }

  #keepWithoutObject(id: FrameworkId): void {
    const { completed, registry } = this.#options;
    for (const oldest of completed.addWithoutObject(id)) registry.forget(oldest);
  }

  #awaitReturn(registration: Registration, delayMs: number, sinceMs?: number): void {
    const { id } = registration.place;
    const { clock, log } = this.#options;
    const cancelTimer = clock.setTimer(delayMs, () => {
      log.info('framework did not come back in time', { framework: id, delayMs });
      this.complete(id, undefined);
    });
    const since = sinceMs ?? clock.nowMs();
    registration.presence = { kind: 'disconnected', sinceMs: since, cancelTimer };
  }
}
