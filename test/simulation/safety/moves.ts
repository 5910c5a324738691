import type { JobObject, ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { isIrreplaceable } from '../guests/guestFacts.ts';
import {
  type Amounts,
  copiesIn,
  isWithin,
  namesIn,
  perResource,
  readAmounts,
  sum,
} from '../model/facts/amounts.ts';
import {
  jobRank,
  neededMembers,
  outranks,
  type Rank,
  ranksOf,
  sizeOf,
} from '../model/facts/demand.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import { hasReclaim } from '../model/facts/hasReclaim.ts';
import type { MoveClaim } from '../model/facts/moveClaims.ts';
import {
  instanceOf,
  isActive,
  isOperator,
  isServing,
  type PodRecord,
  settingOf,
} from '../model/facts/podRecord.ts';
import { totalOf } from '../model/facts/reservations.ts';
import { essentialCount } from '../model/observed/cluster.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isStop } from './check.ts';
import { findDisturbance } from './disturbance.ts';

const HOUR_MS = 3_600_000;
/** The waiting task and the new tasks start within this time after the old ones have ended. */
const PATIENCE_MS = 30_000;

function allowsExtraInstance(job: JobObject): boolean {
  const { update, strictNumbers } = (job as ServiceJobObject).spec;
  return job.kind === 'ServiceJob' && update?.maxSurge !== 0 && !strictNumbers;
}

/** Whether a Pod is an instance of a service that keeps no state and needs no other instance. */
function isPlainService(facts: Facts, record: PodRecord): boolean {
  const { pod, kind, owner = '' } = record;
  const isService =
    kind === 'guest'
      ? pod.spec.restartPolicy === 'Always' && pod.metadata.ownerReferences !== undefined
      : facts.jobs.get(owner)?.since(0).some(allowsExtraInstance) === true;
  const hasClaims = pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim) === true;
  return isService && !hasClaims && readGang(facts, record) === undefined;
}

/** The Pods of other controllers, such as a database's operator, move only if they say so. */
const isReplica = ({ pod }: PodRecord): boolean =>
  /^(ReplicaSet|StatefulSet)$/.test(pod.metadata.ownerReferences?.[0]?.kind ?? '');

export function isMovable(facts: Facts, record: PodRecord): boolean {
  const { pod, kind, owner = '' } = record;
  const jobs = facts.jobs.get(owner)?.since(facts.nowMs - facts.lagMs - REACTION_MS) ?? [];
  const settings =
    kind === 'guest'
      ? [settingOf(pod, 'movable')]
      : jobs.map(({ spec }) => spec.movable?.toString());
  const isByDefault =
    isPlainService(facts, record) &&
    (kind !== 'guest' || (isReplica(record) && !isIrreplaceable(facts.api, pod)));
  return settings.some((value) => (value ? value === 'true' : isByDefault));
}

/** Returns the task that has taken the place of a moved one. */
function successorOf(facts: Facts, old: PodRecord): PodRecord | undefined {
  const { tasks = [], openedMs = 0 } = facts.moveOf(old) ?? {};
  const { instance, to } = tasks.find(({ uid }) => uid === old.pod.metadata.uid) ?? {};
  const pods = facts.podsOf(old.owner ?? '').filter(({ node }) => node !== '');
  const stoppedMs = old.stopped?.atMs ?? 0;
  if (old.kind === 'guest') {
    const later = pods.filter(({ placed }) => (placed?.atMs ?? 0) >= stoppedMs);
    return later.find(({ node }) => node === to) ?? later[0];
  }
  return pods.find(
    (other) =>
      other !== old &&
      other.createdMs >= openedMs &&
      instanceOf(other) === String(instance) &&
      (other.endedMs ?? Infinity) >= stoppedMs,
  );
}

/** A Pod whose owner has been deleted needs no successor. */
const lacksSuccessor = (facts: Facts, old: PodRecord): boolean =>
  successorOf(facts, old) === undefined &&
  !old.pod.metadata.ownerReferences?.some(({ uid }) => facts.deletedUids.has(uid));

const movedSiblings = (facts: Facts, record: PodRecord): readonly PodRecord[] =>
  facts.podsOf(record.owner ?? '').filter((other) => other !== record && facts.moveOf(other));

