import { agentId } from '../../../../common/model/ids.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { World } from '../../runtime/world.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { Claim } from '../claims.ts';
import type { Preempted, Preemption, Workloads } from '../workload.ts';

/** Maximum number of records in a list (the newest are kept), so that the object stays small. */
const MAX_RECORDS = 10;

const OPEN: ReadonlySet<Preemption['phase']> = new Set(['Intended', 'Evicting', 'Held']);

export const isOpen = (record: Preemption): boolean => OPEN.has(record.phase);

/** The claims of all open preemptions. They come from stored objects, so they survive a restart. */
export function claimsOf(world: World, workloads: Workloads): readonly Claim[] {
  return workloads.preempting().flatMap(({ key, role, records }) =>
    records.preemptions.filter(isOpen).map((record) => ({
      hold: {
        agent: agentId(record.agent),
        role,
        jobKey: key,
        instance: record.instance,
        resources: parseResources(record.resources),
      },
      victims: liveVictims(world, record),
    })),
  );
}

/** Returns the open preemptions of a workload, or none if the workload no longer exists. */
export const openPreemptions = (workloads: Workloads, key: string): readonly Preemption[] =>
  workloads.get(key)?.records.preemptions.filter(isOpen) ?? [];

/** Returns the record's victims that still hold resources. */
export function liveVictims(world: World, record: Preemption): readonly TaskView[] {
  return record.victims.flatMap((victim) => {
    const { namespace, name } = parseKey(victim.pod);
    const pod = world.pods.get({ namespace, name });
    if (pod === undefined || pod.metadata.uid !== victim.uid) return [];
    const task = taskViewOf(pod);
    return task.terminal ? [] : [task];
  });
}

/**
 * Adds or replaces `record` by id. If the list gets too long, finished records are dropped before
 * open records.
 */
export function withRecord(
  records: readonly Preemption[] | undefined,
  record: Preemption,
): Preemption[] {
  const others = (records ?? []).filter((existing) => existing.id !== record.id);
  const all = [...others, record];
  const surplus = all.length - MAX_RECORDS;
  if (surplus <= 0) return all;
  const dropped = new Set(all.filter((entry) => !isOpen(entry)).slice(0, surplus));
  return all.filter((entry) => !dropped.has(entry)).slice(-MAX_RECORDS);
}

export function withPreempted(
  records: readonly Preempted[] | undefined,
  record: Preempted,
): Preempted[] {
  if (records?.some((existing) => existing.id === record.id && existing.pod === record.pod))
    return [...records];
  return [...(records ?? []), record].slice(-MAX_RECORDS);
}
