import { type AgentId, agentId, frameworkId, type RolePath } from '../../../../common/model/ids.ts';
import { isEmpty, type Resources, subtract } from '../../../../common/model/resources.ts';
import { ok } from '../../../../common/model/result.ts';
import type { OfferOperation } from '../../../../common/schema/mesos/operation.ts';
import type { OperatorCallOf } from '../../../../common/schema/mesos/operatorCall.ts';
import { RESERVATIONS } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { ReservedPart } from '../../allocator/offerBook.ts';
import {
  type VolumeOperationType,
  volumesAsked,
} from '../../mesos/frameworks/accept/volumeOperations.ts';
import type { ReservationChange } from '../../reservations/planOperation.ts';
import { planVolume } from '../../reservations/planVolume.ts';
import { usedByReservation } from '../../reservations/reservedUse.ts';
import { DESTROYED, type VolumeSource, writtenSources } from '../../reservations/volumeObjects.ts';
import { BUCKETS, type ClusterView, type ViewedAgent, type ViewedTask } from '../state/types.ts';
import { refuseAs } from './planning.ts';
import type { CallPlan, PlannedWrite } from './types.ts';

/**
 * CREATE_VOLUMES, DESTROY_VOLUMES, GROW_VOLUME and SHRINK_VOLUME. They act on resources that no
 * task uses. Offers that contain those resources are rescinded.
 * Source: Mesos `src/master/http.cpp`, `Master::Http::_operation`.
 */

export type VolumeCall = OperatorCallOf<
  'CREATE_VOLUMES' | 'DESTROY_VOLUMES' | 'GROW_VOLUME' | 'SHRINK_VOLUME'
>;

interface Caller {
  readonly principal: string;
  readonly nowMs: number;
}

export function decideVolumes(call: VolumeCall, view: ClusterView, caller: Caller): CallPlan {
  const id = call.body.agent_id?.value;
  if (id === undefined)
    return refuseAs('badRequest', "'agent_id' must be set: Mezzo has no resource providers");
  const agent = view.agents.find((candidate) => candidate.id === id);
  if (agent === undefined) return refuseAs('badRequest', 'No agent found with specified ID');
  const { type, operation } = operationOf(call);
  const { principal, nowMs } = caller;
  const asked = volumesAsked(type, operation, { principal, seesShared: true });
  if (!asked.ok) return refuseAs('badRequest', `Invalid operation: ${asked.refusal}`);
  const tasks = view.tasks.filter(
    (task) => task.agent === agent.id && BUCKETS[task.state] !== 'completed',
  );
  const plan = planVolume(
    { unreserved: {}, parts: freeParts(agent, tasks) },
    { ...asked.value, operation: `${principal} ${nowMs}` },
    {
      framework: frameworkId('operator'),
      agent: agentId(agent.id),
      reservations: view.reservations ?? new Map(),
      isInUse: (name) => tasks.some((task) => task.volumes.includes(name)),
    },
  );
  if (plan.kind === 'refused')
    return refuseAs(plan.isUnknownVolume ? 'badRequest' : 'conflict', `${type}: ${plan.message}`);
  return ok([
    ...plan.creates.map((object): PlannedWrite => ({ verb: 'create', ref: RESERVATIONS, object })),
    ...plan.changes.map(writeOf),
  ]);
}

/** Converts the call to the equivalent framework operation. */
function operationOf(call: VolumeCall): {
  readonly type: VolumeOperationType;
  readonly operation: OfferOperation;
} {
  switch (call.kind) {
    case 'CREATE_VOLUMES':
      return { type: 'CREATE', operation: { type: 'CREATE', create: call.body } };
    case 'DESTROY_VOLUMES':
      return { type: 'DESTROY', operation: { type: 'DESTROY', destroy: call.body } };
    case 'GROW_VOLUME':
      return { type: 'GROW_VOLUME', operation: { type: 'GROW_VOLUME', grow_volume: call.body } };
    case 'SHRINK_VOLUME':
      return {
        type: 'SHRINK_VOLUME',
        operation: { type: 'SHRINK_VOLUME', shrink_volume: call.body },
      };
  }
}

/** The parts of an agent's reservations and volumes that no task uses. */
function freeParts(agent: ViewedAgent, tasks: readonly ViewedTask[]): readonly ReservedPart[] {
  const id: AgentId = agentId(agent.id);
  const parts = agent.reservations.map((reservation) => ({
    role: reservation.role as RolePath,
    resources: reservation.resources,
    reservationId: reservation.name,
    ...(reservation.volume === undefined ? {} : { volume: { shared: false } }),
  }));
  const used: ReadonlyMap<string, Resources> = usedByReservation(
    new Map([[id, parts]]),
    tasks.map(({ role, reserved, volumes }) => ({
      agent: id,
      role: role as RolePath,
      reserved,
      volumes,
    })),
  );
  return parts.flatMap(({ role, resources, reservationId }) => {
    const rest = subtract(resources, used.get(reservationId) ?? {});
    return isEmpty(rest) ? [] : [{ role, resources: rest, reservationId }];
  });
}

/** A patch that the API server refuses if the object has changed. */
function writeOf({ object, left, sources }: ReservationChange): PlannedWrite {
  const { name, resourceVersion } = object.metadata;
  const patch = isEmpty(left)
    ? { metadata: { resourceVersion, annotations: { [DESTROYED]: 'true' } } }
    : {
        metadata: { resourceVersion },
        spec: specOf(left, sources ?? []),
      };
  return { verb: 'patch', ref: RESERVATIONS, name, patch };
}

const specOf = (left: Resources, sources: readonly VolumeSource[]): object => ({
  resources: formatResources(left),
  volume: { from: writtenSources(sources) },
});
