import { entryOf, memoize } from '../../../common/model/memo.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { parentPath } from '../../../common/model/rolePaths.ts';
import type { Branch } from './decideEntitlements.ts';
import type { ShareBook } from './shareBook.ts';
import { countCovered } from './taskClasses.ts';

export interface UseSources {
  readonly book: ShareBook;
  /** Returns the average use of a role with its sub-roles, or of an `ownPath`. */
  readonly pastUseOf: (path: string) => Resources;
  readonly hasBurst: (path: string) => boolean;
}

/** What some branches have used of one resource, and what they are entitled to. */
interface Use {
  readonly count: number;
  readonly used: number;
  readonly due: number;
}

const NONE: Use = { count: 0, used: 0, due: 0 };

const plus = (left: Use, right: Use, by = 1): Use => ({
  count: left.count + by * right.count,
  used: Math.max(0, left.used + by * right.used),
  due: left.due + by * right.due,
});

/** Returns the branches at the level of a path, with its own. */
export function levelOf({ entitlements: { tree } }: ShareBook, path: string): readonly Branch[] {
  const parent = parentPath(path);
  return parent === undefined ? tree.tops : (tree.branches.get(parent)?.children ?? []);
}

const isOversized = ({ classes = [], children }: Branch, share: Resources): boolean =>
  classes.every(({ resources, minCount }) => countCovered(resources, share) < minCount) &&
  children.every((child) => isOversized(child, share));

function sumLevel({ book, pastUseOf, hasBurst }: UseSources, path: string, resource: string) {
  const sums = {
    all: NONE,
    ordinary: NONE,
    rows: new Map<string, Use & { isOrdinary: boolean }>(),
  };
  for (const branch of levelOf(book, path).filter(({ demand }) => resource in demand)) {
    const share = book.entitlementOf(branch.path);
    const row = {
      count: 1,
      used: amountOf(pastUseOf(branch.path), resource),
      due: amountOf(share, resource),
      isOrdinary: !isOversized(branch, share) && !hasBurst(branch.path),
    };
    sums.rows.set(branch.path, row);
    sums.all = plus(sums.all, row);
    if (row.isOrdinary) sums.ordinary = plus(sums.ordinary, row);
  }
  return sums;
}

const levelsIn = memoize((_book: ShareBook) => new Map<string, ReturnType<typeof sumLevel>>());

/**
 * Returns the use of a branch's siblings together. Those that have a burst, or only work that needs one,
 * count only if there are no others: small work must get its share between the bursts of many roles.
 * Guarantees: a level is summed once for each book.
 */
export function siblingUseOf(sources: UseSources, path: string, resource: string): Use {
  const { all, ordinary, rows } = entryOf(
    levelsIn(sources.book),
    `${parentPath(path) ?? ''} ${resource}`,
    () => sumLevel(sources, path, resource),
  );
  const own = rows.get(path);
  const others = plus(ordinary, own?.isOrdinary ? own : NONE, -1);
  return others.count > 0 ? others : plus(all, own ?? NONE, -1);
}
