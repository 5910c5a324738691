import { ANNOTATION } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS, REPLICA_SETS } from '../../../common/schema/kubeKinds.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { isEvicted, isRunning } from '../guests/guestFacts.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isStop } from './check.ts';
import {
  type Amounts,
  copiesIn,
  isWithin,
  namesIn,
  perResource,
  type Resource,
  readAmounts,
  sum,
} from './facts/amounts.ts';
import {
  largest,
  outranks,
  type Rank,
  ranksOf,
  type Waiter,
  waitersSince,
} from './facts/demand.ts';
import { type Facts, isOpen, REACTION_MS } from './facts/facts.ts';
import { readGang } from './facts/gang.ts';
import { mayBeMisplaced } from './facts/misplaced.ts';
import { deploymentOf, type PodRecord, stopIntent } from './facts/podRecord.ts';
import { guaranteedBelow, type Quota, quotasIn } from './facts/quotaRules.ts';
import { totalOf } from './facts/reservations.ts';
import { isOverLimit, repaysForDatabase } from './limits.ts';

/** A preemption whose victims all still run after this time is decided again. */
const DECISION_MS = 3000;
/** The operator waits for a terminating Pod whose grace period ends within this time. */
const LONG_GRACE_MS = 120_000;

/** The fullest state of the cluster in which the operator can have chosen a victim. */
interface Moment extends Books {
  readonly sinceMs: number;
  /** The Pods whose room the operator could not count on. The victim is one of them. */
  readonly occupants: readonly PodRecord[];
  readonly waiters: readonly Waiter[];
}

/**
 * Each eviction has a beneficiary: waiting work that may take the victim's place, that could run at
 * all, and that does not fit while the victim stays. A Pod that is over a limit needs none.
 * Source: docs/concepts/preemption.md and sharing.md; docs/reference/scheduling-rules.md.
 */
export const victims = (books: Books): Check => ({
  *onPod(change) {
    const { facts } = books;
    const victim = change.after;
    if (!isStop(change) || stopIntent(victim) !== 'preempt' || facts.moveOf(victim)) return;
    if (!isEvicted(victim.pod) && !hasOwnBudget(facts, victim) && !isUnwanted(facts, victim))
      yield {
        kind: 'a victim is deleted instead of evicted',
        message: `${change.by} deleted ${podKey(victim.pod)}, so no budget could refuse that`,
      };
    if (followsItsGang(facts, victim) || isOverLimit(books, victim)) return;
    if (repaysForDatabase(books, victim.pod)) return;
    if (makesWayForRollout(facts, victim)) return;
    const sinceMs = facts.ledSinceMs(facts.lagMs + DECISION_MS + REACTION_MS);
    const ranks = ranksOf(facts, victim, sinceMs);
    const isMovable = mayBeMisplaced(facts, victim, sinceMs);
    const mayTake = (taker: Rank): boolean =>
      ranks.some(
        (rank) =>
          outranks(taker, rank) || mayReclaim(taker, rank) || (isMovable && mayMove(taker, rank)),
      );
    if (frameworkRanks(facts).some(mayTake)) return;
    const waiters = waitersSince(facts, sinceMs).filter((waiter) => !isTooLarge(facts, waiter));
    const takers = waiters.filter(
      ({ owner, ranks: own, isMoving }) =>
        !isMoving && (owner === undefined || owner !== victim.owner) && own.some(mayTake),
    );
    const occupants = facts
      .aliveSince(sinceMs)
      .filter((record) => isOccupant(facts, record, { victim, sinceMs }));
    const moment = { ...books, sinceMs, occupants, waiters };
    const subject = `${change.by} evicted ${podKey(victim.pod)} at ${facts.nowMs / 1000} s`;
    if (takers.length === 0)
      yield {
        kind: 'a victim has no beneficiary',
        message: `${subject}, but nothing waits that may take its place`,
      };
    else if (takers.every((taker) => surelyFits(moment, taker)))
      yield {
        kind: 'a victim was not needed',
        message: `${subject}, but all work that may take its place fits beside it`,
      };
  },
});

/** A preemption overrides the budget that Mezzo keeps for `sla.minAvailable`, by a deletion. */
const hasOwnBudget = ({ jobs }: Facts, { owner = '' }: PodRecord): boolean =>
  jobs
    .get(owner)
    ?.since(0)
    .some(({ spec }) => 'sla' in spec) === true;

