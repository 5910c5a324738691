import { mapFigures, sumFigures } from '../../../common/model/nodeFigures.ts';
import { amountOf, type Resources, sumOf } from '../../../common/model/resources.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { usageTogether, usedOf } from '../../resources.ts';
import { waitsByRole } from '../../roleShares.ts';
import type { Capacity, Lending, RoleShare } from '../../wire.ts';
import { orderedResources } from '../../words/amounts.ts';

/** Adds up the nodes, by resource. Use is measured for some resources only. */
export function decideCapacity(
  agents: readonly FeedRows['agents'][],
): readonly Omit<Capacity, 'lastHour'>[] {
  const figures = sumFigures(agents);
  const forRoles = sumOf(agents.map((agent) => agent.capacity));
  const offered = sumOf(agents.map((agent) => agent.offered));
  const { allocated, used, unmeasured } = usageTogether(agents);
  return orderedResources(figures.total, figures.requested).map((resource) => ({
    resource,
    ...mapFigures(figures, (amounts) => amountOf(amounts, resource)),
    forRoles: amountOf(forRoles, resource),
    used: usedOf({ used }, resource) ?? null,
    unmeasured: unmeasured?.[resource],
    allocated: amountOf(allocated, resource),
    offered: amountOf(offered, resource),
  }));
}

/** Adds up the CPU that the agents lend, and what borrowers hold and use of it. */
export function decideLending(agents: readonly FeedRows['agents'][]): Lending | null {
  const cpusOf = (partOf: (agent: FeedRows['agents']) => Resources | undefined): number =>
    agents.reduce((sum, agent) => sum + amountOf(partOf(agent) ?? {}, 'cpus'), 0);
  const [lent, borrowed] = [cpusOf((agent) => agent.lent), cpusOf((agent) => agent.revocable)];
  if (lent === 0 && borrowed === 0) return null;
  const unmeasured = cpusOf(({ borrowers }) => borrowers?.unmeasured);
  const isKnown = borrowed === 0 || unmeasured < borrowed;
  const used = isKnown ? cpusOf(({ borrowers }) => borrowers?.used) : null;
  return { lent, borrowed, used, unmeasured };
}

export interface ShareFacts {
  readonly roles: readonly FeedRows['roles'][];
  readonly jobs: readonly FeedRows['jobs'][];
  /** Capacity of the whole cluster. */
  readonly total: Resources;
}

/** Returns the top-level roles, sorted by their share of the cluster. */
export function decideShares({ roles, jobs, total }: ShareFacts): readonly RoleShare[] {
  const top = roles.filter(({ role }) => !role.includes('/'));
  const waits = waitsByRole(jobs);
  return top
    .map((row): RoleShare => {
      const { resource = 'cpus', held = 0, entitled = null } = row.shares ?? {};
      return {
        role: row.role,
        share: held,
        due: entitled,
        waits: waits.get(row.role) ?? 0,
        resource,
        total: amountOf(total, resource),
        used: usedOf(row, resource) ?? null,
        unmeasured: row.unmeasured?.[resource],
        allocated: amountOf(row.allocated, resource),
        offered: amountOf(row.offered, resource),
        guaranteed: amountOf(row.guaranteed, resource),
        limit: row.limit[resource] ?? null,
      };
    })
    .toSorted((left, right) => right.share - left.share || (left.role < right.role ? -1 : 1));
}