/** The faults that show when the old task is stopped. */
const FAULTS: readonly (readonly [string, (facts: Facts, old: PodRecord) => boolean])[] = [
  ['a task moves that may not', (facts, old) => !isMovable(facts, old)],
  [
    'a move leaves its pool',
    (facts, old) => {
      const { tasks, openedMs } = facts.moveOf(old) as MoveClaim;
      const poolsOf = (node: string) => facts.poolsOf(node, openedMs - facts.lagMs - REACTION_MS);
      return tasks.some(
        ({ from, to }) => !poolsOf(from).some((pool) => poolsOf(to).includes(pool)),
      );
    },
  ],
  [
    'a task moves twice within an hour',
    (facts, old) =>
      movedSiblings(facts, old).some(
        (other) =>
          successorOf(facts, other) === old &&
          facts.nowMs - (facts.moveOf(other)?.openedMs ?? 0) < HOUR_MS - REACTION_MS,
      ),
  ],
  [
    'a ServiceJob loses a ready instance to a move',
    (facts, old) =>
      old.kind === 'task' && isPlainService(facts, old) && !isServing(successorOf(facts, old)),
  ],
  [
    'two Pods of one service move at the same time',
    (facts, old) =>
      old.kind === 'guest' &&
      isPlainService(facts, old) &&
      movedSiblings(facts, old).some((other) => {
        const next = successorOf(facts, other);
        return next === undefined || (isActive(next) && !isServing(next));
      }),
  ],
];

const stoppedBy = (facts: Facts, claim: MoveClaim): readonly PodRecord[] =>
  facts.pods.filter((record) => facts.moveOf(record) === claim);

function hasWaiterStarted(facts: Facts, claim: MoveClaim): boolean {
  const { waiter, openedMs } = claim;
  const moved = stoppedBy(facts, claim).map(({ owner }) => owner);
  return facts.pods.some(
    ({ kind, owner, placed }) =>
      (placed?.atMs ?? -1) >= openedMs &&
      (waiter.kind === 'PodSet'
        ? kind === 'guest' && !moved.includes(owner)
        : owner === waiter.metadata.uid),
  );
}

/** Names an event since `atMs` that has changed what the move was planned on. */
function findExcuse(books: Books, claim: MoveClaim, atMs: number): string | undefined {
  const { facts } = books;
  const { waiter, tasks, openedMs } = claim;
  const sinceMs = atMs - facts.lagMs - REACTION_MS;
  const pods = tasks.flatMap(({ uid }) => facts.recordOf({ metadata: { name: '', uid } }) ?? []);
  // No Pod names its PodSet, so any guest that waited may be the waiter.
  const guests = facts.pods.filter(
    ({ kind, createdMs, placed, endedMs }) =>
      waiter.kind === 'PodSet' &&
      kind === 'guest' &&
      createdMs <= openedMs &&
      (placed?.atMs ?? endedMs ?? Infinity) >= sinceMs,
  );
  const owners = [waiter.metadata.uid, ...[...pods, ...guests].map(({ owner }) => owner)];
  if (
    facts.edits.some(
      (edit) =>
        edit.atMs >= sinceMs && edit.type !== 'added' && owners.includes(edit.object.metadata.uid),
    )
  )
    return 'its job changed';
  const isLost = ({ pod, stopped, endedMs = -1 }: PodRecord): boolean =>
    stopped
      ? stopped.atMs >= sinceMs && !isOperator(stopped.by)
      : pod.status?.phase === 'Failed' && endedMs >= sinceMs;
  if (owners.some((owner = '') => facts.podsOf(owner).some(isLost)))
    return 'one of its Pods was lost';
  const moved = stoppedBy(facts, claim);
  const isUnready = (old: PodRecord) => successorOf(facts, old)?.pod.status?.phase === 'Pending';
  if (moved.length < tasks.length && moved.some(isUnready)) return 'a new task does not get ready';
  const job = facts.jobs.get(waiter.metadata.uid ?? '')?.latest;
  const isGang = job?.spec.gang ?? guests.some((guest) => neededMembers(facts, guest).length > 1);
  return findDisturbance(books, {
    atMs,
    pods,
    ranks: [
      ...(job ? [jobRank(facts, job)] : []),
      ...[...pods, ...guests].flatMap((pod) => ranksOf(facts, pod, atMs)),
    ],
    nodes: isGang ? undefined : tasks.flatMap(({ from, to }) => [from, to]),
    ignores: owners,
  });
}

