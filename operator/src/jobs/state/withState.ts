import { encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { MAX_VOLUME_AGENTS } from '../../../../common/schema/crd/stateFields.ts';
import { hasInstanceClaims } from '../../../../common/schema/instanceClaims.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { type ConditionValue, withCondition } from '../../runtime/rules/conditions.ts';
import { isUnbound } from '../../tasks/agentOfPod.ts';
import { withClaims } from '../../workloads/claims/decideClaims.ts';
import { withRemarks } from '../shared/decideKept.ts';
import type { DemandSlot, JobFacts, JobPlan, KillOrder } from '../shared/types.ts';
import type { JobState } from './decideState.ts';

type Status = NonNullable<ServiceJobObject['status']>;
type Facts = JobFacts<ServiceJobObject['spec'], Status>;

/** Claims are not watched. They are read this often while an instance waits for one. */
const WAITING_CHECK_MS = 3_000;
const CHECK_MS = 30_000;
const MAX_NAMED_PROBLEMS = 3;

/**
 * Restricts the plan of a job with state: each instance starts only when and where its own claims
 * allow it. `state` is undefined for other jobs, and while the operator lacks a permission.
 */
export function withState(
  plan: JobPlan<Status>,
  facts: Facts,
  state: JobState | undefined,
): JobPlan<Status> {
  const hasClaims = hasInstanceClaims(facts.spec);
  if (state === undefined) return hasClaims ? { ...plan, demand: [] } : plan;
  const demand = plan.demand.flatMap((slot) => startOf(slot, state));
  const checkMs = facts.nowMs + (demand.length < plan.demand.length ? WAITING_CHECK_MS : CHECK_MS);
  const blocking = facts.tasks.filter(
    ({ terminal, instance }) => terminal && state.instances[instance]?.awaitsDeletion === true,
  );
  const kills = plan.kills.filter((kill) => isInTurn(kill, facts));
  const restricted = {
    ...plan,
    demand,
    kills: [...kills, ...unbindable(facts, state, kills)],
    releases: [...new Set([...plan.releases, ...blocking])],
  };
  if (!hasClaims) return restricted;
  // The main condition is the one that commands and the console show.
  const urgent = state.problems.slice(0, 1).map(({ message }) => message);
  const told = withRemarks(
    restricted,
    urgent.filter((message) => !plan.condition.message.includes(message)),
  );
  const { conditions, localVolumes: _former, ...status } = told.status;
  return {
    ...told,
    status: {
      ...status,
      ...localVolumesOf(facts, state),
      conditions: withCondition(
        conditions,
        conditionOf(state),
        facts.generation,
        isoTime(facts.nowMs),
      ),
    },
    wakeAtMs: Math.min(plan.wakeAtMs ?? checkMs, checkMs),
  };
}

function startOf(slot: DemandSlot, { instances }: JobState): readonly DemandSlot[] {
  const own = instances[slot.task.instance];
  if (own === undefined || (own.fault ?? own.busy) !== undefined) return [];
  // Instances without constraints keep their common group, for which the scheduler decides once.
  const group = own.constraints.length === 0 ? slot.task.group : withClaims(slot.task.group, own);
  return [{ ...slot, task: { ...slot.task, group }, isBoundLater: own.boundLater === true }];
}

/**
 * Stops the Pods that kube-scheduler cannot bind with their claims. Their instances then wait like
 * any instance without room, and an update does not count them as failed.
 */
function unbindable(
  { tasks }: Facts,
  { instances }: JobState,
  kills: readonly KillOrder[],
): readonly KillOrder[] {
  const killed = new Set(kills.map(({ task }) => task));
  return tasks.flatMap((task) => {
    const { fault: why, isUnusable } = instances[task.instance] ?? {};
    const isWaiting = isUnbound(task.pod) && !task.deleting && !killed.has(task);
    return isWaiting && isUnusable === true && why !== undefined
      ? { task, intent: 'kill', why }
      : [];
  });
}

/** With OrderedReady, scaling down stops an instance when all higher numbers have ended. */
function isInTurn({ task }: KillOrder, { spec, tasks, stopping }: Facts): boolean {
  if (spec.podManagementPolicy !== 'OrderedReady' || stopping) return true;
  if (task.terminal || task.instance < (spec.instances ?? 1)) return true;
  return !tasks.some(({ terminal, instance }) => !terminal && instance > task.instance);
}

/** No room is held for an instance that cannot use its claims, or that only borrows its room. */
function localVolumesOf(
  { fault, group }: Facts,
  { instances }: JobState,
): Pick<Status, 'localVolumes'> {
  const homes = instances.flatMap(({ home, isUnusable }, instance) =>
    home === undefined || isUnusable ? [] : { agent: home.agent, instance },
  );
  if (homes.length === 0 || fault !== undefined || group.tier === 'revocable') return {};
  const agents = Array.from(
    Map.groupBy(homes, ({ agent }) => agent),
    ([name, here]) => ({
      name,
      instances: encodeIndexRanges(new Set(here.map(({ instance }) => instance))),
    }),
  ).slice(0, MAX_VOLUME_AGENTS);
  return { localVolumes: { resources: formatResources(group.resources), agents } };
}

function conditionOf({ problems }: JobState): ConditionValue {
  const type = 'VolumesUsable';
  const [first] = problems;
  if (first === undefined)
    return { type, status: 'True', reason: 'NoProblem', message: 'no claim needs attention' };
  const named = problems.slice(0, MAX_NAMED_PROBLEMS).map(({ message }) => message);
  const more = problems.length > named.length ? [`${problems.length - named.length} more`] : [];
  return { type, status: 'False', reason: first.reason, message: [...named, ...more].join('; ') };
}
