import { shortList } from '../../../../common/explain/phrases.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { MAX_STATUS_NAMES } from '../../../../common/schema/crd/stage.ts';
import type { StageObject } from '../../../../common/schema/mezzoKinds.ts';
import { type ConditionValue, withCondition } from '../../runtime/rules/conditions.ts';
import { stallsAtMs, withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { overriddenNames } from './decideAliases.ts';
import { nameOf, type StageFacts } from './rules/facts.ts';
import { expiryMs } from './rules/lineage.ts';
import { type StageFault, stageFault } from './rules/stageChecks.ts';

/** The result of the writes for a stage. */
export interface Provision {
  readonly provisioned: boolean;
  readonly aliases: number;
  readonly refusal?: StageFault | undefined;
}

export interface StatusPlan {
  readonly status: NonNullable<StageObject['status']>;
  /** Set if the expiry is announced for the first time. */
  readonly announcement: ConditionValue | undefined;
  readonly wakeAtMs: number;
}

const EXPIRING = 'Expiring';
const MAX_WARNING_MS = 24 * 3_600_000;
/** The ConfigMap and the RoleBinding are not watched, so they are checked at this interval. */
const RESYNC_MS = 60_000;
const RETRY_MS = 5_000;

/** The expiry is announced for the last quarter of the lifetime, but at most for a day. */
function announceAtMs(stage: StageObject): number {
  const lifetimeMs = expiryMs(stage) - parseTime(stage.metadata.creationTimestamp ?? '');
  return expiryMs(stage) - Math.min(MAX_WARNING_MS, Math.max(0, lifetimeMs / 4));
}

function expiringCondition({ stage, dependants, nowMs }: StageFacts): ConditionValue | undefined {
  if (nowMs < announceAtMs(stage)) return undefined;
  const isExpired = expiryMs(stage) <= nowMs;
  const when =
    dependants.length === 0 ? 'then' : `once it is no longer the base of ${shortList(dependants)}`;
  return {
    type: EXPIRING,
    status: 'True',
    reason: isExpired ? 'KeptForDependants' : 'ExpiresSoon',
    message: `the stage ${isExpired ? 'expired' : 'expires'} at ${stage.spec.expiresAt}, and is deleted ${when}; \`mezzo stage extend ${nameOf(stage)}\` keeps it`,
  };
}

function readyCondition(facts: StageFacts, { refusal }: Provision): ConditionValue {
  const fault = refusal ?? stageFault(facts);
  if (fault !== undefined) return { type: 'Ready', status: 'False', ...fault };
  const { length } = facts.serviceJobs;
  const { base } = facts.stage.spec;
  const own =
    ['the stage has no ServiceJob', '1 ServiceJob is ready'][length] ??
    `${length} ServiceJobs are ready`;
  const message = base === undefined ? own : `${own}; other names lead to ${base}`;
  return { type: 'Ready', status: 'True', reason: 'Ready', message };
}

export function decideStatus(facts: StageFacts, provision: Provision): StatusPlan {
  const { stage, bases, nowMs } = facts;
  const { generation = 0 } = stage.metadata;
  const nowIso = isoTime(nowMs);
  const before = stage.status?.conditions ?? [];
  const expiring = expiringCondition(facts);
  const conditions = withMainCondition(
    expiring === undefined
      ? before.filter(({ type }) => type !== EXPIRING)
      : withCondition(before, expiring, generation, nowIso),
    readyCondition(facts, provision),
    { kind: 'Stage', generation, nowIso },
  );
  const times = [
    nowMs + (provision.refusal === undefined ? RESYNC_MS : RETRY_MS),
    announceAtMs(stage),
    ...[stage, ...bases].map(expiryMs),
    stallsAtMs('Stage', conditions) ?? nowMs,
  ];
  return {
    status: {
      observedGeneration: generation,
      conditions,
      provisioned: provision.provisioned,
      services: facts.serviceJobs.length,
      aliases: provision.aliases,
      overridden: overriddenNames(facts).slice(0, MAX_STATUS_NAMES),
      dependants: facts.dependants.slice(0, MAX_STATUS_NAMES),
    },
    announcement: before.some(({ message }) => message === expiring?.message)
      ? undefined
      : expiring,
    wakeAtMs: Math.min(...times.filter((atMs) => atMs > nowMs)),
  };
}
