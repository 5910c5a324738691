import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { JSON_TYPE, type WireType } from '../../../../../common/http/mediaType.ts';
import { encodeJsonRecord, frameRecord } from '../../../../../common/http/recordIo.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import { OPERATOR_EVENT_CODEC } from '../../../../../common/schema/mesos/operatorCodec.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import type { ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { mapInSteps } from '../../../runtime/inSlices.ts';
import { inViewSlices } from '../../../views/gatherViews.ts';
import { packRecord, type StoredRecord, storedAsIs } from '../../streams/storedRecord.ts';
import type { ClusterEvent } from './diffEvents.ts';
import { jsonTexts } from './jsonTexts.ts';
import { getState, v1Agent, v1Framework, v1FrameworkInfo, v1NewestStatus, v1Task } from './v1.ts';
import { type Visibility, visibilityFor, visiblePart } from './visibility.ts';
import { type ViewEvents, visibleEvents } from './visibleEvents.ts';

export interface ObservedChange extends ViewEvents {
  readonly view: ClusterView;
  /** Tasks that have left the view. */
  readonly departed: readonly ViewedTask[];
}

interface UpdateOptions {
  readonly access: AccessReviewer;
  readonly clock: Clock;
  readonly heartbeatSeconds: number;
}

/**
 * A view of the cluster, and the events since the previous view. Each result is encoded once and
 * shared by all callers with the same permissions.
 */
export class ClusterUpdate {
  readonly #change: ObservedChange;
  readonly #options: UpdateOptions;
  readonly #made = new Map<string, Promise<unknown>>();

  constructor(change: ObservedChange, options: UpdateOptions) {
    this.#change = change;
    this.#options = options;
  }

  /**
   * Returns the SUBSCRIBED event, which contains everything that the caller may see. Rejects with
   * `ReviewUnavailable` if permissions cannot be checked.
   */
  async snapshot(principal: Principal, type: WireType): Promise<StoredRecord> {
    const visibility = await this.#visibility('view', [], principal);
    return await this.#once(`snapshot ${type} ${visibility.key}`, () =>
      inViewSlices(this.#snapshotSteps(visibility, type), this.#options.clock),
    );
  }

  /**
   * Whether the caller may see the whole cluster. Rejects with `ReviewUnavailable` if permissions
   * cannot be checked.
   */
  async isWholeFor(principal: Principal): Promise<boolean> {
    return (await this.#visibility('view', [], principal)).isWhole;
  }

  /**
   * Returns the events that the caller may see, in order. Rejects with `ReviewUnavailable` if
   * permissions cannot be checked.
   */
  async records(principal: Principal, type: WireType): Promise<readonly StoredRecord[]> {
    // Removed tasks need the same permissions as current tasks.
    const visibility = await this.#visibility('events', this.#change.departed, principal);
    return await this.#once(`events ${type} ${visibility.key}`, () =>
      inViewSlices(this.#recordSteps(visibility, type), this.#options.clock),
    );
  }

  #visibility(
    what: string,
    departed: readonly ViewedTask[],
    principal: Principal,
  ): Promise<Visibility> {
    return this.#once(`${what} for ${JSON.stringify(principal)}`, () =>
      visibilityFor(this.#change.view, principal, this.#options.access, departed),
    );
  }

  /** Shares one result among all callers; a failure is not cached. */
  #once<T>(name: string, make: () => Promise<T>): Promise<T> {
    const known = this.#made.get(name) as Promise<T> | undefined;
    if (known !== undefined) return known;
    const made = make();
    this.#made.set(name, made);
    made.catch(() => this.#made.delete(name));
    return made;
  }

  *#snapshotSteps(visibility: Visibility, type: WireType): Generator<void, StoredRecord> {
    const get_state = getState(yield* visiblePart(this.#change.view, visibility));
    const subscribed = { get_state, heartbeat_interval_seconds: this.#options.heartbeatSeconds };
    const event = { type: 'SUBSCRIBED', subscribed };
    return yield* packRecord(
      type === JSON_TYPE ? jsonTexts(event) : [yield* OPERATOR_EVENT_CODEC.toProtoInSteps(event)],
    );
  }

  *#recordSteps(visibility: Visibility, type: WireType): Generator<void, readonly StoredRecord[]> {
    const visible = yield* visiblePart(this.#change.view, visibility);
    const nowMs = this.#options.clock.nowMs();
    return yield* mapInSteps(visibleEvents(this.#change, visibility, visible), (event) =>
      storedAsIs(recordOf(toWireEvent(event, visible, nowMs), type)),
    );
  }
}

export const recordOf = (event: WireObject, type: WireType): Buffer =>
  type === JSON_TYPE
    ? Buffer.from(encodeJsonRecord(event), 'latin1')
    : frameRecord(OPERATOR_EVENT_CODEC.toProto(event));

function toWireEvent(event: ClusterEvent, view: ClusterView, nowMs: number): WireObject {
  switch (event.kind) {
    case 'TASK_ADDED':
      return { type: event.kind, task_added: { task: v1Task(event.task) } };
    case 'TASK_UPDATED':
      return {
        type: event.kind,
        task_updated: {
          framework_id: { value: event.task.framework },
          status: v1NewestStatus(event.task, nowMs),
          state: event.task.state,
        },
      };
    case 'AGENT_ADDED':
      return { type: event.kind, agent_added: { agent: v1Agent(event.agent, view) } };
    case 'AGENT_REMOVED':
      return { type: event.kind, agent_removed: { agent_id: { value: event.agent.id } } };
    case 'FRAMEWORK_ADDED':
      return {
        type: event.kind,
        framework_added: { framework: v1Framework(event.framework, view) },
      };
    case 'FRAMEWORK_UPDATED':
      return {
        type: event.kind,
        framework_updated: { framework: v1Framework(event.framework, view) },
      };
    case 'FRAMEWORK_REMOVED':
      return {
        type: event.kind,
        framework_removed: { framework_info: v1FrameworkInfo(event.framework) },
      };
  }
}
