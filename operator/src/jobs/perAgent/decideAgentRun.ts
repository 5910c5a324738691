import { MAX_SUMMARY } from '../../../../common/explain/waits/describeWait.ts';
import { storeCauses } from '../../../../common/explain/waits/storeCauses.ts';
import { encodeIndexRanges, IndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AdhocJobFacts, decideAdhocJob } from '../adhoc/decideAdhocJob.ts';
import { decideFailures } from '../adhoc/decideFailures.ts';
import { statusOnlyPlan } from '../dependencies/decideGatedPlan.ts';
import { findProblemTask } from '../shared/decideCommon.ts';
import { describeTrouble } from '../shared/describeTask.ts';
import { earliest } from '../shared/rules/earliest.ts';
import type { JobPlan } from '../shared/types.ts';
import { type AgentStarts, decideAgentStarts } from './decideAgentStarts.ts';
import {
  type AgentRun,
  agentsStatus,
  groupAgents,
  naming,
  type RunAgents,
  withCauses,
} from './runAgents.ts';

type Status = AdhocJobFacts['status'];
type Plan = JobPlan<Status>;
type Facts = AdhocJobFacts & { readonly run: AgentRun };

export const DEFAULT_WAIT_SECONDS = 3_600;
/** A run always waits this long for its next task, even if earlier waits have used up its limit. */
const MIN_WAIT_SECONDS = 60;
const CHECK_MS = 15_000;

/**
 * Decides the next steps for an AdhocJob with `perAgent`.
 * 1. The agents are chosen once. An agent that joins later belongs to the next run.
 * 2. A closed agent gets its task if it opens in time, but the job does not wait for it.
 * 3. The job waits for an open agent until `givesUpAtMs`, and then fails.
 */
export function decideAgentRun(facts: Facts, isStopped: boolean): Plan {
  const { run, status, nowMs } = facts;
  if (status.result !== undefined || facts.stopping) return decideAdhocJob(facts, isStopped);
  if (run.list?.kind !== 'stored') return withoutList(facts, isStopped);
  const all = decideInstances(facts, isStopped);
  const record = { list: run.list.name, since: status.agents?.since ?? isoTime(nowMs) };
  const agents = groupAgents({ ...facts, status: all.status }, run.list.agents, run.matches);
  const plan = {
    ...all,
    steady: undefined,
    status: { ...all.status, agents: { ...record, ...agentsStatus(agents) } },
  };
  if (plan.status.result !== undefined) {
    const message = [
      plan.condition.message,
      ...naming('failed on', agents.failed),
      ...naming('did not finish on', [...agents.placed, ...agents.waiting]),
      ...naming('skipped', withCauses(agents.skipped, run)),
    ].join('; ');
    return withCondition(facts, plan, { ...plan.condition, message });
  }
  const decided = decideAgentStarts(facts, agents, plan.demand);
  const message = (facts.fault ?? facts.rejection)?.message;
  const starts: AgentStarts =
    message === undefined
      ? decided
      : { demand: decided.demand, causes: [{ code: 'Fault', message }], why: message };
  if (agents.placed.length > 0) return goingOn(facts, plan, { agents, starts });
  const endMs = givesUpAtMs(facts, plan.status);
  const canStart = starts.canStart === true || status.preemptions?.some(isOpen) === true;
  if (agents.waiting.length === 0 || (endMs <= nowMs && !canStart))
    return withoutTheRest(facts, plan, { agents, starts });
  const wakeAtMs = earliest([plan.wakeAtMs, endMs > nowMs ? endMs : nowMs + CHECK_MS]);
  return goingOn(facts, { ...plan, wakeAtMs }, { agents, starts });
}

/**
 * Applies the ordinary rules of an AdhocJob. In addition, an instance fails if its task is stuck
 * for too long before it starts, for example because the image is missing.
 */
function decideInstances(facts: Facts, isStopped: boolean): Plan {
  const { tasks, status, starts, nowMs } = facts;
  const seconds = waitSecondsOf(facts);
  const dueMsOf = ({ createdAtMs }: TaskView): number => createdAtMs + seconds * 1000;
  const { overdue = [], stuck = [] } = Object.groupBy(
    tasks.filter(
      ({ terminal, state, startedAtMs }) =>
        !terminal && startedAtMs === undefined && STUCK_REASONS.has(state.reason),
    ),
    (task) => (dueMsOf(task) <= nowMs ? 'overdue' : 'stuck'),
  );
  const failed = new IndexRanges(
    status.failed ?? '',
    encodeIndexRanges(overdue.map(({ instance }) => instance)),
  ).text;
  // `parallelism` and `starts` are lifted here. `decideAgentStarts` applies them later, when it
  // knows which agents have room.
  const { parallelism: _parallelism, ...spec } = facts.spec;
  const unlimited = { ...facts, spec, ...(starts ? { starts: Infinity } : {}) };
  const plan = decideAdhocJob({ ...unlimited, status: { ...status, failed } }, isStopped);
  return {
    ...plan,
    kills: plan.kills.map((kill) =>
      overdue.includes(kill.task)
        ? {
            ...kill,
            killCause: undefined,
            why: `it did not start within ${seconds} s (${kill.task.state.reason})`,
          }
        : kill,
    ),
    wakeAtMs: earliest([plan.wakeAtMs, ...stuck.map(dueMsOf)]),
  };
}

const waitSecondsOf = ({ spec }: Facts): number => spec.maxRunSeconds ?? DEFAULT_WAIT_SECONDS;

/**
 * Returns when the run stops waiting for its remaining agents. All periods without a task count
 * towards the limit. Otherwise an agent that refuses every task would keep the run open forever.
 */
