import { lazy } from '../../../../common/model/memo.ts';
import { strictNumbersField } from '../../../../common/schema/instanceClaims.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type ClusterSources, explainWaiting } from '../../scheduler/answers/explainWaiting.ts';
import { roomForUpdate } from '../../scheduler/answers/roomForUpdate.ts';
import type { PlannedSuccessors } from '../../scheduler/holds/plannedSuccessors.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { withFreedClaims } from '../claims/decideClaims.ts';
import { gatherDomain, withDomain } from '../gang/gangDomain.ts';
import { drainingAgentsOf } from '../shared/drainingAgentsOf.ts';
import type { Prepared } from '../shared/gatherJob.ts';
import { groupOf } from '../shared/groupOf.ts';
import type { JobContext } from '../shared/jobContext.ts';
import { replaceableWithState } from '../state/replaceableWithState.ts';
import { fallsBackAtMs, watchMsOf } from './currentUpdate.ts';
import type { ReadinessWatch } from './readinessWatch.ts';
import type { ServiceJobFacts, ServiceJobReads, SharedFacts } from './types.ts';

interface GatheredJob {
  readonly facts: SharedFacts;
  readonly job: ServiceJobObject;
  readonly reads: (ServiceJobReads & Prepared) | undefined;
}

/** Adds the facts that only a ServiceJob needs, most of them for its updates. */
export function gatherServiceJob(
  { world, snapshot, currentSnapshot, lateCreates, preemption, scheduler }: JobContext,
  {
    readiness,
    successors,
  }: { readonly readiness: ReadinessWatch; readonly successors: PlannedSuccessors },
  { facts, job, reads = {} }: GatheredJob,
): ServiceJobFacts {
  const { claims, trial } = reads;
  const { spec, group, templateHash, nowMs } = facts;
  const key = `${facts.namespace}/${facts.name}`;
  const planned = () => successors.ofOthers(key);
  const queuedSince = lazy(() => scheduler.queuedSince(group.jobKey));
  const cluster = { world, snapshot, currentSnapshot, planned, nowMs, coming: lateCreates.coming };
  return {
    ...reads,
    ...facts,
    ...(strictNumbersField(spec) === undefined ? {} : { spec: { ...spec, strictNumbers: true } }),
    ...(claims?.exclusive === undefined ? {} : { exclusiveClaim: claims.exclusive }),
    drainingAgents: drainingAgentsOf(world, spec, facts.tasks),
    isTargetBlocked:
      claims?.fault !== undefined ||
      facts.rejection?.templateHash === templateHash ||
      hasRoomOnlyForFormer(cluster, facts),
    queuedForMs: (instance) => nowMs - (queuedSince().get(instance) ?? nowMs),
    readinessOf: readiness.forJob(key, facts.tasks, watchMsOf(facts)),
    replaceable: (wish) => {
      if (claims?.fault !== undefined) return { tasks: [], held: claims.fault };
      const unclaimed = groupOf('ServiceJob', { ...job, spec }, { hash: templateHash, trial });
      const successor = withDomain(
        withFreedClaims(unclaimed, claims),
        gatherDomain(world, spec, facts.tasks, nowMs),
      );
      const { startedAt, finishedAt } = facts.status.update ?? {};
      const sinceMs = (finishedAt === undefined ? timeOf(startedAt) : undefined) ?? nowMs;
      const tasks = wish.candidates.slice(0, wish.count);
      const owesRoom = wish.leaving.length + wish.owed > 0;
      const replacement = { group, sinceMs, tasks, owesRoom, preemption };
      const found = roomForUpdate(cluster, replacement, (simulation) =>
        replaceableWithState(simulation, successor, wish, { spec, state: reads.state }),
      );
      if (found.unplaced !== undefined) scheduler.heldUpdates.set(key, found.unplaced);
      if (found.agents !== undefined) successors.add(key, successor, found.agents);
      return found;
    },
  };
}

/** True if no task of the new template has found room, while one of the former template would. */
function hasRoomOnlyForFormer(cluster: ClusterSources, facts: SharedFacts): boolean {
  const { former, tasks, templateHash, nowMs } = facts;
  if (former === undefined || nowMs < (fallsBackAtMs(facts) ?? Number.POSITIVE_INFINITY))
    return false;
  if (tasks.some((task) => !task.terminal && task.templateHash === templateHash)) return false;
  return explainWaiting(cluster, { group: former.group, sinceMs: nowMs, preemptions: [] }).fits;
}
