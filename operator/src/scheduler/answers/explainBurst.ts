import type { TaskGroup } from '../../../../common/model/job.ts';
import { sharesPool } from '../../placement/preemption/burstCover.ts';
import { holdsAgainst } from '../../sharing/decideBurst.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { Taker } from '../../sharing/taker.ts';
import type { Bursts } from '../passes/gathering/bursts.ts';
import { describeBurst } from '../passes/gathering/decideBurstStep.ts';

/** Names the group's own burst, or one that keeps the group from its fair share. */
export function explainBurst(
  bursts: Bursts,
  books: ShareBooks,
  group: TaskGroup,
): string | undefined {
  const all = bursts.within();
  const own = all.find(
    ({ workload, record }) => workload.uid === group.jobUid && record.role === group.role,
  );
  if (own?.record.phase === 'Gathering') return describeBurst(own.record);
  const isOwedBy = (role: string, pool: string): boolean => {
    const level = new Taker(books.in(pool), books.classOfWaiting(group)).levelTo(role);
    return level.sharing.reclaim === 'FairShare' && level.isEntitled && !level.isGuaranteed;
  };
  const other = all
    .map(({ record }) => record)
    .filter(({ role, follows }) => role !== group.role && follows === undefined)
    .find((record) =>
      books.poolsOf(group).some((pool) => sharesPool(record, pool) && isOwedBy(record.role, pool)),
    );
  if (other === undefined) return undefined;
  const does =
    other.phase === 'Running' ? `has a burst until ${other.until}` : 'gathers room for a burst';
  const waits = `role ${group.role} is below its fair share while role ${other.role} ${does}, for work that is larger than its share`;
  if (holdsAgainst(other, group.role) || group.offer?.isAssumed) return waits;
  return `${waits}; role ${group.role} was not ahead, so it may take that room if it finds no other within afterSeconds plus minRunSeconds`;
}
