import { ANNOTATION } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS, STATEFUL_SETS } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS, type QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { habitsOf, onlyReclaims } from '../frameworkJobs.ts';
import { isEvicted, isOfService, rolloutSizeOf } from '../guests/guestFacts.ts';
import { heldRoomIn } from '../guests/rolloutFacts.ts';
import { type BudgetObject } from '../model/disruptionController.ts';
import { copiesIn, isWithin, RESOURCES, sum } from '../model/facts/amounts.ts';
import { outranks, type Rank, ranksOf, roleIn } from '../model/facts/demand.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import { type Need, needsSince } from '../model/facts/needs.ts';
import {
  deploymentOf,
  isActive,
  type PodRecord,
  settingOf,
  stopIntent,
} from '../model/facts/podRecord.ts';
import { hasGuarantee, type Quota, readQuota } from '../model/facts/quotaRules.ts';
import { stuckGangLeftMs } from '../model/facts/stuckGang.ts';
import { matches, readPod } from '../model/observed/cluster.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isStop } from './check.ts';
import { hidesBehindBudget, isOverLimit, repaysForOther, yieldsToDaemon } from './limits.ts';
import { mayHaveHadPlace } from './mayHaveHadPlace.ts';
import { makesWayForRollout } from './rollouts.ts';
import { conflicts, countPlaced, keepsFreeRoom, type Moment, mayUse, surelyFits } from './room.ts';

/** A preemption whose victims all still run after this time is decided again. */
const DECISION_MS = 3000;
/** The operator waits for a terminating Pod whose grace period ends within this time. */
const LONG_GRACE_MS = 120_000;

/**
 * Each eviction has a beneficiary: waiting work that may take the victim's place, in whose way the
 * victim is, and that does not fit while the victim stays. A Pod that is over a limit, or whose gang
 * has timed out, needs none.
 * Source: docs/concepts/preemption.md and sharing.md.
 */
export const victims = (books: Books): Check => ({
  *onPod(change) {
    const { facts } = books;
    const victim = change.after;
    if (!isStop(change) || stopIntent(victim) !== 'preempt' || facts.moveOf(victim)) return;
    // A guest without a place frees no room. `guestOracles.ts` judges its eviction.
    if (victim.kind === 'guest' && victim.node === '' && !victim.pod.spec.nodeName) return;
    // A task that is lost with its node is deleted for that reason, and no budget counts it as healthy.
    const mayBeDeleted =
      hasOwnBudget(facts, victim) ||
      isUnwanted(facts, victim) ||
      facts.isLost(victim) ||
      hidesBehindBudget(books, victim.pod);
    if (!isEvicted(victim.pod) && !mayBeDeleted)
      yield {
        kind: 'a victim is deleted instead of evicted',
        message: `${change.by} deleted ${podKey(victim.pod)}, so no budget could refuse that`,
      };
    const needsNoTaker =
      makesWayForMezzo(facts, victim) ||
      relievesShortage(facts, victim) ||
      followsItsGang(facts, victim) ||
      (stuckGangLeftMs(facts, victim) ?? Infinity) <= REACTION_MS ||
      isOverLimit(books, victim) ||
      repaysForOther(books, victim.pod) ||
      yieldsToDaemon(books, victim) ||
      makesWayForRollout(facts, victim);
    const { kind, excuse } = needsNoTaker ? {} : judgeNeed(books, victim);
    facts.cases.note('victims', excuse);
    if (kind !== undefined)
      yield {
        kind,
        message: `${kind}: ${change.by} evicted ${podKey(victim.pod)} at ${facts.nowMs / 1000} s`,
      };
  },
});

/**
 * A victim is wrong if its takers fit in the fullest state that the operator can have seen. It is
 * also wrong if no eviction can have given one of them a place. It is right if one of them lacks room
 * now, and evictions can give it room. Any other victim is excused.
 */
function judgeNeed(books: Books, victim: PodRecord): { kind?: string; excuse?: string } {
  const { facts } = books;
  const sinceMs = facts.ledSinceMs(facts.lagMs + DECISION_MS + REACTION_MS);
  const occupants = facts
    .aliveSince(sinceMs)
    .filter((record) => isOccupant(facts, record, { victim, sinceMs }));
  const past = { ...books, sinceMs, occupants, rivals: [] };
  const rivals = needsSince(facts, sinceMs).filter((need) =>
    facts.nodeNames.some((node) => mayUse(past, need, node)),
  );
  const takers = rivals.filter(
    (need) => mayTake(past, need, victim) && isInTheWay(past, need, victim),
  );
  if (takers.length === 0) return { kind: 'a victim has no beneficiary' };
  if (takers.every((taker) => surelyFits({ ...past, rivals }, taker)))
    return { kind: 'a victim was not needed' };
  const staying = facts.live.filter((record) =>
    isOccupant(facts, record, { victim, sinceMs: facts.nowMs + 1 }),
  );
  const now = { ...past, sinceMs: Infinity, occupants: staying };
  const holders = rivals.filter((need) => keepsFreeRoom(now, need) || takers.includes(need));
  const fixedFor = (taker: Need) => staying.filter((record) => !mayTake(past, taker, record));
  const gains = (taker: Need): boolean => {
    const most = countPlaced({ ...now, occupants: fixedFor(taker) }, taker);
    return [[], holders].some((first) => countPlaced({ ...now, rivals: first }, taker) < most);
  };
  if (takers.some(gains)) return {};
  if (takers.some(({ isOpaque }) => isOpaque))
    return { excuse: 'a framework without REQUEST or an unknown rule may ask for more' };
  const allFit = takers.every((taker) => countPlaced(now, taker) === taker.tasks.length);
  if (allFit) return { excuse: 'the free room may be held or new' };
  return takers.some((taker) => mayHaveHadPlace(past, taker, fixedFor(taker)))
    ? { excuse: 'no place was found for the taker' }
    : { kind: 'a victim makes room for nobody' };
}

