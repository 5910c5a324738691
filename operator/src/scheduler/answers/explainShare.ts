import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf, suggestPool } from '../../../../common/model/pools.ts';
import { amountOf } from '../../../../common/model/resources.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { failedCheck } from '../../placement/fitChecks.ts';
import { needsReclaim } from '../../placement/preemption/rules.ts';
import type { NoPlan } from '../../placement/preemption/searchAgents.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import { fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import { describeShare } from '../../sharing/describeShare.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import type { Figures } from '../obstacles/obstacles.ts';
import { type ClusterSources, simulateAll } from '../obstacles/simulate.ts';
import { helpfulLabel } from './helpfulLabel.ts';

interface Findings {
  readonly figures: Figures;
  readonly noPlan: NoPlan | undefined;
  readonly shares: () => ShareBooks;
}

/**
 * Names the roles that borrow the room of a waiting group, or else the Pool that would help, or else
 * the share that the role has used up.
 */
export function explainShare(
  sources: ClusterSources,
  group: TaskGroup,
  { figures, noPlan, shares }: Findings,
): string | undefined {
  if (!needsReclaim(group)) return undefined;
  const books = shares();
  for (const pool of noPlan?.kind === 'noVictims' ? [] : books.poolsOf(group)) {
    const owed = describeShare(
      books.in(pool),
      books.classOfWaiting(group),
      (role) => (figures.canHelp ??= helpfulRoles(sources, group))(role, pool),
      { isBlocked: noPlan?.kind === 'blocked', pool: books.hasPools ? pool : undefined },
    );
    if (owed !== undefined) return owed;
  }
  // A blocked search has found its victims without a Pool.
  if (noPlan?.kind === 'blocked') return undefined;
  figures.helpfulLabel ??= helpfulLabel(sources, group, books) ?? '';
  if (figures.helpfulLabel !== '') return suggestPool(figures.helpfulLabel);
  return books.hasPools ? describeUsedShare(books, group, figures) : undefined;
}

/** Applies if the group's only pool lacks a resource that the role shares with other roles. */
function describeUsedShare(
  books: ShareBooks,
  group: TaskGroup,
  { heldBack }: Figures,
): string | undefined {
  const [pool, ...others] = books.poolsOf(group);
  if (pool === undefined || others.length > 0) return undefined;
  const { role, resources } = group;
  const book = books.in(pool);
  const held = (name: string) => amountOf(book.heldBy(role), name);
  const left = (name: string) => amountOf(book.entitlementOf(role), name) - held(name);
  const usedUp = heldBack
    .flatMap(({ shortfall = {} }) => Object.keys(shortfall))
    .filter((name) => held(name) > 0 && held(name) < amountOf(book.heldByAll(), name))
    .filter((name) => left(name) < amountOf(resources, name));
  if (usedUp.length === 0) return undefined;
  const has = usedUp.some((name) => left(name) <= 0) ? 'already has' : 'has too little left of';
  return `role ${role} ${has} its share of pool ${pool}, the only pool that the task can use (see mezzo role tree)`;
}

/**
 * Returns a test of whether a role's preemptible tasks could make room for the group in a pool. If
 * the group lacks quota, they may be on any agent. If it lacks room, they must be on one it may use.
 */
function helpfulRoles(sources: ClusterSources, group: TaskGroup): NonNullable<Figures['canHelp']> {
  const simulation = simulateAll(sources, group);
  const context = simulation.contextOf(group);
  const byPool = new Map<string, ReadonlySet<string> | 'all'>();
  for (const [pool, hosts] of Map.groupBy(simulation.hosts, ({ agent }) => poolOf(agent).name)) {
    const usable = hosts.filter(({ agent }) => fitsWhenEmpty(agent, context));
    const lacksQuota = usable.some(
      (host) => !failedCheck(host, context) && quotaVeto(simulation.quota, requestOn(host, group)),
    );
    const roles = () =>
      usable
        .flatMap(({ agent }) => sources.world.pods.byIndex('node', agent.id))
        .map(liveTaskOf)
        .flatMap((task) => (task?.tier === 'preemptible' ? task.role : []));
    byPool.set(pool, lacksQuota || usable.length === hosts.length ? 'all' : new Set(roles()));
  }
  return testOf(byPool);
}

/** The test is cached, so it must not keep the simulation alive. */
const testOf =
  (byPool: ReadonlyMap<string, ReadonlySet<string> | 'all'>) =>
  (role: string, pool: string): boolean => {
    const roles = byPool.get(pool);
    return roles === 'all' || roles?.has(role) === true;
  };
