/** Maximum number of members of a cycle that a message names. */
const MAX_NAMED = 10;

interface Ordered {
  /** The names in their given order, except that parents move before their followers. */
  readonly order: readonly string[];
  /** Describes the cycle of each name that is in one or follows one: `a after b after a`. */
  readonly cycles: ReadonlyMap<string, string>;
}

/**
 * Sorts names by their parents, and ignores parents that are not keys of the map.
 * Guarantees: linear time, and no recursion, because a chain may be thousands of jobs long.
 */
export function dependencyOrder(parents: ReadonlyMap<string, readonly string[]>): Ordered {
  const done = new Set<string>();
  const cycles = new Map<string, string>();
  const path: { readonly name: string; readonly waiting: string[] }[] = [];
  const positions = new Map<string, number>();
  const enter = (name: string): void => {
    if (done.has(name) || !parents.has(name)) return;
    positions.set(name, path.length);
    path.push({ name, waiting: parents.get(name)?.toReversed() ?? [] });
  };
  const leave = (name: string): void => {
    const [inherited] = parents.get(name)?.flatMap((parent) => cycles.get(parent) ?? []) ?? [];
    if (inherited !== undefined) cycles.set(name, inherited);
    path.pop();
    positions.delete(name);
    done.add(name);
  };
  const cycleFrom = (start: number): string => {
    const names = path.slice(start, start + MAX_NAMED).map(({ name }) => name);
    return [...names, ...(path.length > start + MAX_NAMED ? ['…'] : []), names[0]].join(' after ');
  };
  for (const root of parents.keys()) {
    enter(root);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const parent = top.waiting.pop();
      if (parent === undefined) leave(top.name);
      else if (positions.has(parent)) cycles.set(top.name, cycleFrom(positions.get(parent) ?? 0));
      else enter(parent);
    }
  }
  return { order: [...done], cycles };
}
