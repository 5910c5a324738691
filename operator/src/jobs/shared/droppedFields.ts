type Fields = { readonly [name: string]: unknown };

/**
 * Returns the paths of the fields in `sent` that `kept` lacks, such as
 * `containers[web].resources.claims`. The API server silently drops unknown fields and fields of
 * disabled features.
 * Does not: report changed values, or empty values, which the API server omits without any effect.
 */
export function droppedFields(sent: unknown, kept: unknown, path: string): readonly string[] {
  if (kept === undefined || kept === null) return hasEffect(sent, path) ? [path] : [];
  if (Array.isArray(sent) && Array.isArray(kept))
    return sent.flatMap((entry, index) => droppedFromEntry(entry, kept, path, index));
  if (!isFields(sent) || !isFields(kept)) return [];
  return Object.entries(sent).flatMap(([name, value]) =>
    droppedFields(value, kept[name], `${path}.${name}`),
  );
}

/**
 * Compares a list entry with the most similar entry in `kept`, because admission may insert entries
 * into lists.
 */
function droppedFromEntry(
  entry: unknown,
  kept: readonly unknown[],
  listPath: string,
  index: number,
): readonly string[] {
  if (!isFields(entry)) return [];
  const name = nameOf(entry);
  const path = `${listPath}[${name ?? index}]`;
  let fewest: readonly string[] | undefined;
  for (const candidate of kept) {
    if (nameOf(candidate) !== name) continue;
    const dropped = droppedFields(entry, candidate, path);
    if (dropped.length === 0) return dropped;
    if (fewest === undefined || dropped.length < fewest.length) fewest = dropped;
  }
  return fewest ?? droppedFields(entry, undefined, path);
}

/** `false`, 0 and empty values mean the same as an absent field, except in `hostUsers`. */
function hasEffect(value: unknown, path: string): boolean {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).some(([name, inner]) => hasEffect(inner, `${path}.${name}`));
  return Boolean(value) || (value === false && path.endsWith('.hostUsers'));
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function nameOf(entry: unknown): string | undefined {
  const name = isFields(entry) ? entry['name'] : undefined;
  return typeof name === 'string' && name !== '' ? name : undefined;
}
