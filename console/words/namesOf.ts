/** Lists the first names, and counts the others. `count` may include names that are not known. */
export function namesOf(names: readonly string[], most = 3, count = names.length): string {
  const shown = names.slice(0, most);
  return shown.join(', ') + (count > shown.length ? ` and ${count - shown.length} more` : '');
}
