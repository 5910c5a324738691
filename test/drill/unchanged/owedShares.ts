// Computes the least that each team is owed, from the rules in docs/concepts/sharing.md. A story's
// resource exists only on its own nodes, so it is the dominant resource of all its teams.

import { type Chapter, gainOfOutsiders, statusOf } from './chapter.ts';
import {
  capacityOf,
  isService,
  type Team,
  unitsOf,
  type Workload,
  workloadsAfter,
} from './story.ts';

const TEAMS = ['home', 'backlog', 'claimant'] as const;
type Shares = Readonly<Record<(typeof TEAMS)[number], number>>;

const sum = (amounts: readonly number[]): number => amounts.reduce((all, each) => all + each, 0);

export const workloadsOf = ({ earlier, step }: Chapter, team: Team): readonly Workload[] =>
  workloadsAfter([...earlier, step]).filter((workload) => workload.team === team);

/** Returns the units that cannot be reclaimed: Pods without a controller and their gangs, or under a budget. */
export const protectedUnits = (workloads: readonly Workload[]): number =>
  sum(
    workloads.map(({ kind, traits, replicas, size }) => {
      if (kind === 'Builds' || traits.includes('budget')) return replicas * size;
      if (kind !== 'Driver') return 0;
      return traits.includes('gang') ? replicas * size : size;
    }),
  );

/** Returns how many units may stay unused because a gang or a large Pod cannot be divided. */
export const roundingOf = (workloads: readonly Workload[]): number =>
  sum(
    workloads.map(({ traits, replicas, size }) => (traits.includes('gang') ? replicas : size) - 1),
  );

/** Returns the units that the workloads want all the time. A CronJob wants its unit only briefly. */
export const steadyUnits = (workloads: readonly Workload[]): number =>
  unitsOf(workloads.filter(({ kind }) => kind !== 'CronJob'));

/**
 * Returns the units that Mezzo can divide. Outsiders keep what they had before the step. They may
 * also get room that the step frees for nobody, but not the room of a victim that a team waits for.
 */
function dividedUnits(chapter: Chapter): number {
  const { story, step, before } = chapter;
  const home = workloadsOf(chapter, 'home');
  const isClaim = step.kind === 'create' && step.workloads.every(({ team }) => team !== 'outside');
  const freed = isClaim ? roundingOf(home) + unitsOf(home) - steadyUnits(home) : Infinity;
  const outside = statusOf(before, 'outside').ready + Math.min(freed, gainOfOutsiders(chapter));
  return capacityOf(story) - outside;
}

/** Raises the teams' shares by weight until each has its demand or the units are used up. */
export function fairShares(chapter: Chapter): Shares {
  const { limit = Infinity, weight } = chapter.story;
  const demandOf = (team: Team) => unitsOf(workloadsOf(chapter, team));
  // A rollout that cannot end keeps asking for its extra Pods, a quarter of the replicas.
  const surge = workloadsOf(chapter, 'home')
    .filter(({ kind, name }) => kind === 'Deployment' && !statusOf(chapter.now, name).isWhole)
    .map(({ replicas, size }) => Math.ceil(replicas / 4) * size);
  const claims = TEAMS.map((team) =>
    team === 'home'
      ? { team, weight, demand: Math.min(limit, demandOf(team) + sum(surge)) }
      : { team, weight: 1, demand: demandOf(team) },
  ).toSorted((left, right) => left.demand / left.weight - right.demand / right.weight);
  const shares = { home: 0, backlog: 0, claimant: 0 };
  for (const [index, claim] of claims.entries()) {
    const left = dividedUnits(chapter) - sum(Object.values(shares));
    const weights = sum(claims.slice(index).map((each) => each.weight));
    shares[claim.team] = Math.min(claim.demand, (left * claim.weight) / weights);
  }
  return shares;
}

/** Returns the units that no fair share takes: all Pods that nobody repeats or that a budget covers, and one of each other service. */
const essentialUnits = (chapter: Chapter, team: Team): number =>
  sum(
    workloadsOf(chapter, team).map((workload) => {
      const { kind, traits, replicas, size } = workload;
      if (kind === 'Driver' || kind === 'Builds' || traits.includes('budget'))
        return replicas * size;
      return isService(workload) ? size : 0;
    }),
  );

export function owedShares(chapter: Chapter): Shares {
  const { story } = chapter;
  const home = workloadsOf(chapter, 'home');
  if (story.reclaim === 'FairShare') {
    const shares = fairShares(chapter);
    const excessOf = (team: keyof Shares): number =>
      Math.max(0, essentialUnits(chapter, team) - shares[team]);
    const kept = sum(TEAMS.map(excessOf));
    return {
      home:
        Math.floor(Math.min(shares.home - kept + excessOf('home'), steadyUnits(home))) -
        roundingOf(home),
      backlog: Math.floor(shares.backlog - kept),
      claimant: Math.floor(shares.claimant - kept),
    };
  }
  // Work that cannot be reclaimed may have only the units beyond the guarantee.
  const kept = Math.min(protectedUnits(home), capacityOf(story) - story.guarantee);
  const wanted = Math.min(story.guarantee, unitsOf(workloadsOf(chapter, 'claimant')));
  return { home: 0, backlog: 0, claimant: Math.min(wanted, dividedUnits(chapter) - kept) };
}