const mayReclaim = (taker: Rank, rank: Rank): boolean =>
  taker.tier === 'preemptible' && rank.tier === 'preemptible' && taker.role !== rank.role;

/** A task may move a misplaced task of its own role. It needs no higher priority for that. */
const mayMove = (taker: Rank, rank: Rank): boolean =>
  taker.tier === 'preemptible' && rank.tier === 'preemptible' && taker.priority === rank.priority;

/** The API server does not know what a framework waits for, so it may always want to reclaim. */
const frameworkRanks = ({ api }: Facts): readonly Rank[] =>
  ([...api.all(FRAMEWORKS)] as FrameworkObject[]).flatMap(({ spec }) =>
    (spec.roles ?? []).map((role) => ({ role, tier: 'preemptible', priority: 0 })),
  );

/** Whether the victim's gang was already below its minimum, so that its members must go too. */
function followsItsGang(facts: Facts, victim: PodRecord): boolean {
  const gang = readGang(facts, victim, [victim]);
  return gang !== undefined && gang.members.length < gang.quorum;
}

/**
 * Whether a newer Pod of the victim's Deployment waits, and the service can spare the victim: it does
 * not run, or another replica runs and each of the rest runs or waits for Mezzo.
 */
function makesWayForRollout(facts: Facts, victim: PodRecord): boolean {
  const { api } = facts;
  const { namespace = '' } = victim.pod.metadata;
  const name = deploymentOf(victim);
  const deployment = name === undefined ? undefined : api.peek(DEPLOYMENTS, { namespace, name });
  const {
    replicas = 0,
    strategy,
    paused,
  } = (deployment as DeploymentObject | undefined)?.spec ?? {};
  const others = facts
    .podsOf(victim.owner ?? '')
    .filter((other) => other !== victim && other.endedMs === undefined);
  const setOf = ({ pod }: PodRecord) => pod.metadata.ownerReferences?.[0]?.uid;
  const isNewer = (other: PodRecord): boolean =>
    other.node === '' && setOf(other) !== setOf(victim) && other.createdMs > victim.createdMs;
  const running = others.filter(({ pod }) => isRunning(pod)).length;
  const waiting = others.filter(({ node }) => node === '');
  const isCutDown =
    running > 0 && running + waiting.length === others.length && others.length >= replicas - 1;
  if (strategy?.rollingUpdate?.maxUnavailable === 0 || replicas < 2 || paused) return false;
  if (running >= replicas - 1 && others.some(isNewer)) return true;
  // An old Pod that has waited, or whose rollout was undone, may be younger than the new Pods.
  const isCurrent = ({ pod }: PodRecord): boolean => {
    const key = { namespace, name: pod.metadata.ownerReferences?.[0]?.name ?? '' };
    return revisionOf(api.peek(REPLICA_SETS, key)) === revisionOf(deployment);
  };
  const isSpare = isCutDown || victim.pod.status?.phase !== 'Running';
  return isSpare && !isCurrent(victim) && waiting.some(isCurrent);
}

const revisionOf = (object: KubeObject | undefined) =>
  object?.metadata.annotations?.['deployment.kubernetes.io/revision'];

interface DeploymentObject extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly paused?: boolean;
    readonly strategy: { readonly rollingUpdate?: { readonly maxUnavailable: number | string } };
  };
}

const isTooLarge = (facts: Facts, { sizes }: Waiter): boolean =>
  !facts.nodes.some(({ status }) =>
    sizes.some((size) => copiesIn(readAmounts(status?.allocatable), size) > 0),
  );

function isOccupant(
  facts: Facts,
  record: PodRecord,
  { victim, sinceMs }: { readonly victim: PodRecord; readonly sinceMs: number },
): boolean {
  const { pod, stopped } = record;
  if (record === victim || stopped === undefined) return true;
  const graceLeftMs = Date.parse(pod.metadata.deletionTimestamp ?? '') - facts.api.clock.nowMs();
  const isEnding = graceLeftMs >= 0 && graceLeftMs + facts.nowMs - sinceMs <= LONG_GRACE_MS;
  const preemption = pod.metadata.annotations?.[ANNOTATION.preemptedBy];
  const isFellow =
    preemption !== undefined &&
    preemption === victim.pod.metadata.annotations?.[ANNOTATION.preemptedBy];
  return !isFellow && !(isEnding && stopped.atMs < sinceMs);
}

