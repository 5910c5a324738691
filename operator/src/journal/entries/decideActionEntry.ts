import type { Resources } from '../../../../common/model/resources.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { MAX_ID_LENGTH } from '../../../../common/schema/mesos/framework.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { ActingCall, ActingFramework, FrameworkAction } from '../../mesos/frameworks/types.ts';
import type { ReservationOperation } from '../../reservations/planOperation.ts';
import type { VolumeOperation, VolumeRequest } from '../../reservations/planVolume.ts';

export interface ActionEntryInput {
  readonly framework: ActingFramework;
  readonly action: FrameworkAction;
  readonly nowMs: number;
  readonly scheduler: string;
}

type Operation = ReservationOperation | VolumeOperation;

/** Returns the journal entry for a framework's action. Task launches are not covered. */
export function decideActionEntry(acted: ActionEntryInput): JournalEntry {
  const { framework, action, nowMs, scheduler } = acted;
  const { id, namespace, objectName } = framework.place;
  const { principal } = framework.profile;
  const common = {
    timestampMs: nowMs,
    kind: 'framework',
    namespace,
    subject: objectName,
    job: '',
    role: '',
    scheduler,
  } as const;
  const by = { framework: id, principal };
  if (action.kind === 'call') {
    const { call } = action;
    const { subject = objectName, message } = aboutCall(call);
    return {
      ...common,
      id: `call/${id}/${call.kind}/${subject}/${nowMs}`,
      // For a KILL the subject is the task, so the entry is listed with that task's other entries.
      subject,
      status: call.kind,
      message: `${principal} ${message}`,
      details: by,
    };
  }
  const { operation, agent, fault } = action;
  const what = aboutOperation(operation);
  return {
    ...common,
    id: `operation/${id}/${operation.operation}`,
    role: roleOf(operation),
    status: STATUS[operation.kind],
    message: fault === undefined ? what : `${what}: ${fault}`,
    details: { ...by, agent, outcome: fault === undefined ? 'done' : 'failed' },
  };
}

function aboutCall(call: ActingCall): { readonly subject?: string; readonly message: string } {
  switch (call.kind) {
    case 'KILL':
      return { subject: idIn(call.body.task_id), message: 'killed the task' };
    case 'SHUTDOWN':
      return { message: `shut down executor ${idIn(call.body.executor_id)}` };
    case 'TEARDOWN':
      return { message: 'removed the framework and its tasks' };
  }
}

/** Truncates an id, because calls may contain ids of any length. */
const idIn = ({ value }: { readonly value: string }): string => value.slice(0, MAX_ID_LENGTH);

const STATUS = {
  reserve: 'RESERVE',
  unreserve: 'UNRESERVE',
  createVolumes: 'CREATE_VOLUMES',
  destroyVolumes: 'DESTROY_VOLUMES',
  growVolume: 'GROW_VOLUME',
  shrinkVolume: 'SHRINK_VOLUME',
} as const satisfies Record<Operation['kind'], string>;

function aboutOperation(operation: Operation): string {
  switch (operation.kind) {
    case 'reserve':
    case 'unreserve':
      return `${operation.kind} ${formatAmounts(operation.resources)}`;
    case 'createVolumes':
      return `create ${operation.volumes.map(formatVolume).join(', ')}`;
    case 'destroyVolumes':
      return `destroy ${operation.volumes.map(formatVolume).join(', ')}`;
    case 'growVolume':
      return resized('grow', operation.volume, operation.additionBytes);
    case 'shrinkVolume':
      return resized('shrink', operation.volume, operation.subtractBytes);
  }
}

const formatAmounts = (amounts: Resources): string =>
  Object.entries(formatResources(amounts))
    .map(([name, amount]) => `${name} ${amount}`)
    .join(', ');

const formatVolume = ({ id, sizeBytes }: VolumeRequest): string =>
  `volume ${id} (${formatAmounts({ disk: sizeBytes })})`;

const resized = (verb: string, volume: VolumeRequest, bytes: number): string =>
  `${verb} ${formatVolume(volume)} by ${formatAmounts({ disk: bytes })}`;

function roleOf(operation: Operation): string {
  if ('stack' in operation) return operation.stack.at(-1)?.role ?? '';
  const volume = 'volume' in operation ? operation.volume : operation.volumes[0];
  return volume?.stack.at(-1)?.role ?? '';
}
