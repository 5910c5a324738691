/**
 * Returns a filter that remembers its result for each list. A cache returns the same list until an
 * object changes, so frequent readers do not scan it again.
 */
export function filterOnce<T>(
  isKept: (object: T) => boolean,
): (list: readonly T[]) => readonly T[] {
  const results = new WeakMap<readonly T[], readonly T[]>();
  return (list) => {
    const kept = results.get(list) ?? list.filter(isKept);
    results.set(list, kept);
    return kept;
  };
}