/** A task keeps its tier if the raised tasks do not fit in a limit of `production`, or if it runs by an allowance. */
function isRaisedPastLimit(facts: Facts, { role, tier, pod }: PodRecord): boolean {
  if (tier !== 'preemptible') return false;
  if (role === '*' && roleIn(facts, role, pod.metadata.namespace) !== role) return true;
  const production = facts.live.filter((task) =>
    [task.tier, facts.jobs.get(task.owner ?? '')?.latest?.spec.tier].includes('production'),
  );
  return ([...facts.api.all(QUOTAS)] as QuotaObject[]).some(({ spec, status }) => {
    const limits = readQuota(spec.role, status?.inEffect ?? {}).tierLimits['production'];
    const tasks = production.filter((task) => isWithin(task.role, spec.role));
    return (
      isWithin(role, spec.role) &&
      RESOURCES.some(
        (name) => sum(tasks, ({ amounts }) => amounts[name]) > (limits?.[name] ?? Infinity),
      )
    );
  });
}

function mayTake({ facts, sinceMs }: Moment, need: Need, record: PodRecord): boolean {
  const { owner, ranks, isMoving } = need;
  if (isMoving || record.kind === 'foreign' || (owner !== undefined && owner === record.owner))
    return false;
  if (
    onlyReclaims(habitsOf(facts.jobs.get(owner ?? '')?.latest)) &&
    ranks[0]?.tier === 'production'
  )
    return mayReclaim(
      { ...ranks[0], tier: 'preemptible' },
      { ...ranks[0], role: record.role ?? '', tier: record.tier },
    );
  const own = ranksOf(facts, record, sinceMs).map((rank) =>
    rank.tier === 'production' && isRaisedPastLimit(facts, record)
      ? { ...rank, tier: record.tier }
      : rank,
  );
  return own.some((rank) =>
    ranks.some(
      (taker) =>
        outranks(taker, rank) ||
        mayReclaim(taker, rank) ||
        (arePeers(taker, rank) &&
          (mayBeEssential(facts, need, sinceMs) || mayGrow(facts, need, sinceMs)) &&
          !isOnlyReplica(facts, record, sinceMs)),
    ),
  );
}

/** Whether the victim or its gang uses a node or quota that the taker needs, or breaks one of its rules. */
function isInTheWay(moment: Moment, taker: Need, victim: PodRecord): boolean {
  const { facts, quotas, sinceMs } = moment;
  const isShared = ({ role }: Quota): boolean =>
    isWithin(victim.role, role) && taker.ranks.some((rank) => isWithin(rank.role, role));
  return (
    taker.isOpaque ||
    quotas.possible(sinceMs).some((quota) => isShared(quota) || hasGuarantee(quota)) ||
    taker.shapes.some((shape) => conflicts(shape, readPod(victim.pod, facts.api))) ||
    (readGang(facts, victim) || settingOf(victim.pod, 'children')
      ? facts.podsOf(victim.owner ?? '')
      : [victim]
    ).some(({ node }) => mayUse(moment, taker, node))
  );
}

/** A preemption overrides the budget that Mezzo keeps for `sla.minAvailable`, by a deletion. */
const hasOwnBudget = ({ jobs }: Facts, { owner = '' }: PodRecord): boolean =>
  jobs
    .get(owner)
    ?.since(0)
    .some(({ spec }) => 'sla' in spec) === true;

/** Whether kube-scheduler has no room for one of the chart's Pods, which go before all lower tiers. */
const makesWayForMezzo = ({ api }: Facts, { tier }: PodRecord): boolean =>
  tier !== 'production' &&
  (api.list(PODS, { namespace: 'mezzo-system' }).items as PodRecord['pod'][]).some(
    ({ metadata, spec, status }) =>
      !spec.nodeName &&
      /^(operator|agent|console)$/.test(metadata.labels?.['app.kubernetes.io/component'] ?? '') &&
      status?.conditions?.some(({ message }) => message?.includes('Insufficient')),
  );

