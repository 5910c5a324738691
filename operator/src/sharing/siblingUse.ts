import { entryOf, memoize } from '../../../common/model/memo.ts';
import { amountOf, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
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

/** Returns the branches at the level of a path, with its own. */
export function levelOf({ entitlements: { tree } }: ShareBook, path: string): readonly Branch[] {
  const parent = parentPath(path);
  return parent === undefined ? tree.tops : (tree.branches.get(parent)?.children ?? []);
}

const isOversized = ({ classes = [], children }: Branch, share: Resources): boolean =>
  classes.every(({ resources, minCount }) => countCovered(resources, share) < minCount) &&
  children.every((child) => isOversized(child, share));

/** Each row and sum has what its branches have `used` of the resource, what they are `due`, and their `count`. */
function sumLevel({ book, pastUseOf, hasBurst }: UseSources, path: string, resource: string) {
  const [all, ordinary] = [new Map<string, Resources>(), new Map<string, Resources>()];
  for (const branch of levelOf(book, path).filter(({ demand }) => resource in demand)) {
    const share = book.entitlementOf(branch.path);
    const used = amountOf(pastUseOf(branch.path), resource);
    const row = { count: 1, used, due: amountOf(share, resource) };
    all.set(branch.path, row);
    if (!isOversized(branch, share) && !hasBurst(branch.path)) ordinary.set(branch.path, row);
  }
  return [ordinary, all].map((rows) => ({ rows, sum: sumOf(rows.values()) }));
}

const levelsIn = memoize((_book: ShareBook) => new Map<string, ReturnType<typeof sumLevel>>());

/**
 * Returns the use of a branch's siblings together. Those that have a burst, or only work that needs one,
 * count only if there are no others: small work must get its share between the bursts of many roles.
 * Guarantees: a level is summed once for each book.
 */
export function siblingUseOf(sources: UseSources, path: string, resource: string) {
  const key = `${parentPath(path) ?? ''} ${resource}`;
  const { used = 0, due = 0 } =
    entryOf(levelsIn(sources.book), key, () => sumLevel(sources, path, resource))
      .map(({ rows, sum }) => subtract(sum, rows.get(path) ?? {}))
      .find((others) => 'count' in others) ?? {};
  return { used, due };
}
