import { DISRUPTION_BUDGETS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject, QUOTAS } from '../../../../common/schema/mezzoKinds.ts';
import type { BudgetObject } from '../disruptionController.ts';
import { copiesIn, sum } from './amounts.ts';
import { countFinished } from './demand.ts';
import { type Facts, isOpen } from './facts.ts';
import {
  instanceOf,
  isActive,
  isOperator,
  type PodRecord,
  settingOf,
  stopIntent,
  writtenGangSize,
} from './podRecord.ts';

export interface Gang {
  readonly name: string;
  /** The Pods that run or start, and those that an update is replacing. */
  readonly members: readonly PodRecord[];
  /** The number of members that must run together. Finished instances reduce it. */
  readonly quorum: number;
  /** Whether a member that the gang lacks wants to run. Mezzo cannot start guests that do not exist. */
  readonly isWanted: boolean;
  /** Whether the members are guests of which one may not be evicted. All of them then stay. */
  readonly isProtected: boolean;
  /** Until when a missing member has a place: that of a deleted guest or a drained task, or one that is being made. */
  readonly coveredUntilMs: number;
  readonly timeoutMs: number;
  readonly topologyKey?: string | undefined;
}

/** True if a member runs, and the gang has too few. A member that is being replaced does not run. */
export const isPartial = ({ members, quorum, isWanted }: Gang): boolean =>
  isWanted && members.some(isActive) && members.length < quorum;

export const topologyKeyOf = (pod: Pod): string | undefined =>
  settingOf(pod, 'topology-key') ??
  pod.metadata.annotations?.['kueue.x-k8s.io/podset-required-topology'];

const isUnschedulable = ({ pod: { spec, status } }: PodRecord): boolean =>
  !spec.nodeName && status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;

/** Whether the budgets allow the eviction of all members, and something would replace them. */
function mayEvictAll({ api }: Facts, members: readonly PodRecord[]): boolean {
  const allows = ({ metadata, spec, status }: BudgetObject): boolean =>
    members.filter(
      ({ pod }) =>
        pod.metadata.namespace === metadata.namespace &&
        Object.entries(spec.selector.matchLabels ?? {}).every(
          ([key, value]) => pod.metadata.labels?.[key] === value,
        ),
    ).length <= (status?.disruptionsAllowed ?? 0);
  return (
    members.every(({ pod, tier }) => tier !== 'production' || pod.metadata.ownerReferences) &&
    ([...api.all(DISRUPTION_BUDGETS)] as BudgetObject[]).every(allows)
  );
}

/** Returns the quorum of a gang with parts. A further member of one part makes up for none of another. */
export function quorumOfParts(
  facts: Facts,
  record: PodRecord,
  members: readonly PodRecord[],
): number {
  const { gangOwners } = facts;
  const counts = (gangOwners.membershipOf(record.pod)?.parts ?? []).map(({ name, minCount }) => {
    const isInPart = ({ pod }: PodRecord) => gangOwners.membershipOf(pod)?.part === name;
    const finished = countFinished(facts.podsOf(record.owner ?? '').filter(isInPart));
    return { needed: Math.max(0, minCount - finished), present: members.filter(isInPart).length };
  });
  const missing = sum(counts, ({ needed, present }) => Math.max(0, needed - present));
  return missing > 0 ? members.length + missing : sum(counts, ({ needed }) => needed);
}

/** Returns until when each preemption or move has made room for the gang of a guest. */
const roomMadeUntilMs = ({ api, nowMs }: Facts, { metadata }: Pod): readonly number[] =>
  ([...api.all(POD_SETS)] as PodSetObject[])
    .filter(({ spec }) => metadata.name.startsWith(`${spec.owner.name}-`))
    .flatMap(({ status }) => status?.preemptions ?? [])
    .map(({ finishedAt }) => nowMs + (finishedAt ? Date.parse(finishedAt) - api.clock.nowMs() : 0));

/** Mezzo notices within this time that a Pod waits for the capacity of an incomplete gang. */
const NOTICE_MS = 15_000;

