/**
 * A pool's guarantee is allotted to certain classes, but their tasks may run in another pool. An
 * *alternate* is another flexible task of the role that fits the part which they leave unused.
 */
import { isEmpty } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { ownPath } from './decideEntitlements.ts';
import type { ShareBook } from './shareBook.ts';
import { type Bound, counted, fill, type TaskClass } from './taskClasses.ts';

/** Whether the last task of the class in the pool of `book` is an alternate. */
export function isAlternate(book: ShareBook, taskClass: TaskClass): boolean {
  const bound = boundFor(book, taskClass);
  if (bound === undefined || !book.exceeds(taskClass, 'guaranteed')) return false;
  return book.countOf(taskClass) <= (withAlternates(book, taskClass).get(taskClass.key) ?? 0);
}

/** Whether one more task of the class would be an alternate, before tasks that rank lower. */
export function wouldBeAlternate(book: ShareBook, taskClass: TaskClass): boolean {
  if (boundFor(book, taskClass) === undefined) return false;
  return book.supposing(taskClass, 1, () => isAlternate(book, taskClass));
}

/** Returns the guaranteed tasks of a flexible class's role, plus its alternates. */
export function withAlternates(book: ShareBook, taskClass: TaskClass) {
  const guaranteed = book.covered(taskClass.role, 'guaranteed');
  const candidates = Array.from(book.classesOf(taskClass.role), (tasks) =>
    tasks.pools ? tasks : counted(tasks, guaranteed.get(tasks.key) ?? 0),
  );
  return fill(boundFor(book, taskClass) ?? {}, candidates, guaranteed);
}

/** Returns the pool's guarantee as written, or the role's part if related roles share it. */
function boundFor(
  { scope, entitlements }: ShareBook,
  { role, pools }: TaskClass,
): Bound | undefined {
  if (scope === undefined || pools === undefined) return undefined;
  const { specs } = guaranteedRoles(scope.written);
  const owner = pathAndAncestors(role).find((path) => !isEmpty(specs.get(path)?.guarantees ?? {}));
  if (owner === undefined) return undefined;
  return owner === role && !entitlements.tree.childrenOf.has(role)
    ? specs.get(role)?.guarantees
    : entitlements.ofTasks.guaranteed.get(ownPath(role));
}