/** Whether a node had no unreserved room for a task at `atMs`, even without its terminating Pods. */
function wasFull({ facts, reservations }: Books, node: string, size: Amounts, atMs: number) {
  const allocatable = readAmounts(facts.node(node)?.status?.allocatable);
  const staying = facts
    .aliveSince(atMs)
    .filter((record) => record.node === node && (record.placed?.atMs ?? 0) <= atMs)
    .filter(({ stopped }) => (stopped?.atMs ?? Infinity) > atMs);
  const free = perResource(
    (name) =>
      (allocatable[name] ?? 0) -
      totalOf(reservations.possibleOn(node, atMs), name) -
      sum(staying, ({ amounts, reserved }) => (amounts[name] ?? 0) - (reserved[name] ?? 0)),
  );
  return copiesIn(free, size) === 0;
}

/** Whether a service needs its new task, and the moved task is spare. Source: docs/concepts/preemption.md. */
function isMoreNeeded(facts: Facts, record: PodRecord, old: PodRecord): boolean {
  const [taker, loser] = [record, old].map(({ owner = '' }) => facts.jobs.get(owner)?.latest);
  const earlier = facts
    .podsOf(record.owner ?? '')
    .filter((other) => other !== record && other.createdMs <= record.createdMs && isActive(other));
  const isSpare =
    loser?.kind === 'ServiceJob'
      ? (loser.spec.instances ?? 1) > essentialCount(loser, false)
      : old.pod.spec.restartPolicy !== 'Always';
  return isSpare && taker?.kind === 'ServiceJob' && earlier.length < essentialCount(taker, false);
}

const arePeers = (rank: Rank, other: Rank): boolean =>
  [rank, other].every(({ tier }) => tier === 'preemptible') &&
  rank.role === other.role &&
  rank.priority === other.priority;

/**
 * Whether the new place of a stopped task went to a task that may preempt it, which can be another
 * instance of the waiting job. The moved tasks and the minimum of a gang are planned together with
 * that place, so they never need it. Source: design/reserved-capacity.md.
 */
function hasYielded(books: Books, claim: MoveClaim, old: PodRecord): boolean {
  const { facts } = books;
  const { to = '' } = claim.tasks.find(({ uid }) => uid === old.pod.metadata.uid) ?? {};
  const stoppedMs = old.stopped?.atMs ?? 0;
  const placedMs = ({ placed }: PodRecord): number => placed?.atMs ?? -1;
  const isPlanned = (record: PodRecord): boolean => {
    const { members = [], quorum = 0 } = readGang(facts, record) ?? {};
    return (
      members.filter((member) => placedMs(member) < placedMs(record)).length < quorum ||
      stoppedBy(facts, claim).some(({ owner }) => owner === record.owner)
    );
  };
  const isSenior = (record: PodRecord): boolean =>
    ranksOf(facts, record, stoppedMs).some((rank) =>
      ranksOf(facts, old, stoppedMs).some(
        (own) => outranks(rank, own) || (arePeers(rank, own) && isMoreNeeded(facts, record, old)),
      ),
    );
  const arrivals = facts.pods.filter((one) => one.node === to && placedMs(one) >= stoppedMs);
  return (
    arrivals.some((record) => isSenior(record) && !isPlanned(record)) &&
    arrivals.some((record) => wasFull(books, to, old.amounts, placedMs(record)))
  );
}

/** Returns the role or ancestor of `role` that is a sibling of one of `other`. */
function branchOf(role: string, other: string): string | undefined {
  const names = role.split('/');
  return names
    .map((_, at) => names.slice(0, at + 1).join('/'))
    .find((path) => !isWithin(other, path));
}

/** Returns a role's dominant share at `atMs` with one more task of size `extra`, divided by its weight. */
function weightedShare(facts: Facts, path: string, atMs: number, extra: Amounts): number {
  const tasks = facts
    .aliveSince(atMs)
    .filter(({ role, placed }) => isWithin(role, path) && (placed?.atMs ?? Infinity) < atMs);
  const nodes = facts.nodeNames.map((name) => readAmounts(facts.node(name)?.status?.allocatable));
  const shares = namesIn(extra).map(
    (name) =>
      ((extra[name] ?? 0) + sum(tasks, ({ amounts }) => amounts[name])) /
      sum(nodes, (allocatable) => allocatable[name]),
  );
  const weight = facts.roles.latest?.find(({ spec }) => spec.path === path)?.spec.weight ?? 1;
  return Math.max(...shares) / weight;
}

/**
 * Whether the move made enough room, and that went to a task which could have evicted the waiter:
 * - reclaim is on, and the task's role has a lower share with it than the waiter's role would have had;
 * - or it is an essential peer, and the waiter's service already runs the tasks that it needs.
 * Source: design/reserved-capacity.md.
 */
