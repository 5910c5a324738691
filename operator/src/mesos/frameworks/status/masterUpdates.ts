import type { FrameworkId } from '../../../../../common/model/ids.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { SchedulerEvent, WireTaskStatus } from '../../../../../common/schema/mesos/event.ts';
import type { CallCounts } from '../types.ts';
import { stateFor } from './endings.ts';
import type { RefusedTask } from './refusedTask.ts';

export interface MasterUpdatesOptions {
  readonly clock: Clock;
  readonly send: (framework: FrameworkId, event: SchedulerEvent) => boolean;
  readonly isPartitionAware: (framework: FrameworkId) => boolean;
  readonly counts?: Pick<CallCounts, 'refused'> | undefined;
}

/**
 * Sends task updates that originate in the master. They are sent once and have no uuid, so they are
 * not acknowledged.
 */
export class MasterUpdates {
  readonly #options: MasterUpdatesOptions;

  constructor(options: MasterUpdatesOptions) {
    this.#options = options;
  }

  /**
   * Sends an update. Pass the state that a partition-aware framework would get; the state is
   * converted for other frameworks.
   */
  send(
    id: FrameworkId,
    status: Pick<WireTaskStatus, 'task_id' | 'state' | 'reason' | 'message' | 'agent_id'>,
  ): void {
    const { clock, isPartitionAware, send } = this.#options;
    const state = stateFor(status.state, isPartitionAware(id));
    const timestamp = clock.nowMs() / 1000;
    send(id, {
      type: 'UPDATE',
      update: { status: { ...status, state, source: 'SOURCE_MASTER', timestamp } },
    });
  }

  /** Reports that the task will not run. */
  refuse(id: FrameworkId, agent: string | undefined, refused: RefusedTask): void {
    const { counts, isPartitionAware } = this.#options;
    counts?.refused(stateFor(refused.state, isPartitionAware(id)), refused.reason);
    this.send(id, {
      task_id: { value: refused.task },
      state: refused.state,
      reason: refused.reason,
      message: refused.message,
      ...(agent === undefined ? {} : { agent_id: { value: agent } }),
    });
  }
}
