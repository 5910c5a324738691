import type { OfferId } from '../../../common/model/ids.ts';
import { fits } from '../../../common/model/resources.ts';
import type { Hold } from '../capacity/hold.ts';
import { decideMatch, type Placement } from './decideMatch.ts';
import { decideSpreadWaits, type SpreadInput } from './decideSpreadWaits.ts';
import { decideWithheld, type WithheldInput } from './decideWithheld.ts';
import { type GangInput, withoutWaitingGangs } from './gangStarts.ts';
import { servedHolds } from './servedHolds.ts';

/** The job scheduler's answer to a batch of offers. */
export interface Answer {
  readonly placements: readonly Placement[];
  /**
   * The offers to decline without a filter, as far as they are unused. They belong to roles that
   * had to give way to other roles (`decideWithheld`). If the other roles do not take the room, the
   * allocator can then offer it back at once.
   */
  readonly shared?: ReadonlySet<OfferId>;
  /**
   * The placements that were postponed, because their tasks wait for an agent that spreads the job
   * better.
   */
  readonly waiting?: readonly Placement[];
  /**
   * The holds that turned out to be useless. The held room was on offer, but the hold's task cannot
   * run on that agent.
   */
  readonly unusable?: readonly Hold[];
}

/**
 * Decides which pending tasks start on a batch of offers:
 * 1. Match the tasks with the offers (`decideMatch`).
 * 2. Take out the tasks whose room should go to other roles first (`decideWithheld`).
 * 3. If there are none, take out the tasks that wait for a better agent (`decideSpreadWaits`).
 * 4. Match the remaining tasks again.
 */
export function decideAnswer(
  offered: GangInput & SpreadInput & Omit<WithheldInput, 'placements'>,
): Answer {
  const input = { ...offered, pending: withoutWaitingGangs(offered) };
  const all = decideMatch(input);
  // Skip steps 2 to 4 if the match reached the task limit (`input.most`). Such a large batch covers
  // many agents, and the allocator has already divided those agents fairly among the roles.
  if (all.length === input.most) return { placements: all };
  const placed = new Set(all.map(({ task }) => task));
  // A hold is unusable if its room was on offer and its task still was not placed. Partial holds
  // are exempt. Their task also needs the rest of the offer, and that rest may be held for another
  // task of the same role.
  const unusable = [...servedHolds(input)].flatMap(([hold, task]) =>
    placed.has(task) || !fits(task.group.resources, hold.resources) ? [] : hold,
  );
  const withheld = decideWithheld({ ...input, placements: all });
  // If other roles compete for the room, no task waits for a better agent. A task that waited might
  // end up with no agent at all.
  const waiting = withheld.length === 0 ? decideSpreadWaits(input, all) : [];
  if (withheld.length + waiting.length === 0) return { placements: all, unusable };
  for (const { task } of [...withheld, ...waiting]) placed.delete(task);
  // Match again, because a remaining task may have affinity to a task that was just taken out.
  const placements = decideMatch({ ...input, pending: [...placed] });
  const roles = new Set(withheld.map(({ task }) => task.group.role));
  const shared = [...placements, ...withheld].filter(({ task }) => roles.has(task.group.role));
  return { placements, unusable, waiting, shared: new Set(shared.map(({ offer }) => offer)) };
}
