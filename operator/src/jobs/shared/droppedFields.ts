import { ownValue } from '../../../../common/model/ownKeys.ts';

type Fields = { readonly [name: string]: unknown };

/**
 * Returns the paths of the fields in `sent` that `kept` lacks, such as
 * `containers[web].resources.claims`. The API server silently drops unknown fields and fields of
 * disabled features.
 * Does not: report changed values, or empty values, which the API server omits without any effect.
 */
export function droppedFields(sent: unknown, kept: unknown, path: string): readonly string[] {
  if (kept === undefined || kept === null) return hasEffect(sent, path) ? [path] : [];
  if (Array.isArray(sent) && Array.isArray(kept)) return droppedFromList(sent, kept, path);
  if (!isFields(sent) || !isFields(kept)) return [];
  return Object.entries(sent).flatMap(([name, value]) =>
    droppedFields(value, ownValue(kept, name), `${path}.${name}`),
  );
}

/** How far admission may move a list entry among those of the same name, or without a name. */
const MAX_SHIFT = 64;

/**
 * Compares each entry with the most similar entry in `kept`, because admission may insert entries
 * into lists.
 */
function droppedFromList(
  sent: readonly unknown[],
  kept: readonly unknown[],
  listPath: string,
): readonly string[] {
  const keptByName = Map.groupBy(kept, nameOf);
  const passed = new Map<string | undefined, number>();
  return sent.flatMap((entry, index) => {
    if (!isFields(entry)) return [];
    const name = nameOf(entry);
    const [namesakes, at] = [keptByName.get(name) ?? [], passed.get(name) ?? 0];
    passed.set(name, at + 1);
    const before = namesakes.slice(Math.max(0, at - MAX_SHIFT), at);
    const candidates = [...namesakes.slice(at, at + MAX_SHIFT), ...before];
    return droppedFromEntry(entry, candidates, `${listPath}[${name ?? index}]`);
  });
}

function droppedFromEntry(
  entry: Fields,
  candidates: readonly unknown[],
  path: string,
): readonly string[] {
  let fewest: readonly string[] | undefined;
  for (const candidate of candidates) {
    const dropped = droppedFields(entry, candidate, path);
    if (dropped.length === 0) return dropped;
    if (fewest === undefined || dropped.length < fewest.length) fewest = dropped;
  }
  return fewest ?? droppedFields(entry, undefined, path);
}

/**
 * Fields of a PodSpec that the API server omits if they are `false` or 0. It keeps these values in
 * all other fields, such as `allowPrivilegeEscalation` and `runAsUser`.
 * Source: Kubernetes `api/core/v1/types.go`, fields with `omitempty` that are not pointers.
 */
const OMITTED_IF_ZERO =
  /\.(host(Network|PID|IPC|Port)|stdin(Once)?|tty|readOnly|initialDelaySeconds|partition|sslEnabled|chapAuth(Discovery|Session))$/;

/** Empty values mean the same as an absent field. */
function hasEffect(value: unknown, path: string): boolean {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).some(([name, inner]) => hasEffect(inner, `${path}.${name}`));
  return value === false || value === 0 ? !OMITTED_IF_ZERO.test(path) : Boolean(value);
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function nameOf(entry: unknown): string | undefined {
  const name = isFields(entry) ? entry['name'] : undefined;
  return typeof name === 'string' && name !== '' ? name : undefined;
}
