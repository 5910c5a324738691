const MAX_NAMES = 3;
const MAX_TYPOS = 2;

/** True if a name is the known one, or a likely misspelling of it. */
export const resembles = (name: string, known: string): boolean =>
  Math.abs(name.length - known.length) <= MAX_TYPOS && editDistance(name, known) <= MAX_TYPOS;

/** Returns the names that a misspelt name most resembles, nearest first. */
export const nearestNames = (misspelt: string, names: readonly string[]): readonly string[] =>
  names
    .map((name) => ({ name, distance: editDistance(misspelt, name) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, MAX_NAMES)
    .map(({ name }) => name);

/** Source: Wagner and Fischer, "The String-to-String Correction Problem". */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_unused, at) => at);
  for (const letter of from) {
    const above = row;
    row = [(above[0] ?? 0) + 1];
    for (let at = 0; at < to.length; at += 1) {
      const replaced = (above[at] ?? 0) + (letter === to[at] ? 0 : 1);
      row.push(Math.min(replaced, (above[at + 1] ?? 0) + 1, (row[at] ?? 0) + 1));
    }
  }
  return row.at(-1) ?? 0;
}
