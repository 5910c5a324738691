import type { FrameworkId } from '../../../../../common/model/ids.ts';
import type { SchedulerEvent } from '../../../../../common/schema/mesos/event.ts';
import type { Audience } from '../status/audience.ts';
import type { CallCounts } from '../types.ts';
import { isCompleted, type Registration } from './registration.ts';

/** The frameworks known to the master, and the streams of the connected ones. */
export class Registry {
  readonly #counts: Pick<CallCounts, 'sent'> | undefined;
  readonly #known = new Map<FrameworkId, Registration>();

  constructor(counts: Pick<CallCounts, 'sent'> | undefined) {
    this.#counts = counts;
  }

  /** A known framework that is not completed. */
  live(id: FrameworkId): Registration | undefined {
    const registration = this.#known.get(id);
    return registration === undefined || isCompleted(registration.presence)
      ? undefined
      : registration;
  }

  /** Any known framework, including completed ones. */
  find(id: FrameworkId): Registration | undefined {
    return this.#known.get(id);
  }

  all(): readonly Registration[] {
    return [...this.#known.values()];
  }

  connected(): readonly Registration[] {
    return this.all().filter((registration) => registration.presence.kind === 'connected');
  }

  add(registration: Registration): void {
    this.#known.set(registration.place.id, registration);
  }

  forget(id: FrameworkId): void {
    this.#known.delete(id);
  }

  /** Sends an event to the framework; false when it is not connected. */
  send(id: FrameworkId, event: SchedulerEvent): boolean {
    const presence = this.#known.get(id)?.presence;
    if (presence?.kind !== 'connected') return false;
    presence.session.sink.send(event);
    this.#counts?.sent(event);
    return true;
  }

  /** Decides whether to send updates for a framework's tasks in the given namespace. */
  audience(id: FrameworkId, namespace: string): Audience {
    const registration = this.#known.get(id);
    if (registration === undefined || registration.place.namespace !== namespace)
      return { kind: 'unknown' };
    if (registration.presence.kind === 'completed') return { kind: 'completed' };
    return { kind: 'known', capabilities: registration.profile.capabilities };
  }
}