/**
 * Returns the default time-out of a gang of guests: 60 s if a single Pod without rules or quotas waits
 * and fits in the place of a member, and else at most 30 minutes.
 */
function defaultSeconds(facts: Facts, members: readonly PodRecord[]): number {
  const isPlain = ({ pod, kind, tier }: PodRecord): boolean =>
    kind === 'guest' &&
    tier !== 'revocable' &&
    !(writtenGangSize(pod) ?? facts.gangOwners.membershipOf(pod) ?? settingOf(pod, 'pools')) &&
    !(pod.spec.nodeSelector ?? pod.spec.affinity ?? pod.spec.volumes);
  const couldStart = (waiter: PodRecord): boolean =>
    waiter.node === '' &&
    waiter.endedMs === undefined &&
    facts.hasHad(NOTICE_MS, waiter.createdMs) &&
    isPlain(waiter) &&
    members.some(
      ({ node, amounts }) => isOpen(facts.node(node)) && copiesIn(amounts, waiter.amounts) > 0,
    );
  return [...facts.api.all(QUOTAS)].length === 0 && facts.pods.some(couldStart) ? 60 : 1800;
}

/** Returns the gang that a Pod belongs to, if any. The Pods in `stopping` count as members. */
export function readGang(
  facts: Facts,
  member: PodRecord,
  stopping: readonly PodRecord[] = [],
): Gang | undefined {
  const { pod, kind, owner = '' } = member;
  const job = facts.jobs.get(owner)?.latest;
  const size = kind === 'guest' ? writtenGangSize(pod) : job?.spec.gang?.minCount;
  if (size === undefined && facts.gangOwners.membershipOf(pod) === undefined) return undefined;
  const pods = facts.podsOf(owner);
  const isBeingReplaced = (record: PodRecord): boolean =>
    stopIntent(record) === 'restart' &&
    pods.findLast((other) => instanceOf(other) === instanceOf(record)) === record;
  const members = pods.filter(
    (record) =>
      (isActive(record) &&
        !facts.isLost(record) &&
        !(kind === 'guest' && isUnschedulable(record))) ||
      isBeingReplaced(record) ||
      stopping.includes(record),
  );
  const quorum =
    size === undefined
      ? quorumOfParts(facts, member, members)
      : Number(size) - (job?.kind === 'ServiceJob' ? 0 : countFinished(pods));
  const waits = (record: PodRecord): boolean =>
    record.endedMs === undefined && (record.node === '' || isUnschedulable(record));
  const isNeeded = (record: PodRecord): boolean =>
    size !== undefined || quorumOfParts(facts, member, [...members, record]) === quorum;
  const goneMs = (record: PodRecord) =>
    Math.min(record.endedMs ?? facts.nowMs, facts.stuckMs(record));
  if (job === undefined)
    return {
      name: `the gang of ${pod.metadata.name}`,
      members,
      quorum,
      isWanted: pods.some((record) => waits(record) && isNeeded(record)),
      isProtected: !mayEvictAll(facts, members),
      coveredUntilMs: Math.max(
        0,
        ...roomMadeUntilMs(facts, pod),
        ...pods
          .filter(({ stopped }) => stopped !== undefined && !isOperator(stopped.by))
          .map(goneMs),
      ),
      timeoutMs:
        1000 * Number(settingOf(pod, 'gang-timeout-seconds') ?? defaultSeconds(facts, members)),
      topologyKey: topologyKeyOf(pod),
    };
  const { timeoutSeconds = 300, topologyKey } = job.spec.gang ?? {};
  const name = `the gang ${job.metadata.name}`;
  return {
    name,
    members,
    quorum,
    isWanted: true,
    isProtected: false,
    coveredUntilMs: Math.max(
      0,
      ...pods.filter((record) => stopIntent(record) === 'drain').map(goneMs),
    ),
    timeoutMs: 1000 * timeoutSeconds,
    topologyKey,
  };
}
