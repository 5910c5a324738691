import type { TaskGroup } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { nameRoles } from '../../sharing/describeShare.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { Taker } from '../../sharing/taker.ts';
import type { Bursts, BurstVerdict } from '../passes/gathering/bursts.ts';
import { describeBurst, sharesPool } from '../records/burstRecords.ts';

const roleAt = (path: string): string => `role ${path.replace(/\/\.$/, '')}`;

function describeVerdict(verdict: BurstVerdict): string {
  switch (verdict.kind) {
    case 'keptForOthers':
      return `it gets no burst, because the guarantee of ${nameRoles(verdict.roles)} leaves too little`;
    case 'holdsShare':
      return `it waits a day for a burst while other work of ${roleAt(verdict.path)} holds most of that share`;
    case 'hadShare':
      return `it gets no burst yet, because ${roleAt(verdict.path)} has lately had its part`;
    case 'taken':
    case 'next':
      return 'it waits for the burst that other work of its role or branch has';
    case 'paused':
      return `it gets no burst before ${isoTime(verdict.untilMs)}, because ${roleAt(verdict.path)} has just gathered room for one`;
    case 'due':
      return 'a burst stops no task, so it begins only if the tasks in the way are expected to end, which those of services are not';
  }
}

/** Says why work that is larger than its share has no burst. */
export function explainMissingBurst(
  bursts: Pick<Bursts, 'judge'>,
  books: ShareBooks,
  group: TaskGroup,
): string | undefined {
  const verdict = bursts.judge(group, books.pools.size < 2 ? undefined : books.poolsOf(group)[0]);
  return verdict && describeVerdict(verdict);
}

/** Names the group's own burst, or one that keeps the group from its fair share. */
export function explainBurst(
  bursts: Pick<Bursts, 'all'>,
  books: ShareBooks,
  group: TaskGroup,
): string | undefined {
  const all = bursts.all();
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
  return `role ${group.role} is below its fair share while role ${other.role} ${does}, for work that is larger than its share`;
}