function wasTaken(books: Books, claim: MoveClaim): boolean {
  const { facts } = books;
  const job = facts.jobs.get(claim.waiter.metadata.uid ?? '')?.latest;
  if (job === undefined) return false;
  const [rank, size, moved] = [jobRank(facts, job), sizeOf(job), stoppedBy(facts, claim)];
  if (rank.tier !== 'preemptible') return false;
  const running = facts.podsOf(job.metadata.uid ?? '').find(isActive);
  const isNeededPeer = (record: PodRecord, atMs: number): boolean =>
    running !== undefined &&
    ranksOf(facts, record, atMs).some((other) => arePeers(other, rank)) &&
    isMoreNeeded(facts, record, running);
  const hasLowerShare = ({ role = '', tier, amounts }: PodRecord, atMs: number): boolean => {
    const [own, other] = [branchOf(role, rank.role), branchOf(rank.role, role)];
    if (tier !== 'preemptible' || own === undefined || other === undefined) return false;
    return (
      hasReclaim(facts, rank, claim.openedMs) &&
      weightedShare(facts, own, atMs, amounts) < weightedShare(facts, other, atMs, size)
    );
  };
  return facts.pods.some((record) => {
    const { node, placed: { atMs = -1 } = {} } = record;
    return (
      moved.some((old) => old.node === node && (old.endedMs ?? Infinity) <= atMs) &&
      !wasFull(books, node, size, atMs - 1) &&
      wasFull(books, node, size, atMs) &&
      (hasLowerShare(record, atMs) || isNeededPeer(record, atMs))
    );
  });
}

/** Returns what a move has not achieved. The tasks of one owner may swap their places. */
function shortfalls(books: Books, claim: MoveClaim): readonly string[] {
  const { facts } = books;
  const moved = stoppedBy(facts, claim).filter((old) => !hasYielded(books, claim, old));
  const held = facts.moves.since(claim.openedMs).flatMap(({ tasks }) => tasks.map(({ to }) => to));
  const isAstray = (next: PodRecord | undefined): boolean =>
    next !== undefined && !held.includes(next.firstNode);
  return [
    hasWaiterStarted(facts, claim) || wasTaken(books, claim)
      ? []
      : 'a move lets no waiting task start',
    moved.some((old) => lacksSuccessor(facts, old)) ? 'a moved task gets no place' : [],
    moved.some((old) => isAstray(successorOf(facts, old)))
      ? 'a moved task starts outside its held place'
      : [],
  ].flat();
}

/**
 * Only a movable task moves, at most once an hour, and a service keeps its ready instances. The
 * waiting task then starts, and so does the moved one, in a held place in its pool, unless that
 * place yields to a task that may preempt it. The waiting task's room may also yield to a fair share,
 * or to an essential peer.
 */
export function moves(books: Books): Check {
  const { facts } = books;
  const unfinished = new Set<MoveClaim>();
  return {
    *onPod(change) {
      const old = change.after;
      const claim = isStop(change) ? facts.moveOf(old) : undefined;
      if (claim === undefined) return;
      unfinished.add(claim);
      for (const [kind, applies] of FAULTS)
        if (applies(facts, old))
          yield { kind, message: `${kind}: ${podKey(old.pod)} at ${facts.nowMs / 1000} s` };
    },

    *overdue() {
      for (const claim of unfinished) {
        const moved = stoppedBy(facts, claim);
        const kinds = shortfalls(books, claim);
        const isStuck = moved.some((old) => facts.stuckMs(old) < facts.nowMs);
        const endMs = Math.max(...moved.map(({ endedMs = Infinity }) => endedMs));
        if (kinds.length > 0 && !isStuck && !facts.hasHad(PATIENCE_MS, endMs)) continue;
        unfinished.delete(claim);
        const firstMs = Math.min(...moved.map(({ stopped }) => stopped?.atMs ?? 0));
        const excuse = isStuck ? 'a Pod is stuck' : findExcuse(books, claim, firstMs);
        facts.cases.note('moves', kinds.length > 0 ? excuse : undefined);
        if (excuse !== undefined) continue;
        const subject = `${moved.map(({ pod }) => podKey(pod)).join(', ')} moved for ${claim.waiter.metadata.name}`;
        for (const kind of kinds) yield { kind, message: `${kind}: ${subject}` };
      }
    },

    isWaiting: () => unfinished.size > 0,
  };
}
