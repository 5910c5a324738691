import { isGated } from '../guests/guestFacts.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';
import { type Facts, REACTION_MS } from './facts/facts.ts';
import { readGang } from './facts/gang.ts';
import { listedPools } from './facts/nodePools.ts';
import { isActive, type PodRecord } from './facts/podRecord.ts';

/**
 * A task starts in a pool of its list, and in the pool of its gang. A guest is bound in the pool for
 * which it was released, whichever node kube-scheduler chooses.
 * Source: docs/concepts/pools.md.
 */
export function pools({ facts }: Books): Check {
  /** The guests that have lost their gate and are not bound yet, by uid. */
  const released = new Map<string | undefined, PodRecord>();
  return {
    *onPod(change) {
      const { before, after } = change;
      const { metadata, spec } = after.pod;
      const fault = (kind: string) => ({
        kind,
        message: `${kind}: ${podKey(after.pod)} on ${after.node}, in pool ${facts.poolsOf(after.node).join(' or ')}`,
      });
      if (isLaunch(change)) {
        if (before && isGated(before.pod)) released.set(metadata.uid, after);
        if (!isListed(facts, after)) yield fault('a task starts outside its list of pools');
        if (leavesItsGang(facts, after)) yield fault('a gang spans several pools');
      }
      const release = spec.nodeName ? released.get(metadata.uid) : undefined;
      if (release === undefined) return;
      released.delete(metadata.uid);
      if (!mayShareAPool(facts, release, after))
        yield fault('a guest is bound outside the pool of its release');
    },
  };
}

function isListed(facts: Facts, { pod, kind, node, owner = '' }: PodRecord): boolean {
  const jobs = facts.jobs.get(owner)?.since(facts.nowMs - facts.lagMs - REACTION_MS) ?? [];
  const lists = kind === 'guest' ? [listedPools(pod)] : jobs.map(({ spec }) => spec.pools);
  return (
    lists.length === 0 ||
    lists.some((list) => list?.some((pool) => facts.poolsOf(node).includes(pool)) ?? true)
  );
}

/** Whether both nodes can have seemed to be in one pool since the earlier Pod was placed. */
function mayShareAPool(facts: Facts, earlier: PodRecord, later: PodRecord): boolean {
  const sinceMs = (earlier.placed?.atMs ?? 0) - facts.lagMs - REACTION_MS;
  const former = facts.poolsOf(earlier.node, sinceMs);
  return facts.poolsOf(later.node, sinceMs).some((pool) => former.includes(pool));
}

/** A relabelled node may have split the gang, so a new member may join any other member. */
function leavesItsGang(facts: Facts, launched: PodRecord): boolean {
  const others = (readGang(facts, launched)?.members ?? []).filter(
    (member) =>
      member !== launched &&
      isActive(member) &&
      facts.knownTo(launched.placed?.by ?? '').includes(member),
  );
  return others.length > 0 && !others.some((member) => mayShareAPool(facts, member, launched));
}