function givesUpAtMs(
  facts: Facts,
  { waitingSince, waitedSeconds = 0, retry, agents }: Status,
): number {
  const limit = waitSecondsOf(facts);
  const sinceMs = Math.max(
    ...[waitingSince, retry?.at, agents?.since].map((time) => (time ? parseTime(time) : 0)),
  );
  return sinceMs + 1000 * Math.max(limit - waitedSeconds, Math.min(limit, MIN_WAIT_SECONDS));
}

interface Standing {
  readonly agents: RunAgents;
  readonly starts: AgentStarts;
}

function goingOn(facts: Facts, plan: Plan, { agents, starts }: Standing): Plan {
  const { demand, report, causes, why } = starts;
  const { pending: _pending, ...status } = plan.status;
  const waits = naming('waits on', agents.waiting).map((names) =>
    `${names}: ${why}`.slice(0, MAX_SUMMARY),
  );
  const [summary] = waits;
  const pending = summary && {
    instances: agents.waiting.length,
    since: isoTime(facts.pendingSinceMs),
    summary,
    causes: storeCauses(causes),
    ...(report && { heldBack: [...report.heldBack] }),
  };
  const message = describe(facts, status, [
    ...naming('failed on', agents.failed),
    ...naming('has a task on', agents.placed),
    ...waits,
    ...naming('skips for now', withCauses(agents.skipped, facts.run)),
  ]);
  const isQueued = demand.length > 0 && report?.fits === true;
  const next = { ...plan, demand, isQueued, status: { ...status, ...(pending && { pending }) } };
  return withCondition(facts, next, { ...plan.condition, message });
}

/** Ends the job when its remaining agents are closed, or when it has waited long enough for them. */
function withoutTheRest(facts: Facts, plan: Plan, { agents, starts }: Standing): Plan {
  const { waiting } = agents;
  // Closing an agent must not hide that the task fails there.
  const closed = agents.skipped.filter(({ hasFailed }) => hasFailed);
  const failed = [...agents.failed, ...closed];
  const skipped = agents.skipped.filter(({ hasFailed }) => !hasFailed);
  const { list = '', since = '' } = plan.status.agents ?? {};
  const results = {
    ...plan.status,
    failed: encodeIndexRanges(failed.map(({ instance }) => instance)),
  };
  const status = {
    ...results,
    ...decideFailures({ ...facts, status: plan.status }, results),
    counts: { ...plan.status.counts, pending: 0, failed: failed.length },
    agents: { list, since, ...agentsStatus({ ...agents, failed, skipped }) },
  };
  const message = describe(facts, status, [
    ...naming('failed on', [...agents.failed, ...withCauses(closed, facts.run)]),
    ...naming(`could not start within ${waitSecondsOf(facts)} s on`, waiting).map(
      (names) => `${names}: ${starts.why}`,
    ),
    ...naming('skipped', withCauses(skipped, facts.run)),
  ]);
  const isCovered = waiting.length === 0 && (status.counts.finished ?? 0) > 0;
  const reason = isCovered ? 'AllInstancesFinished' : 'AgentsUnavailable';
  return ended(facts, status, { reason: failed.length > 0 ? 'InstancesFailed' : reason, message });
}

function describe({ tasks }: Facts, { counts }: Status, clauses: readonly string[]): string {
  const problem = findProblemTask(tasks);
  const figures = `finished on ${counts?.finished} of ${counts?.desired} nodes`;
  return [figures, ...clauses, ...(problem ? [describeTrouble(problem)] : [])].join('; ');
}

function withoutList(facts: Facts, isStopped: boolean): Plan {
  const {
    status,
    run: { list },
    rejection,
    nowMs,
  } = facts;
  if (isStopped) return decideAdhocJob(facts, isStopped);
  if (list?.kind === 'empty')
    return ended(facts, status, {
      reason: 'AgentsUnavailable',
      message:
        "no node matches spec.constraints, spec.pools and the template's nodeSelector, nodeAffinity and tolerations; correct them, or label a node",
    });
  if (list?.kind === 'lost')
    return ended(facts, status, {
      reason: 'AgentListLost',
      message: `ControllerRevision ${list.name} no longer lists the job's nodes, so Mezzo cannot tell where the task has run; create the job again`,
    });
  const message =
    list?.kind === 'refused'
      ? `the API server refuses the ControllerRevision that lists the job's nodes: ${list.why}`
      : (rejection?.message ?? "the job's nodes are being chosen");
  const condition = {
    type: 'Succeeded',
    status: 'Unknown',
    reason: 'InstancesPending',
    message,
  } as const;
  return { ...statusOnlyPlan(facts, status, condition), wakeAtMs: nowMs + CHECK_MS };
}

function ended(
  facts: Facts,
  { pending: _pending, waitingSince: _since, ...status }: Status,
  end: { readonly reason: Reason; readonly message: string },
): Plan {
  const isSuccess = end.reason === 'AllInstancesFinished';
  const result = isSuccess ? 'Succeeded' : 'Failed';
  // A request for a retry names the end of an attempt, so two attempts must not share one.
  const endMs = Math.max(facts.nowMs, (timeOf(status.retry?.of) ?? 0) + 1000);
  const { status: recorded } = statusOnlyPlan(
    facts,
    { ...status, result, finishedAt: isoTime(endMs) },
    { type: 'Succeeded', status: isSuccess ? 'True' : 'False', ...end },
  );
  // A Pod may be deleted only after its result is stored, so the next decision releases the Pods.
  return {
    ...decideAdhocJob({ ...facts, status: recorded }),
    releases: [],
    wakeAtMs: facts.nowMs + 1000,
  };
}

const withCondition = (facts: Facts, plan: Plan, condition: ConditionValue): Plan => ({
  ...plan,
  condition,
  status: statusOnlyPlan(facts, plan.status, condition).status,
});