/** Each report that the owners on a node lack CPU or memory costs one borrower of that node. */
function relievesShortage(facts: Facts, victim: PodRecord): boolean {
  const sinceMs = facts.ledSinceMs(facts.lagMs + DECISION_MS);
  const reports = facts.shortages.filter(
    ({ node, atMs }) => node === victim.node && atMs >= sinceMs,
  );
  const revoked = facts.live.filter(
    (record) =>
      record.node === victim.node &&
      record.tier === 'revocable' &&
      stopIntent(record) === 'preempt' &&
      (record.stopped?.atMs ?? 0) >= (reports[0]?.atMs ?? Infinity),
  );
  return victim.tier === 'revocable' && reports.length >= Math.max(1, revoked.length);
}

/** A guarantee or share takes preemptible tasks of other roles, and the memory of any borrower. */
const mayReclaim = (taker: Rank, rank: Rank): boolean =>
  taker.tier === 'preemptible' &&
  (rank.tier === 'revocable' || (rank.tier === 'preemptible' && taker.role !== rank.role));

const isServiceJob = ({ jobs }: Facts, owner: string): boolean =>
  jobs
    .get(owner)
    ?.since(-Infinity)
    .some((job) => job.kind === 'ServiceJob' && !habitsOf(job)) === true;

const isOnlyReplica = (facts: Facts, record: PodRecord, sinceMs: number): boolean =>
  (isServiceJob(facts, record.owner ?? '') || deploymentOf(record) !== undefined) &&
  facts.aliveSince(sinceMs).filter(({ owner }) => owner === record.owner).length === 1;

/** Whether a StatefulSet wants to remove the Pod. It first needs all the members that it keeps. */
function isSurplusMember({ api }: Facts, { pod: { metadata } }: PodRecord): boolean {
  if (metadata.ownerReferences?.[0]?.kind !== STATEFUL_SETS.kind) return false;
  const owner = (
    [...api.all(STATEFUL_SETS)] as (KubeObject & { spec: { replicas: number } })[]
  ).find((each) => each.metadata.uid === metadata.ownerReferences?.[0]?.uid);
  return Number(metadata.name.split('-').at(-1)) >= (owner?.spec.replicas ?? Infinity);
}

/** Whether the work is a service that has lacked its minimum or margin at some time since `sinceMs`. */
function mayBeEssential(
  facts: Facts,
  { owner = '', guests, shapes, gang, isUpdating }: Need,
  sinceMs: number,
): boolean {
  const isService = guests
    ? guests.some(({ pod }) => isOfService(pod))
    : isServiceJob(facts, owner);
  if (!isService) return false;
  const recent = facts.pods.filter(
    ({ pod, owner: other, endedMs = Infinity }) =>
      endedMs >= sinceMs &&
      (other === owner || (guests && pod.metadata.labels?.['app'] === shapes[0]?.labels['app'])),
  );
  const steady = recent.filter(
    (record) => isActive(record) && !facts.isLost(record) && (record.placed?.atMs ?? 0) < sinceMs,
  );
  if (steady.some((record) => isSurplusMember(facts, record))) return true;
  const ofBudgets = ([...facts.api.all(DISRUPTION_BUDGETS)] as BudgetObject[])
    .filter(({ spec }) =>
      shapes.some(({ labels }) => matches({ ...spec.selector.matchLabels }, labels)),
    )
    .map(({ status }) => (status?.desiredHealthy ?? 0) + 1);
  const ofRollout = isUpdating
    ? 2
    : rolloutSizeOf(
        facts.api,
        recent.map(({ pod }) => pod),
      );
  return (
    (gang?.missing ?? 0) > 0 ||
    steady.length < Math.max(ofRollout, ...ofBudgets, ...shapes.map(({ needed = 0 }) => needed))
  );
}

/**
 * Whether the work has been replacing a Pod of its own with a larger one at some time since `sinceMs`.
 * A replica that has ended counts for as long as its room is held.
 */
function mayGrow(facts: Facts, { owner, shapes, isUpdating }: Need, sinceMs: number): boolean {
  const [held, recent] = [heldRoomIn(facts.api), new Set(facts.aliveSince(sinceMs))];
  const isPredecessor = (old: PodRecord): boolean =>
    old.kind === 'guest' && isOfService(old.pod) && !isActive(old)
      ? recent.has(old) || held.has(old.pod.metadata.uid)
      : recent.has(old) && (isUpdating || deploymentOf(old) !== undefined);
  return facts.pods.some(
    (old) =>
      old.owner === owner &&
      isPredecessor(old) &&
      shapes.some(({ amounts }) => copiesIn(old.amounts, amounts) < 1),
  );
}

/** In its own role, a task needs no higher priority if it is essential or grows. */
const arePeers = (taker: Rank, rank: Rank): boolean =>
  taker.tier === 'preemptible' && rank.tier === 'preemptible' && taker.priority === rank.priority;

/** Whether the victim's gang was already below its minimum, so that its members must go too. */
function followsItsGang(facts: Facts, victim: PodRecord): boolean {
  const gang = readGang(facts, victim, [victim]);
  return gang !== undefined && gang.members.length < gang.quorum;
}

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
