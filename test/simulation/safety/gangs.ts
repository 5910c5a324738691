import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { copiesIn, perResource, readAmounts, sum } from '../model/facts/amounts.ts';
import { ranksOf } from '../model/facts/demand.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { type Gang, isPartial, readGang } from '../model/facts/gang.ts';
import { isActive, type PodRecord, stopIntent } from '../model/facts/podRecord.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch, isStop } from './check.ts';
import { findDisturbance } from './disturbance.ts';
import { makesWayForRollout } from './rollouts.ts';

/** The operator launches or evicts all members of a gang within this time. */
const TOGETHER_MS = 4000;
/** Time for the operator to notice a time-out and to stop the members. */
const SLACK_MS = 15_000;

const KINDS = {
  launch: 'a gang starts only in part',
  preemption: 'a preemption leaves a part of a gang',
  loss: 'a gang stays below minCount beyond its timeout',
} as const;

/** A period in which a gang has members, but too few. */
interface Shortage {
  readonly cause: keyof typeof KINDS;
  readonly sinceMs: number;
  /** The guest whose room is held for its successor. The time-out counts from its end. */
  readonly replaced?: PodRecord;
  /** Why a launch or preemption is judged like a loss. */
  excuse?: string | undefined;
}

function vacatedMs(facts: Facts, { replaced, sinceMs }: Shortage): number {
  const old = replaced && facts.recordOf(replaced.pod);
  return old?.kind === 'guest' ? Math.min(old.endedMs ?? facts.nowMs, facts.stuckMs(old)) : sinceMs;
}

/** A guest that is evicted for its own rollout is not preempted, unless its PodSet says so. */
function intentOf(facts: Facts, record: PodRecord): string | undefined {
  const intent = stopIntent(record);
  if (intent !== 'preempt' || !makesWayForRollout(facts, record)) return intent;
  const isVictim = ([...facts.api.all(POD_SETS)] as PodSetObject[]).some(({ status }) =>
    status?.preempted?.some(({ pod }) => pod === podKey(record.pod)),
  );
  return isVictim ? intent : 'restart';
}

/**
 * A gang starts and is preempted as a whole, in one topology domain. If it loses members in another
 * way, it is stopped after its time-out.
 * Source: docs/concepts/gangs.md and docs/concepts/gangs.md.
 */
export function gangs(books: Books): Check {
  const { facts } = books;
  const shortages = new Map<string, Shortage>();

  /** Names what may have kept the other members from following. An eviction needs no room or quota. */
  function findExcuse({ cause, sinceMs: atMs }: Shortage, member: PodRecord): string | undefined {
    const { owner = '' } = member;
    if ((facts.jobs.get(owner)?.since(atMs - facts.lagMs - REACTION_MS).length ?? 0) > 1)
      return 'its job changed';
    const pods = facts.podsOf(owner).filter(isActive);
    const needs =
      cause === 'launch'
        ? { ranks: ranksOf(facts, member, atMs) }
        : { ranks: [], nodes: pods.map(({ node }) => node) };
    return findDisturbance(books, { atMs, pods, ...needs });
  }

  function close(owner: string): void {
    const shortage = shortages.get(owner);
    if (shortages.delete(owner)) facts.cases.note('gangs', shortage?.excuse);
  }

  function spansDomains({ topologyKey, members }: Gang, launched: PodRecord): boolean {
    const { owner = '', placed } = launched;
    const firstMs = Math.min(...members.map(({ createdMs }) => createdMs));
    // An edit of the key moves no running task.
    const keys = facts.jobs.get(owner)?.since(firstMs - facts.lagMs) ?? [];
    if (
      topologyKey === undefined ||
      keys.some(({ spec }) => spec.gang?.topologyKey !== topologyKey)
    )
      return false;
    const known = facts.knownTo(placed?.by ?? '');
    const domains = members
      .filter((member) => isActive(member) && known.includes(member))
      .flatMap(({ node }) => facts.node(node)?.metadata.labels?.[topologyKey] ?? []);
    return new Set(domains).size > 1;
  }

  /** Whether the nodes cannot take the missing members now. The members of a job have one size. */
  function lacksRoom({ members, quorum }: Gang, { kind, amounts, placed }: PodRecord): boolean {
    const known = facts.knownTo(placed?.by ?? '');
    const copies = sum(facts.nodes, ({ metadata, status }) => {
      const pods = known.filter(({ node }) => node === metadata.name);
      const allocatable = readAmounts(status?.allocatable);
      const free = perResource(
        (name) => (allocatable[name] ?? 0) - sum(pods, (pod) => pod.amounts[name]),
      );
      return copiesIn(free, amounts);
    });
    return kind === 'task' && copies < quorum - members.length;
  }

  return {
    *onPod(change) {
      const { owner } = change.after;
      const gang = owner === undefined ? undefined : readGang(facts, change.after);
      if (owner === undefined || gang === undefined) return;
      if (isLaunch(change) && spansDomains(gang, change.after))
        yield {
          kind: 'a gang spans several domains',
          message: `${gang.name} has members with different values of ${gang.topologyKey}`,
        };
      const isFirst = isLaunch(change) && gang.members.length === 1;
      if (
        isFirst &&
        lacksRoom(gang, change.after) &&
        !findExcuse({ cause: 'launch', sinceMs: facts.nowMs }, change.after)
      )
        yield {
          kind: 'a gang starts before there is room for all members',
          message: `${gang.name} starts at ${facts.nowMs / 1000} s, when fewer than ${gang.quorum} members fit`,
        };
      const intent = isStop(change) ? intentOf(facts, change.after) : undefined;
      const loses =
        change.before !== undefined && isActive(change.before) && !isActive(change.after);
      const old = shortages.get(owner);
      if (!isPartial(gang)) close(owner);
      else if (old !== undefined && loses && intent !== 'preempt')
        shortages.set(owner, { ...old, cause: 'loss' });
      else if (old === undefined) {
        const other = intent === 'preempt' ? 'preemption' : 'loss';
        shortages.set(owner, {
          cause: isLaunch(change) ? 'launch' : other,
          sinceMs: facts.nowMs,
          ...(intent === 'restart' && { replaced: change.after }),
        });
      }
    },

    *overdue() {
      for (const [owner, shortage] of shortages) {
        if (!facts.hasHad(TOGETHER_MS, shortage.sinceMs)) continue;
        const member = facts.podsOf(owner).at(-1) as PodRecord;
        const gang = readGang(facts, member);
        if (gang === undefined || !isPartial(gang)) {
          close(owner);
          continue;
        }
        if (shortage.cause !== 'loss') shortage.excuse ??= findExcuse(shortage, member);
        const cause = shortage.excuse ? 'loss' : shortage.cause;
        const timedFromMs = Math.max(vacatedMs(facts, shortage), gang.coveredUntilMs);
        const isDue = facts.hasHad(gang.timeoutMs + SLACK_MS, timedFromMs);
        if (cause === 'loss' && !gang.isProtected && !isDue) continue;
        close(owner);
        if (cause === 'loss' && gang.isProtected) continue;
        yield {
          kind: KINDS[cause],
          message: `${gang.name} has had ${gang.members.length} of ${gang.quorum} members since ${shortage.sinceMs / 1000} s: ${KINDS[cause]}`,
        };
      }
    },

    isWaiting: () => shortages.size > 0,
  };
}
