/**
 * Returns a filter for the lists of one cache, which remembers its last list. It tests only the objects
 * that have changed since, and returns the same array until the list changes.
 */
export function filterOnce<T>(
  isKept: (object: T) => boolean,
): (list: readonly T[]) => readonly T[] {
  let last = { list: [] as readonly T[], verdicts: [] as boolean[], kept: [] as T[] };
  return (list) => {
    if (list === last.list) return last.kept;
    const verdicts = list.map((object, at) =>
      object === last.list[at] ? last.verdicts[at] === true : isKept(object),
    );
    last = { list, verdicts, kept: list.filter((_, at) => verdicts[at]) };
    return last.kept;
  };
}