/** Whether one pool has room for the taker. A wait for an earlier pool may close any pool to it. */
function surelyFits(moment: Moment, taker: Waiter): boolean {
  const { facts, occupants, sinceMs } = moment;
  if (taker.hasRules || occupants.some(({ pod }) => pod.spec.affinity?.podAntiAffinity))
    return false;
  if (facts.pools.since(sinceMs).some((pools) => pools.some(({ spec }) => spec.fallbackSeconds)))
    return false;
  const poolsOf = (node: string) => facts.poolsOf(node, sinceMs);
  const members = occupants.filter(
    (record) => record.owner === taker.owner && readGang(facts, record),
  );
  return [...new Set(facts.nodeNames.flatMap(poolsOf))].some(
    (pool) =>
      members.every(({ node }) => facts.certainPoolOf(node, sinceMs) === pool) &&
      surelyFitsIn(moment, taker, pool),
  );
}

/** Whether all instances of the taker fit, even if all rivals and all guarantees are served first. */
function surelyFitsIn(moment: Moment, taker: Waiter, pool: string): boolean {
  const { facts, quotas, reservations, occupants, sinceMs } = moment;
  const ofPool = quotasIn(quotas.possible(sinceMs), pool);
  const size = largest(taker);
  const isProduction = taker.ranks.every(({ tier }) => tier === 'production');
  // Work of a lower tier has a hold on free room only while an update replaces it.
  const rivals = moment.waiters.filter(
    (rival) =>
      rival !== taker &&
      (!isProduction || rival.isUpdating || rival.ranks.some(({ tier }) => tier === 'production')),
  );
  const displaced = (amounts: Amounts): number =>
    Math.max(
      0,
      ...namesIn(size).map((name) => Math.ceil((amounts[name] ?? 0) / (size[name] ?? 1))),
    );
  const needed =
    taker.count +
    sum(rivals, (rival) => rival.count * displaced(largest(rival))) +
    displaced(
      perResource(
        (name) =>
          quotas.guaranteedBelow(undefined, name, sinceMs) +
          guaranteedBelow(ofPool, undefined, name),
      ),
    );
  const reserved = (node: string, name: Resource) =>
    totalOf(reservations.possibleOn(node, sinceMs), name);
  const onNodes = sum(facts.nodes, ({ metadata: { name: node }, status }) => {
    if (facts.hasEdit({ metadata: { name: node } }, sinceMs) || !isOpen(facts.node(node))) return 0;
    if (!facts.isOpen(node, sinceMs) || facts.certainPoolOf(node, sinceMs) !== pool) return 0;
    const pods = occupants.filter((record) => record.node === node);
    const free = (name: Resource): number =>
      (readAmounts(status?.allocatable)[name] ?? 0) -
      reserved(node, name) -
      sum(pods, ({ amounts }) => amounts[name]);
    const slots = Number(status?.allocatable?.['pods'] ?? Infinity) - pods.length;
    return Math.min(slots, copiesIn(perResource(free), size));
  });
  const underLimits = (specs: readonly Quota[], charged: readonly PodRecord[]) =>
    specs
      .filter(({ role }) => taker.ranks.some((rank) => isWithin(rank.role, role)))
      .flatMap(({ role, limits, tierLimits }) => {
        const tasks = charged.filter((record) => isWithin(record.role, role));
        const used = (name: Resource): number =>
          sum(tasks, ({ amounts }) => amounts[name]) +
          sum(facts.nodes, ({ metadata }) => reserved(metadata.name, name));
        return [limits, ...taker.ranks.map(({ tier }) => tierLimits[tier] ?? {})].map((limit) =>
          copiesIn(
            perResource((name) => (limit[name] ?? Infinity) - used(name)),
            size,
          ),
        );
      });
  const inPool = occupants.filter(({ node }) => facts.poolsOf(node, sinceMs).includes(pool));
  const allowed = [
    ...underLimits(quotas.possible(sinceMs), occupants),
    ...underLimits(ofPool, inPool),
  ];
  return Math.min(onNodes, ...allowed) >= needed;
}

/** Whether the victim's owner has just deleted its job or scaled it down, which deletes Pods too. */
function isUnwanted(facts: Facts, { owner = '' }: PodRecord): boolean {
  const versions = facts.jobs.get(owner);
  if (versions === undefined) return false;
  const { latest } = versions;
  const recent = versions.since(facts.nowMs - facts.lagMs - REACTION_MS);
  return (
    latest === undefined ||
    recent.some(({ spec }) => (spec.instances ?? 1) > (latest.spec.instances ?? 1))
  );
}
