import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import type { FrameworkId } from '../../../../../common/model/ids.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type {
  MesosOperationState,
  WireOperationStatus,
} from '../../../../../common/schema/mesos/event.ts';
import { uuidToBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import { updateUuid } from '../names.ts';
import { type PendingUpdate, resendUntilAcknowledged, stopResending } from '../resend.ts';

export interface OperationStatusesOptions {
  readonly clock: Clock;
  /** Sends one status; false when the framework is not connected. */
  readonly deliver: (framework: FrameworkId, status: WireOperationStatus) => boolean;
  /**
   * Stores a framework's `failures` after they change, then calls `onStored`. Finished operations
   * are stored on their Reservation objects instead.
   */
  readonly store: (framework: FrameworkId) => void;
  /**
   * Called when an operation is acknowledged or its framework has completed. The operation's
   * records can then be removed.
   */
  readonly onOver: (uuid: string) => void;
}

/** An operation to which its framework gave an id. */
export interface RequestedOperation {
  /** Unique name. */
  readonly operation: string;
  readonly id: string;
  readonly agent: string;
}

/** The outcome of an operation. */
export interface OperationEnd {
  readonly state: Extract<MesosOperationState, 'OPERATION_FINISHED' | 'OPERATION_FAILED'>;
  readonly message?: string;
}

interface TrackedOperation extends RequestedOperation, PendingUpdate {
  readonly uuid: string;
  /** Undefined while the operation is in progress. */
  end: OperationEnd | undefined;
  /** True once the outcome is durable. It is not sent before then. */
  isStored: boolean;
}

/** Maximum number of operations tracked per framework. The oldest is dropped first. */
const MAX_REMEMBERED = 1_000;
/**
 * Maximum number of acknowledged operations to remember. They must be remembered because the cache
 * may still show their records.
 */
const MAX_ACKNOWLEDGED = 10_000;

/**
 * Returns the uuid for an operation's status. The uuid is derived from the operation, so it is the
 * same after a restart.
 */
export const operationUuid = (framework: string, operation: string): string =>
  updateUuid(framework, operation);

/**
 * Sends status updates for operations that have an id. An outcome is resent until it is
 * acknowledged, even after a change of master. If the master itself refuses an operation, the
 * status has no uuid and is sent once.
 * Source: Mesos `docs/operation-reconciliation.md`.
 */
export class OperationStatuses {
  readonly #options: OperationStatusesOptions;
  /** Tracked operations by framework, then by uuid. */
  readonly #frameworks = new Map<FrameworkId, Map<string, TrackedOperation>>();
  readonly #over = new BoundedMap<string, true>(MAX_ACKNOWLEDGED);
  #underWay = 0;

  constructor(options: OperationStatusesOptions) {
    this.#options = options;
  }

  /** Number of operations in progress, across all frameworks. */
  get underWay(): number {
    return this.#underWay;
  }

  /** Reports that the master refused an operation. The status is sent once and names no agent. */
  refuse(framework: FrameworkId, id: string, message: string): void {
    this.#options.deliver(framework, {
      operation_id: { value: id },
      state: 'OPERATION_ERROR',
      message,
    });
  }

  begin(framework: FrameworkId, asked: RequestedOperation): void {
    this.#add(framework, asked, undefined);
    this.#underWay += 1;
  }

  /** Records the outcome of an operation in progress. */
  finish(framework: FrameworkId, operation: string, end: OperationEnd): void {
    const tracked = this.#frameworks.get(framework)?.get(operationUuid(framework, operation));
    if (tracked === undefined || tracked.end !== undefined) return;
    this.#underWay -= 1;
    tracked.end = end;
    tracked.isStored = end.state === 'OPERATION_FINISHED';
    if (tracked.isStored) this.#send(framework, tracked);
    else this.#options.store(framework);
  }

  /** Adds an outcome that the previous master has not delivered; ignores known operations. */
  recover(framework: FrameworkId, asked: RequestedOperation, end: OperationEnd): void {
    const uuid = operationUuid(framework, asked.operation);
    if (this.#over.has(uuid) || this.#frameworks.get(framework)?.has(uuid) === true) return;
    this.#send(framework, this.#add(framework, asked, end));
  }

  /** Stops resending if the uuid matches; any other acknowledgement is ignored, as in Mesos. */
  acknowledge(framework: FrameworkId, id: string, uuid: string): boolean {
    const tracked = this.#frameworks.get(framework)?.get(uuid);
    if (tracked?.id !== id || tracked.end === undefined || !tracked.isStored) return false;
    this.#end(framework, tracked);
    return true;
  }

  isOver(framework: string, operation: string): boolean {
    return this.#over.has(operationUuid(framework, operation));
  }

  known(framework: FrameworkId): readonly (RequestedOperation & {
    readonly state: MesosOperationState;
  })[] {
    return [...(this.#frameworks.get(framework)?.values() ?? [])].map(
      ({ operation, id, agent, end, isStored }) => ({
        operation,
        id,
        agent,
        state: end !== undefined && isStored ? end.state : 'OPERATION_PENDING',
      }),
    );
  }

  /** Failed operations that the framework has not acknowledged, oldest first. */
  failures(
    framework: FrameworkId,
  ): readonly (RequestedOperation & { readonly message?: string })[] {
    return [...(this.#frameworks.get(framework)?.values() ?? [])].flatMap(
      ({ operation, id, agent, end }) =>
        end?.state === 'OPERATION_FAILED'
          ? [
              {
                operation,
                id,
                agent,
                ...(end.message === undefined ? {} : { message: end.message }),
              },
            ]
          : [],
    );
  }

  /** Called when all `failures` of the framework have been stored. */
  onStored(framework: FrameworkId): void {
    for (const tracked of this.#frameworks.get(framework)?.values() ?? []) {
      if (tracked.end === undefined || tracked.isStored) continue;
      tracked.isStored = true;
      this.#send(framework, tracked);
    }
  }

  /** Sends all unacknowledged updates after the framework has connected. */
  resume(framework: FrameworkId): void {
    for (const tracked of this.#frameworks.get(framework)?.values() ?? []) {
      tracked.attempts = 0;
      this.#send(framework, tracked);
    }
  }

  /** Drops all operations of a completed framework. */
  forget(framework: FrameworkId): void {
    for (const tracked of this.#frameworks.get(framework)?.values() ?? [])
      this.#end(framework, tracked);
    this.#frameworks.delete(framework);
  }

  stop(): void {
    for (const all of this.#frameworks.values())
      for (const tracked of all.values()) stopResending(tracked);
    this.#frameworks.clear();
  }

  #add(
    framework: FrameworkId,
    asked: RequestedOperation,
    end: OperationEnd | undefined,
  ): TrackedOperation {
    const { operation, id, agent } = asked;
    const uuid = operationUuid(framework, operation);
    const tracked: TrackedOperation = {
      operation,
      id,
      agent,
      uuid,
      end,
      isStored: end !== undefined,
      attempts: 0,
      cancel: undefined,
    };
    const all = this.#frameworks.get(framework) ?? new Map<string, TrackedOperation>();
    this.#frameworks.set(framework, all);
    all.set(uuid, tracked);
    const [oldest] = all.values();
    if (all.size > MAX_REMEMBERED && oldest !== undefined) this.#end(framework, oldest);
    return tracked;
  }

  #end(framework: FrameworkId, tracked: TrackedOperation): void {
    stopResending(tracked);
    if (tracked.end === undefined) this.#underWay -= 1;
    this.#frameworks.get(framework)?.delete(tracked.uuid);
    this.#over.set(tracked.uuid, true);
    this.#options.onOver(tracked.uuid);
    if (tracked.end?.state === 'OPERATION_FAILED') this.#options.store(framework);
  }

  #send(framework: FrameworkId, tracked: TrackedOperation): void {
    const { id, uuid, agent, end } = tracked;
    if (end === undefined || !tracked.isStored) return;
    resendUntilAcknowledged(this.#options.clock, tracked, () =>
      this.#options.deliver(framework, {
        operation_id: { value: id },
        ...end,
        uuid: { value: uuidToBase64(uuid) },
        agent_id: { value: agent },
      }),
    );
  }
}
