import type { FrameworkId } from '../../../../../common/model/ids.ts';
import type { CallOf } from '../../../../../common/schema/mesos/call.ts';
import type { SchedulerEvent } from '../../../../../common/schema/mesos/event.ts';
import { uuidFromBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import type { FrameworkHubOptions } from '../types.ts';
import type { OperationStatuses } from './operationStatuses.ts';

export interface OperationCallsOptions extends Pick<FrameworkHubOptions, 'counts'> {
  readonly operations: Pick<OperationStatuses, 'acknowledge' | 'known'>;
  readonly send: (id: FrameworkId, event: SchedulerEvent) => boolean;
  /** True shortly after a restart, while operations of the previous master may be unknown. */
  readonly isQuiet: () => boolean;
}

type Question = CallOf<'RECONCILE_OPERATIONS'>['body']['operations'][number];

/** Handles subscribed frameworks' calls about operations that have an id. */
export class OperationCalls {
  readonly #options: OperationCallsOptions;

  constructor(options: OperationCallsOptions) {
    this.#options = options;
  }

  acknowledge(id: FrameworkId, body: CallOf<'ACKNOWLEDGE_OPERATION_STATUS'>['body']): void {
    const { counts, operations } = this.#options;
    const uuid = uuidFromBase64(body.uuid);
    const isValid = uuid !== undefined && operations.acknowledge(id, body.operation_id.value, uuid);
    counts?.judged('operation_status_update_acknowledgements', isValid);
  }

  /** Answers RECONCILE_OPERATIONS. An empty list means all operations. The answers have no uuid. */
  reconcile(id: FrameworkId, questions: readonly Question[]): void {
    const { isQuiet, operations, send } = this.#options;
    const known = new Map(
      operations.known(id).map((operation) => [operation.id, operation] as const),
    );
    const asked =
      questions.length > 0
        ? questions
        : [...known.keys()].map((value) => ({ operation_id: { value }, agent_id: undefined }));
    for (const { operation_id, agent_id } of asked) {
      const found = known.get(operation_id.value);
      const agent = found?.agent ?? agent_id?.value;
      const stateOfUnknown = isQuiet() ? 'OPERATION_RECOVERING' : 'OPERATION_UNKNOWN';
      send(id, {
        type: 'UPDATE_OPERATION_STATUS',
        update_operation_status: {
          status: {
            operation_id: { value: operation_id.value },
            state: found?.state ?? stateOfUnknown,
            message: 'Reconciliation: Latest operation state',
            ...(agent === undefined ? {} : { agent_id: { value: agent } }),
          },
        },
      });
    }
  }
}
