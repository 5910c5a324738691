import type { TaskGroup } from '../../../../common/model/job.ts';
import { coverAt, type Level } from '../../sharing/levels.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { Taker } from '../../sharing/taker.ts';
import type { TaskClass } from '../../sharing/taskClasses.ts';

export const isOwedAt = (level: Level): boolean => coverAt(level) !== undefined;

/** Returns the group's rules of reclaim in a pool. Default: in its first pool that owes it room. */
export function takerIn(
  books: ShareBooks,
  group: TaskGroup,
  { pool, grade }: Pick<TaskClass, 'pool' | 'grade'>,
): Taker {
  const taskClass = { ...books.classOfWaiting(group), grade };
  let first: Taker | undefined;
  for (const name of pool === undefined ? books.poolsOf(group) : [pool]) {
    const taker = new Taker(books.in(name), taskClass);
    if (taker.levels.some(isOwedAt)) return taker;
    first ??= taker;
  }
  return first ?? new Taker(books.in(), taskClass);
}
