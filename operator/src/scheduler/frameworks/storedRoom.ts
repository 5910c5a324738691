/**
 * Reads and builds `status.reclaim` of a Framework. It stores for which tasks room is being made, by
 * `preemptions` or by accumulating free room (`gathering`), so that a new leader can continue. It
 * also has the framework's back-offs, and the size of its last task in each role.
 */

import { frameworkTitleOf } from '../../../../common/model/frameworkName.ts';
import { agentId, type RolePath, rolePath } from '../../../../common/model/ids.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import {
  MAX_BACK_OFFS,
  MAX_FIRST_RECORDS,
} from '../../../../common/schema/crd/frameworkReclaim.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../../common/schema/quantity.ts';
import { placesOf } from '../records/accumulationRecords.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import { type PreemptionRecords, roomRecordsOf } from '../workload.ts';
import type { RoomBackOff } from './decideBackOff.ts';
import { frameworkKey, frameworkTierOf, type Need } from './needs.ts';

type Reclaim = NonNullable<NonNullable<FrameworkObject['status']>['reclaim']>;

/** The status names the preemptor as users know it, but the scheduler needs its key. */
export const storedPreemptions = memoize((object: FrameworkObject) => {
  const { preemptions = [], morePreemptions: more = [] } = object.status?.reclaim ?? {};
  return [...preemptions, ...more].map((each) => ({ ...each, preemptor: frameworkKey(object) }));
});

/** Returns the tasks for which the status holds room, by instance. No REQUEST is stored. */
export const storedTasksOf = memoize((object: FrameworkObject) => {
  const { gathering, role: defaultRole = '*' } = object.status?.reclaim ?? {};
  const accumulated = gathering
    ? placesOf(gathering).map(({ instance, agent }) => ({ ...gathering, instance, agent }))
    : [];
  const records = [...accumulated, ...storedPreemptions(object).filter(isOpen)];
  const tasks = records.map(({ instance, agent, role = defaultRole, resources }) => {
    const need: Need = {
      role: rolePath(role),
      resources: parseResources(resources),
      revocable: NO_RESOURCES,
      source: object.spec.taskSize ? 'stated' : 'lastTask',
    };
    return { instance, need, agent: agentId(agent) };
  });
  return new Map(tasks.map((task) => [task.instance, task]));
});

/** Returns the highest task number in the status, or -1. New tasks get the numbers after it. */
export const lastStoredInstance = (object: FrameworkObject): number =>
  Math.max(
    -1,
    ...storedPreemptions(object).map(({ instance }) => instance),
    ...storedTasksOf(object).keys(),
  );

/** Returns `status.reclaim` with `records` in place of the stored ones. Each gets its task's role. */
export function reclaimStatus(
  object: FrameworkObject,
  records: Partial<PreemptionRecords>,
  facts: {
    readonly roleOf: (instance: number) => RolePath;
    readonly backOffs: readonly RoomBackOff[];
  },
): Reclaim {
  const { roleOf, backOffs } = facts;
  const { gathering, burst, lastTasks, finishesTasks } = { ...object.status?.reclaim, ...records };
  const preemptor = frameworkTitleOf(object);
  const preemptions = (records.preemptions ?? storedPreemptions(object)).map((each) => ({
    role: roleOf(each.instance),
    ...each,
    preemptor,
  }));
  const accumulated = gathering && {
    ...gathering,
    role: roleOf(placesOf(gathering)[0]?.instance ?? 0),
  };
  const isInOwnRole = ({ role }: RoomBackOff): boolean =>
    role === object.status?.role || (object.spec.roles?.includes(role) ?? true);
  return {
    // The default for stored records that name no role.
    role: (preemptions.find(isOpen) ?? preemptions.at(-1) ?? accumulated)?.role ?? roleOf(0),
    tier: frameworkTierOf(object),
    // The schema bounds this list, so further records go into a second one.
    preemptions: preemptions.slice(0, MAX_FIRST_RECORDS),
    ...(preemptions.length > MAX_FIRST_RECORDS && {
      morePreemptions: preemptions.slice(MAX_FIRST_RECORDS),
    }),
    ...roomRecordsOf({ burst }),
    ...(accumulated && { gathering: accumulated }),
    ...(lastTasks && { lastTasks }),
    ...(finishesTasks && { finishesTasks }),
    backOffs: backOffs.filter(isInOwnRole).slice(0, MAX_BACK_OFFS),
  };
}

/** Returns `status.reclaim` with these back-offs, and with these sizes for the last tasks of roles. */
export function withHistories(
  object: FrameworkObject,
  backOffs: readonly RoomBackOff[],
  sizes: ReadonlyMap<RolePath, Resources>,
): Reclaim {
  // Stored records stay as they are. If there is no status yet, any of these roles is its default.
  const role = rolePath(backOffs[0]?.role ?? [...sizes.keys()][0] ?? '*');
  const rebuilt = reclaimStatus(object, {}, { roleOf: () => role, backOffs });
  const reclaim = { ...(object.status?.reclaim ?? rebuilt), backOffs: rebuilt.backOffs };
  if (sizes.size === 0) return reclaim;
  const lastTasks = [
    ...(reclaim.lastTasks ?? []).filter((task) => !sizes.has(rolePath(task.role))),
    ...Array.from(sizes, ([own, size]) => ({ role: own, resources: formatResources(size) })),
  ];
  return { ...reclaim, lastTasks: lastTasks.slice(-MAX_BACK_OFFS) };
}
