import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';
import { stateOf, TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { type ExecutorEntry, isExecutorAlive } from './executorEntry.ts';
import type { ExecutorLinks } from './executorLinks.ts';
import { hasNoUpdate } from './executorRecord.ts';

export interface ExecutorPresenceOptions {
  readonly clock: Clock;
  readonly links: Pick<ExecutorLinks, 'endpointOf' | 'sessionOf'>;
  /** Called when the executor has not subscribed within the time limit. */
  readonly onMissing: (entry: ExecutorEntry, limitMs: number) => void;
}

/** Source: Mesos `src/slave/flags.cpp`, `executor_registration_timeout`. */
export const FIRST_LIMIT_MS = 60_000;
/** The same limit as in the executor's `MESOS_RECOVERY_TIMEOUT`. */
export const RETURN_LIMIT_MS = 15 * 60_000;

/** Limits how long a running executor may stay unsubscribed while its node agent is connected. */
export class ExecutorPresence {
  readonly #options: ExecutorPresenceOptions;
  /** Timers by Pod uid. */
  readonly #timers = new Map<string, CancelTimer>();

  constructor(options: ExecutorPresenceOptions) {
    this.#options = options;
  }

  observe(entry: ExecutorEntry): void {
    const uid = entry.pod.metadata.uid ?? '';
    if (!this.#isMissing(entry)) {
      this.#timers.get(uid)?.();
      this.#timers.delete(uid);
      return;
    }
    if (this.#timers.has(uid)) return;
    const isNew = [...entry.view.tasks.values()].every(hasNoUpdate);
    const limitMs = isNew ? FIRST_LIMIT_MS : RETURN_LIMIT_MS;
    const check = (): void => {
      this.#timers.delete(uid);
      if (this.#isMissing(entry)) this.#options.onMissing(entry, limitMs);
    };
    this.#timers.set(uid, this.#options.clock.setTimer(limitMs, check));
  }

  stop(): void {
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  #isMissing(entry: ExecutorEntry): boolean {
    const { links } = this.#options;
    const { agent, pod } = entry;
    return (
      isExecutorAlive(entry) &&
      stateOf(pod, TASK_CONTAINER)?.running !== undefined &&
      links.endpointOf(agent) !== undefined &&
      links.sessionOf(agent, pod.metadata.uid ?? '') === undefined
    );
  }
}
