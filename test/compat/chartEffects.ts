import { loadAll } from 'js-yaml';
import { podRulesOf } from './podRules.ts';

/** Manifests as lines, `Deployment spec.replicas = 2`, without order: what a list gains elsewhere moves nothing. */
export type Lines = ReadonlySet<string>;

/** Parses manifests, and the dashboards in them. */
export const documentsOf = (manifests: string): readonly { readonly kind: string }[] =>
  JSON.parse(JSON.stringify(loadAll(manifests).filter(Boolean)), (_name, value) => insideOf(value));

export const linesOf = (manifests: string): Lines =>
  new Set(
    documentsOf(manifests)
      .flatMap((document) => [document, ...podRulesOf(document)])
      .flatMap((document) => flat(document, document.kind, '')),
  );

function flat(value: unknown, kind: string, path: string): string[] {
  if (typeof value !== 'object' || value === null)
    return [`${kind} ${path} = ${JSON.stringify(value)}`];
  const entries = Object.entries(value);
  if (entries.length === 0) return [`${kind} ${path} = ${JSON.stringify(value)}`];
  if (Array.isArray(value)) return value.flatMap((one) => flat(one, kind, `${path}[]`));
  return entries.flatMap(([name, inner]) =>
    flat(inner, kind, path === '' ? name : `${path}.${name}`),
  );
}

/** A dashboard is JSON in a text: it may gain panels, and loses none. */
function insideOf(value: unknown): unknown {
  if (typeof value !== 'string' || !value.startsWith('{')) return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

/**
 * What some values did to the released manifests and do not to today's, one line each. `plain` are the manifests with the
 * default values, `set` those with the values.
 */
export function lostEffects(
  released: { readonly plain: Lines; readonly set: Lines },
  today: Lines,
): readonly string[] {
  const { plain, set } = released;
  return [
    ...[...set]
      .filter((line) => !plain.has(line) && !today.has(line))
      .map((line) => `missing: ${line}`),
    ...[...plain]
      .filter((line) => !set.has(line) && today.has(line))
      .map((line) => `still there: ${line}`),
  ];
}

/** Paths of the values, such as `operator.replicas`. A list, an empty map or a map of labels is one value. */
export function valuePaths(values: unknown, path = ''): readonly string[] {
  if (typeof values !== 'object' || values === null || Array.isArray(values)) return [path];
  const entries = Object.entries(values);
  if (entries.length === 0 || entries.some(([name]) => name.includes('.'))) return [path];
  return entries.flatMap(([name, inner]) =>
    valuePaths(inner, path === '' ? name : `${path}.${name}`),
  );
}
