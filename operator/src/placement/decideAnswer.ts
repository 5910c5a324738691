import type { OfferId } from '../../../common/model/ids.ts';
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
   * Offers of roles that leave room to other roles. Their unused resources get no filter, so that
   * the role is offered them again if the others do not use them.
   */
  readonly shared?: ReadonlySet<OfferId>;
  /** Placements that were not made, because their tasks wait for a better agent. */
  readonly waiting?: readonly Placement[];
  /** Holds whose task was offered the held room and cannot run there. */
  readonly unusable?: readonly Hold[];
}

/**
 * Places pending tasks on offers, without the tasks whose room is due to other roles or that wait
 * for a better agent.
 */
export function decideAnswer(
  offered: GangInput & SpreadInput & Omit<WithheldInput, 'placements'>,
): Answer {
  const input = { ...offered, pending: withoutWaitingGangs(offered) };
  const all = decideMatch(input);
  // So many tasks span many agents, which the allocator has already divided among the roles.
  if (all.length === input.most) return { placements: all };
  const placed = new Set(all.map(({ task }) => task));
  const unusable = [...servedHolds(input)].flatMap(([hold, task]) =>
    placed.has(task) ? [] : hold,
  );
  const withheld = decideWithheld({ ...input, placements: all });
  // A task does not give up room that other roles compete for.
  const waiting = withheld.length === 0 ? decideSpreadWaits(input, all) : [];
  if (withheld.length + waiting.length === 0) return { placements: all, unusable };
  for (const { task } of [...withheld, ...waiting]) placed.delete(task);
  // Match again, because a task may have been placed by its affinity to a withheld task.
  const placements = decideMatch({ ...input, pending: [...placed] });
  const roles = new Set(withheld.map(({ task }) => task.group.role));
  const shared = [...placements, ...withheld].filter(({ task }) => roles.has(task.group.role));
  return { placements, unusable, waiting, shared: new Set(shared.map(({ offer }) => offer)) };
}
