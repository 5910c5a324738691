/**
 * A rollout runs an *extra Pod* for a while, which may take its role beyond its fair share. The
 * rollout gives that room back by itself. So `Rights` lets no fair share evict an essential task
 * that is borrowed only because of this Pod. Otherwise each rollout would cost a serving Pod.
 *
 * Example: a Deployment of 4 that may not shrink runs 5 Pods. With a share of 4 it keeps the old
 * ones. With a share of 3 it loses two Pods, as it would lose one without the rollout.
 */

import { GRADE } from '../../../../common/model/grade.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { inGrade, type TaskClass } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isServing } from './quorums.ts';
import type { TaskIndex } from './taskIndex.ts';

/** A class of equal tasks, and the book that compares them with the fair shares of their pool. */
interface ClassInBook {
  readonly book: ShareBook;
  readonly taskClass: TaskClass;
}

/** Whether the share of its role would cover `victim` if the Pod `extra` did not run. */
export function isCoveredWithoutExtraPod(
  index: TaskIndex,
  books: ShareBooks | undefined,
  extra: TaskView | undefined,
  victim: ClassInBook | undefined,
): boolean {
  const ofExtra = essentialClassOf(index, books, extra);
  if (!extra || !ofExtra || !victim) return false;
  const isCovered = ({ book, taskClass }: ClassInBook) => !book.exceeds(taskClass, 'entitled');
  // A share covers larger Pods first. If it covers the extra Pod, nobody can reclaim that Pod. So
  // once the extra Pod serves, the victim must go instead.
  if (isServing(extra) && isCovered(ofExtra) && !isCovered(victim)) return false;
  // Ask about the victim while the book has one task fewer in the extra Pod's class.
  return ofExtra.book.supposing(ofExtra.taskClass, -1, () => isCovered(victim));
}

/** Returns the class that a running task has if it counts as essential. */
export function essentialClassOf(
  index: TaskIndex,
  books: ShareBooks | undefined,
  task: TaskView | undefined,
): ClassInBook | undefined {
  if (task === undefined || books === undefined) return undefined;
  const running = index.classOf(task);
  const taskClass = inGrade(running, GRADE.essential);
  return { book: books.in(running.pool), taskClass };
}
