import type { z } from 'zod';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import type { JobKind } from '../../../../common/model/job.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { parseJobKey, parseKey } from '../../../../common/model/keys.ts';
import { subtract, sumOf } from '../../../../common/model/resources.ts';
import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { PreemptedRecord, PreemptionRecord } from '../../../../common/schema/crd/common.ts';
import { ADHOC_JOBS, type JobObject, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';
import type { World } from '../../runtime/world.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';

export type Preemption = z.infer<typeof PreemptionRecord>;
export type Preempted = z.infer<typeof PreemptedRecord>;

/** Maximum number of records in a status (the newest are kept), so that the object stays small. */
const MAX_RECORDS = 10;

const OPEN: ReadonlySet<Preemption['phase']> = new Set(['Intended', 'Evicting', 'Held']);

export const isOpen = (record: Preemption): boolean => OPEN.has(record.phase);

/** The job with a key, of any kind. */
export function findJob(
  world: World,
  jobKey: string,
): { readonly ref: ResourceRef; readonly job: JobObject } | undefined {
  const { kind, namespace, name } = parseJobKey(jobKey);
  if (kind === 'ServiceJob') {
    const job = world.serviceJobs.get({ namespace, name });
    return job === undefined ? undefined : { ref: SERVICE_JOBS, job };
  }
  const job = kind === 'AdhocJob' ? world.adhocJobs.get({ namespace, name }) : undefined;
  return job === undefined ? undefined : { ref: ADHOC_JOBS, job };
}

/**
 * Capacity that open preemptions hold for their instances; derived from the objects, so it survives a restart.
 * Capacity that live victims still use is not held yet: the hold grows as they end, so that nothing is charged twice to
 * an agent or a role's limit.
 */
export function holdsOf(world: World): readonly CapacityHold[] {
  return claimsOf(world).map(({ hold, victims }) => ({
    ...hold,
    resources: subtract(hold.resources, sumOf(victims.map((task) => task.resources))),
  }));
}

/** An open preemption: the capacity it will hold, and its live victims. */
export interface Claim {
  readonly hold: CapacityHold;
  readonly victims: readonly TaskView[];
}

/** Open preemptions of all jobs. */
export function claimsOf(world: World): readonly Claim[] {
  return [
    ...world.serviceJobs.list().flatMap((job) => claimsOfJob(world, 'ServiceJob', job)),
    ...world.adhocJobs.list().flatMap((job) => claimsOfJob(world, 'AdhocJob', job)),
  ];
}

const NO_CLAIMS: readonly Claim[] = [];

function claimsOfJob(world: World, kind: JobKind, job: JobObject): readonly Claim[] {
  const { preemptions } = job.status ?? {};
  if (preemptions === undefined || preemptions.length === 0) return NO_CLAIMS;
  return preemptions.filter(isOpen).map((record) => ({
    hold: {
      agent: agentId(record.agent),
      role: rolePath(job.spec.role),
      jobKey: jobKeyOf(kind, job.metadata.namespace ?? '', job.metadata.name),
      instance: record.instance,
      resources: parseResources(record.resources),
    },
    victims: liveVictims(world, record),
  }));
}

/** Victims of a record that still hold resources. */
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
 * Adds or replaces `record` by id. Beyond the maximum, finished records are dropped before open
 * records.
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
