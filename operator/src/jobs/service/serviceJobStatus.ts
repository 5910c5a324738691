// Builds the status of a ServiceJob from the decisions of one reconcile.

import { TEMPLATE_REFUSED } from '../../../../common/model/causes/jobCause.ts';
import { encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import {
  type ConditionValue,
  type StoredCondition,
  withCondition,
} from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { runnerResources } from '../../tasks/runnerPod.ts';
import { SLA_ENFORCED } from '../budget/slaCondition.ts';
import { recentFailures } from '../shared/recentFailures.ts';
import { pendingStatus, type WaitingInstances } from '../shared/whyWaiting.ts';
import { withSizing } from '../sizing/sizingStatus.ts';
import { CONFIG_FOLLOWED } from './configCondition.ts';
import { decideSlaCondition } from './decideSlaCondition.ts';
import { revisionsStatus } from './revisionsStatus.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';
import { refusalProblem } from './updateMessages.ts';

type Status = ServiceJobFacts['status'];

/** The decisions that the status records. */
interface StatusDecisions {
  readonly condition: ConditionValue;
  /** True if the job has missed its progress deadline. */
  readonly isOverdue: boolean;
  readonly counts: NonNullable<Status['counts']>;
  /** The job's instance numbers. */
  readonly instances: readonly number[];
  readonly restedAt: string | undefined;
  readonly waiting: WaitingInstances;
  /** Number of instances whose ended Pod must be gone before they get another. */
  readonly vacating: number;
  readonly replicas: number;
  readonly update: UpdateStatus | undefined;
  readonly isProven: boolean;
}

export function statusOf(facts: ServiceJobFacts, decided: StatusDecisions): Status {
  const {
    cause: _cause,
    pending: _pending,
    update: _update,
    revisions: _revisions,
    recentFailures: _failures,
    rollback,
    formerProcesses: stored,
    ...kept
  } = facts.status;
  const { restedAt, update, waiting } = decided;
  const pending = pendingOf(facts, decided);
  const failures = recentFailures(facts);
  const revisions = revisionsStatus(facts, decided.isProven);
  const former = facts.templates === undefined ? stored : facts.formerProcesses;
  const status: Status = {
    ...kept,
    ...(facts.requests ?? (rollback && { rollback })),
    observedGeneration: facts.generation,
    selector: `mezzo.dev/job-uid=${facts.uid}`,
    replicas: decided.replicas,
    templateHash: facts.templateHash,
    ...(revisions === undefined ? {} : { revisions }),
    ...(facts.config === undefined ? {} : { config: facts.config.followed }),
    ...(former === undefined ? {} : { formerProcesses: [...former] }),
    counts: decided.counts,
    numbers: facts.part ? kept.numbers : encodeIndexRanges(decided.instances),
    ...(restedAt === undefined ? {} : { restedAt }),
    ...(failures === undefined ? {} : { recentFailures: failures }),
    ...(update === undefined ? {} : { update }),
    ...(pending === undefined ? {} : { pending }),
    ...(refusalProblem(facts) && { cause: { code: TEMPLATE_REFUSED } }),
    conditions: conditionsOf(facts, decided, decideSlaCondition(facts, waiting)),
  };
  return withSizing(status, facts.measured, {
    runnerBytes: runnerResources(facts.spec.template)['mem'],
    requested: requestedNow(facts),
    instances: decided.counts.desired ?? 0,
    generation: facts.generation,
    iso: isoTime(facts.nowMs),
  });
}

/** A recorded wait goes on while the ended Pod of the instance is removed, so it keeps its start. */
function pendingOf(facts: ServiceJobFacts, { waiting, vacating }: StatusDecisions) {
  if (facts.stopping) return undefined;
  if (waiting.slots.length > 0) return pendingStatus(facts, waiting);
  const goesOn = vacating > 0 && facts.status.pending?.since === isoTime(facts.pendingSinceMs);
  return goesOn ? pendingStatus(facts, { ...waiting, vacating }) : undefined;
}

/**
 * Resource requests of one instance. They are read from a Pod, because the namespace may add
 * default requests.
 */
const requestedNow = ({ tasks, templateHash, group }: ServiceJobFacts): Resources =>
  tasks.find((task) => !task.terminal && task.templateHash === templateHash)?.resources ??
  group.resources;

/** The conditions about followed config and the SLA are removed when they no longer apply. */
function conditionsOf(
  { status, config, generation, nowMs }: ServiceJobFacts,
  { condition: ready, isOverdue }: StatusDecisions,
  sla: ConditionValue | undefined,
): StoredCondition[] {
  const nowIso = isoTime(nowMs);
  const conditions = withMainCondition(status.conditions, ready, {
    kind: 'ServiceJob',
    generation,
    nowIso,
    isOverdue,
  });
  return Object.entries({ [CONFIG_FOLLOWED]: config?.condition, [SLA_ENFORCED]: sla }).reduce(
    (before, [type, next]) =>
      next === undefined
        ? before.filter((stored) => stored.type !== type)
        : withCondition(before, next, generation, nowIso),
    conditions,
  );
}
