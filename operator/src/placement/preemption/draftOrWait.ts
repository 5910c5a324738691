/**
 * Reclaim for a guarantee evicts borrowed tasks first, and tasks within a fair share as a *last
 * resort*. A borrowed task is safe for a minimum run time. That may delay the reclaim, but must not
 * make it use the last resort instead.
 *
 * Example: a guarantee lacks 1 CPU. Role b borrows, but its tasks are 8 s too young. Role c has old
 * tasks within its fair share. If one of those went now, its replacement would reclaim from b, and
 * two tasks would be evicted where one is enough. So the guarantee waits for 8 s.
 *
 * It is not enough to ask whether any borrowed task is too young. That task may run on a useless
 * agent or under a budget, and in a busy cluster there always is one. So the search is repeated as
 * it would run at the end of the longest wait. That time is fixed, so new tasks cannot postpone it.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import { EVICTION_RULES } from '../../sharing/rank.ts';
import { type Drafted, redraft, undraft, type Wanted } from './draftRoom.ts';
import { Rights } from './rights.ts';
import type { PreemptionState } from './state.ts';

/**
 * Returns the drafts of `search`, except those that take a last resort for a guarantee although
 * borrowed tasks will make room in time. A gang waits only if they make room for all its members.
 * Guarantees: no task is left out after the delay of reclaim plus the minimum run time.
 */
export function draftOrWait(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  search: (terms: Wanted) => Drafted,
): Drafted {
  const drafted = search(wanted);
  const { drafts } = drafted;
  const { times } = wanted;
  const isGang = wanted.whole !== undefined;
  const untilMs = endOfWait(state, group, wanted, drafted);
  if (times === undefined || untilMs === undefined || untilMs <= times.nowMs) return drafted;
  // A search leaves its drafts in the forecast. Take them out from the first last resort on, and
  // search as at `untilMs`, among borrowed tasks alone, to see for how many waiting would help.
  const firstInDoubt = isGang ? 0 : drafts.findIndex(({ isLastResort }) => isLastResort);
  const inDoubt = drafts.slice(firstInDoubt);
  undraft(state, inDoubt);
  const onlyBorrowed = { ...wanted, tasks: inDoubt.length, isLastResort: false };
  const { drafts: afterWait } = search({
    ...onlyBorrowed,
    times: { ...times, nowMs: untilMs },
    drained: 0,
    isOnlyForGuarantee: true,
    maxVisits: Number.POSITIVE_INFINITY,
  });
  undraft(state, afterWait);
  // As many tasks as that has served wait, the last ones. The others get their drafts back.
  const waiting = afterWait.length;
  redraft(state, inDoubt.slice(0, inDoubt.length - waiting));
  if (waiting === 0) return drafted;
  // A gang must say why it waits. Only a failed search has those causes, so run one that fails.
  const result = isGang
    ? search(onlyBorrowed)
    : { ...drafted, drafts: drafts.slice(0, -waiting), noPlan: undefined };
  return { ...result, changesAtMs: Math.min(result.changesAtMs, drafted.changesAtMs, untilMs) };
}

/** Returns until when the guarantee's last resorts can be put off, or undefined if there are none. */
function endOfWait(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  { drafts, rules }: Drafted,
): number | undefined {
  const victims = drafts
    .flatMap((draft) => (draft.isLastResort ? draft.victims : []))
    .filter((task) => rules.get(task) === EVICTION_RULES.guarantee);
  const taker = victims.length > 0 ? new Rights(state, group, wanted).taker : undefined;
  if (taker === undefined || wanted.times === undefined) return undefined;
  const delays = victims.map(({ role }) => taker.sharingWith(role));
  return (
    wanted.times.sinceMs + Math.min(...delays.map(({ afterMs, minRunMs }) => afterMs + minRunMs))
  );
}
