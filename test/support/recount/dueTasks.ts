import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { fits } from '../../../common/model/resources.ts';
import { isWhole } from '../../../operator/src/capacity/hold.ts';
import type { ControllerSet } from '../../../operator/src/manager/controllerSet.ts';
import { isPinned } from '../../../operator/src/placement/gangStarts.ts';
import { isGuarded } from '../../../operator/src/placement/heldQuota.ts';
import type { HoldRequest } from '../../../operator/src/scheduler/holds/holdBook.ts';
import type { ClusterSources } from '../../../operator/src/scheduler/obstacles/simulate.ts';
import { inPlanOrder } from '../../../operator/src/scheduler/passes/gangs.ts';
import { isLeaving, taskViewOf } from '../../../operator/src/tasks/taskView.ts';
import { type Commitments, UncommittedRoom } from './uncommittedRoom.ts';

/** With more launches in flight, the scheduler may pass its turns. */
const MAX_LAUNCHES = 250;

/** Returns one task of each group or gang that could start now without a victim. */
export function dueTasks(
  { scheduler, allocation, holds }: ControllerSet,
  sources: ClusterSources,
): readonly PendingTask[] {
  const launches = sources.coming().map(taskViewOf);
  const waiting = scheduler.waiting().filter(({ isExpected }) => !isExpected);
  if (waiting.length === 0 || launches.length > MAX_LAUNCHES) return [];
  const { starting = [], growing = [] } = Object.groupBy(
    holds.accumulated.accumulations(() => false),
    ({ record }) => (record.phase === 'Starting' ? 'starting' : 'growing'),
  );
  const fixed = [
    ...allocation.unspent(holds.requests()),
    ...starting.flatMap(({ places }) => places),
  ];
  const requests = [...fixed, ...growing.flatMap(({ places }) => places)];
  const podSlots = allocation.podSlots();
  const commitments = { sources, waiting, requests, podSlots, offers: allocation.offers() };
  const lines = Map.groupBy(waiting, ({ group }) => (group.gang ? group.jobKey : group));
  return [...lines.values()].map(inPlanOrder).flatMap((tasks) => {
    const task = tasks.at(-1) as PendingTask;
    const { group } = task;
    // The constraints of a job do not count its launches here.
    if (launches.some(({ jobUid }) => jobUid === group.jobUid)) return [];
    if (group.gang && scheduler.rejectionOf(group.jobKey)) return [];
    const quorum = quorumOf(sources, group);
    if (quorum > 1 && tasks.filter(({ isElastic }) => !isElastic).length < quorum) return [];
    const members = group.gang && !hasBegun(sources, group) ? tasks.slice(0, quorum) : [task];
    const own = fixed.filter(({ jobKey }) => jobKey === group.jobKey);
    // Room that another role will reclaim may stay idle. The oracles judge for how long.
    const isKept = (agent: AgentId): boolean =>
      group.tier === 'preemptible' &&
      scheduler.comingReclaims.on(agent).some(({ taskClass }) => taskClass.role !== group.role);
    const isDue =
      own.length > 0
        ? fitsHeldRoom(commitments, tasks, own)
        : fitsFreeRoom(commitments, members, isKept);
    return isDue ? task : [];
  });
}

const hasBegun = ({ world }: ClusterSources, { jobUid }: TaskGroup): boolean =>
  world.pods
    .byIndex('jobUid', jobUid)
    .map(taskViewOf)
    .some((task) => !task.terminal && !isLeaving(task));

/** Returns how many tasks must start together. */
const quorumOf = (sources: ClusterSources, group: TaskGroup): number =>
  group.gang && !hasBegun(sources, group) ? Math.max(1, group.gang.minCount) : 1;

/** A job whose agents are chosen is due when each held instance waits, and fits on its agent. */
function fitsHeldRoom(
  commitments: Commitments,
  tasks: readonly PendingTask[],
  own: readonly HoldRequest[],
): boolean {
  const { group } = tasks[0] as PendingTask;
  const groups = new Map(tasks.map((task) => [task.instance, task.group]));
  const isReady = (hold: HoldRequest): boolean =>
    (isWhole(hold) || hold.purpose.covers === 'growing') &&
    hold.victims.length === 0 &&
    groups.has(hold.instance) &&
    fits(hold.resources, groups.get(hold.instance)?.resources ?? {});
  const agents = new Map(own.map(({ instance, agent }) => [instance, agent]));
  if (!own.every(isReady) || agents.size < quorumOf(commitments.sources, group)) return false;
  const room = new UncommittedRoom(commitments, group, 'pass');
  return [...agents].every(([instance, agent]) => room.take(agent, groups.get(instance) ?? group));
}

function fitsFreeRoom(
  commitments: Commitments,
  members: readonly PendingTask[],
  isKept: (agent: AgentId) => boolean,
): boolean {
  const { group } = members[0] as PendingTask;
  const { sources, requests } = commitments;
  const { agents } = sources.snapshot().snapshot;
  const isForming = group.gang !== undefined && !hasBegun(sources, group);
  if (!isForming && !isPinned(group)) return false;
  const open = agents.filter(
    (agent) =>
      (isForming || !isKept(agent.id)) &&
      !requests.some((hold) =>
        isGuarded({ ...hold, state: 'waiting', podSlots: 0 }, group, poolOf(agent).name),
      ),
  );
  const fitsAmong = (ids: readonly AgentId[]): boolean => {
    const room = new UncommittedRoom(commitments, group, isForming ? 'pass' : 'turn');
    return members.every((member) => ids.some((id) => room.take(id, member.group)));
  };
  const key = group.gang?.topologyKey;
  const pools = Map.groupBy(open, (agent) => (isForming ? poolOf(agent).name : 'all'));
  return [...pools.values()]
    .flatMap((inPool) => [
      ...Map.groupBy(inPool, ({ attributes }) => (key ? attributes[key] : 'all')),
    ])
    .some(([domain, within]) => domain !== undefined && fitsAmong(within.map(({ id }) => id)));
}
