import { hasOtherScheduler, isGated } from '../guests/guestFacts.ts';
import { copiesIn, isWithin, namesIn } from '../model/facts/amounts.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import { toShape } from '../model/facts/needs.ts';
import { listedPools } from '../model/facts/nodePools.ts';
import {
  instanceOf,
  isActive,
  type PodRecord,
  settingOf,
  stopIntent,
} from '../model/facts/podRecord.ts';
import { type Quota, quotasIn } from '../model/facts/quotaRules.ts';
import { nodeFaults } from '../model/fit/reference.ts';
import { type Job, matches, poolOf, readAgent, readJob } from '../model/observed/cluster.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';

interface Admission {
  readonly record: PodRecord;
  readonly quotas: Books['quotas']['limiting'];
}

/**
 * A task starts in a pool of its list, and in the pool of its gang. A guest is bound in the pool for
 * which it was admitted, or in another listed pool whose quotas do not concern it.
 * Source: docs/concepts/pools.md.
 */
export function pools({ facts, quotas }: Books): Check {
  /** The guests that have lost their gate and are not bound yet, by uid. */
  const admissions = new Map<string | undefined, Admission>();
  return {
    *onPod(change) {
      const { before, after } = change;
      const { metadata, spec } = after.pod;
      const fault = (kind: string) => ({
        kind,
        message: `${kind}: ${podKey(after.pod)} on ${after.node}, in pool ${facts.poolsOf(after.node).join(' or ')}`,
      });
      if (isLaunch(change)) {
        if (before && isGated(before.pod))
          admissions.set(metadata.uid, { record: after, quotas: quotas.limiting });
        if (!isListed(facts, after)) yield fault('a task starts outside its list of pools');
        if (leavesItsGang(facts, after)) yield fault('a gang spans several pools');
      }
      const admission = spec.nodeName ? admissions.get(metadata.uid) : undefined;
      if (admission === undefined) return;
      admissions.delete(metadata.uid);
      if (!mayShareAPool(facts, admission.record, after) && !mayMoveTo(facts, admission, after))
        yield fault('a guest is bound outside the pool of its release');
    },
  };
}

/** Mezzo chooses no pool for a Pod of another scheduler. */
function mayMoveTo(facts: Facts, { quotas }: Admission, bound: PodRecord): boolean {
  if (!isListed(facts, bound)) return false;
  if (hasOtherScheduler(bound.pod)) return true;
  const concerns = ({ role, limits, guarantees }: Quota): boolean =>
    namesIn(bound.amounts).some(
      (name) => (isWithin(bound.role, role) ? limits : guarantees)[name] !== undefined,
    );
  const isOpen = (pool: string) => !quotas.some((specs) => quotasIn(specs, pool).every(concerns));
  return !leavesItsGang(facts, bound) && facts.poolsOf(bound.node).some(isOpen);
}

/** Whether a limit for each zone or rack spreads a gang over more of them than any one pool has. */
function outgrowsEachPool(facts: Facts, job: Job, minCount: number): boolean {
  const agents = facts.nodes
    .map((node) => ({ ...readAgent(node, facts.pools.latest ?? []), isCordoned: false }))
    .filter((agent) => copiesIn(agent.allocatable, job.amounts) > 0)
    .filter((agent) => nodeFaults(job, { ...agent, isReady: true }).length === 0);
  const byPool = [...Map.groupBy(agents, (agent) => poolOf(agent).name).values()];
  const apart = job.antiAffinity
    .filter(({ labels }) => matches(labels, job.labels))
    .map(({ topologyKey }) => ({ attribute: topologyKey, limit: 1 }));
  return [...job.maxPerValue, ...apart].some(
    ({ attribute, limit }) =>
      !attribute.endsWith('hostname') &&
      byPool.every(
        (own) => limit * new Set(own.map(({ labels }) => labels[attribute])).size < minCount,
      ),
  );
}

/** Whether a gang has members that may need the nodes of another pool. */
function hasOwnRules(facts: Facts, record: PodRecord): boolean {
  if (record.kind === 'guest' && settingOf(record.pod, 'child-requests') !== undefined) return true;
  if (record.kind !== 'guest') {
    const job = facts.jobs.get(record.owner ?? '')?.latest;
    return !!job?.spec.gang && outgrowsEachPool(facts, readJob(job, []), job.spec.gang.minCount);
  }
  const gang = readGang(facts, record);
  if (gang === undefined) return false;
  if (outgrowsEachPool(facts, toShape(record.owner, { podTemplate: record.pod }), gang.quorum))
    return true;
  const rulesOf = ({ pod }: PodRecord) => JSON.stringify([pod.spec.nodeSelector, listedPools(pod)]);
  return facts.podsOf(record.owner ?? '').some((other) => rulesOf(other) !== rulesOf(record));
}

/** Whether the task's list has the pool of its node, in some or in every state that the operator can have seen. */
function isListed(
  facts: Facts,
  { pod, kind, node, owner = '' }: PodRecord,
  states: 'some' | 'every' = 'some',
): boolean {
  const jobs = facts.jobs.get(owner)?.since(facts.nowMs - facts.lagMs - REACTION_MS) ?? [];
  const lists = kind === 'guest' ? [listedPools(pod)] : jobs.map(({ spec }) => spec.pools);
  return (
    lists.length === 0 ||
    lists[states]((list) => facts.poolsOf(node)[states]((pool) => list?.includes(pool) ?? true))
  );
}

/** Whether both nodes can have seemed to be in one pool since the earlier Pod was placed. */
function mayShareAPool(facts: Facts, earlier: PodRecord, later: PodRecord): boolean {
  const sinceMs = (earlier.placed?.atMs ?? 0) - facts.lagMs - REACTION_MS;
  const former = facts.poolsOf(earlier.node, sinceMs);
  return facts.poolsOf(later.node, sinceMs).some((pool) => former.includes(pool));
}

/**
 * A relabelled node may have split the gang, so a new member may join any other member, and a
 * successor may stay in its pool. The member's own rules and list win.
 */
function leavesItsGang(facts: Facts, launched: PodRecord): boolean {
  const spreads = launched.pod.spec.topologySpreadConstraints ?? [];
  const mustSpread = spreads.some(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule');
  if (mustSpread || hasOwnRules(facts, launched)) return false;
  const old = facts
    .podsOf(launched.owner ?? '')
    .findLast((other) => other !== launched && instanceOf(other) === instanceOf(launched));
  if (old && stopIntent(old) === 'restart' && mayShareAPool(facts, old, launched)) return false;
  const gang = readGang(facts, launched);
  // Finished members end a gang. Source: docs/concepts/gangs.md.
  if (gang === undefined || gang.quorum <= (launched.kind === 'guest' ? 1 : 0)) return false;
  const others = gang.members.filter(
    (member) =>
      member !== launched &&
      // A launcher without GPUs need not run in the pool of its workers. Source: docs/concepts/gangs.md.
      (launched.kind !== 'guest' || !member.amounts.gpus === !launched.amounts.gpus) &&
      isActive(member) &&
      isListed(facts, { ...launched, node: member.node }, 'every') &&
      facts.knownTo(launched.placed?.by ?? '').includes(member),
  );
  return others.length > 0 && !others.some((member) => mayShareAPool(facts, member, launched));
}
