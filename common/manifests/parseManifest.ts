import { type FieldMap, isFieldMap, parseDocuments, type ReadOptions } from './parseDocuments.ts';
import { ManifestError } from './syntax.ts';

/** An object as it is written, with its null fields. */
export interface ManifestEntry {
  readonly object: FieldMap;
  /** Its file and line, such as `web.yaml:12`. */
  readonly place: string;
}

/**
 * Returns the objects of a YAML or JSON text in their order. Lists and arrays are replaced by their
 * items. `checkObject` says whether an API server could take an object.
 * Errors: `ManifestError`.
 */
export function parseManifest(
  text: string,
  source: string,
  options: ReadOptions,
): readonly ManifestEntry[] {
  return parseDocuments(text, source, options).flatMap(({ value: document, placeOf }) => {
    const entriesIn = (value: unknown, list?: FieldMap): readonly ManifestEntry[] => {
      if (Array.isArray(value)) return value.flatMap((item) => entriesIn(item, list));
      if (!isFieldMap(value))
        throw new ManifestError(
          `${placeOf(value)}: expected an object with apiVersion and kind, but found ${shown(value)}`,
        );
      const items = itemsOf(value);
      if (items !== undefined) return entriesIn(items, value);
      return [{ object: withTypeOf(list, value), place: placeOf(value) }];
    };
    return entriesIn(document);
  });
}

function itemsOf({ kind, items }: FieldMap): readonly unknown[] | undefined {
  if (Array.isArray(items)) return items;
  return items === null || (items === undefined && kind === 'List') ? [] : undefined;
}

/** The API server omits the type of the items in a list such as `RoleList`. */
function withTypeOf(list: FieldMap | undefined, item: FieldMap): FieldMap {
  if (typeof list?.['kind'] !== 'string' || item['kind'] || item['apiVersion']) return item;
  return { ...item, apiVersion: list['apiVersion'], kind: list['kind'].replace(/List$/, '') };
}

/**
 * Returns the object if its type and metadata have the form that every kind requires. The name may
 * be missing if there is a `generateName`.
 * Errors: `ManifestError`.
 */
export function checkObject({ object, place }: ManifestEntry): FieldMap {
  const fault = faultOf(object);
  if (fault !== undefined) throw new ManifestError(`${place}: ${fault}`);
  return object;
}

function faultOf(object: FieldMap): string | undefined {
  const metadata = object['metadata'] ?? {};
  if (!isFieldMap(metadata)) return `metadata must be a map, but is ${shown(metadata)}`;
  const required = {
    apiVersion: object['apiVersion'],
    kind: object['kind'],
    'metadata.name': metadata['name'] ?? metadata['generateName'],
  };
  const texts = Object.entries({ ...required, 'metadata.namespace': metadata['namespace'] });
  for (const [path, value] of Object.entries(required))
    if ((value ?? '') === '') {
      const found = Object.entries(path === 'metadata.name' ? metadata : object)
        .flatMap(([name, field]) => (field ? [name] : []))
        .slice(0, 5);
      return `the object has no ${path}${found.length > 0 ? `; found ${found.map(shown).join(', ')}` : ''}`;
    }
  for (const field of ['labels', 'annotations']) {
    const map = metadata[field] ?? {};
    if (!isFieldMap(map)) return `metadata.${field} must be a map, but is ${shown(map)}`;
    for (const [key, value] of Object.entries(map)) texts.push([`metadata.${field}.${key}`, value]);
  }
  const [path, value] = texts.find(([, text]) => typeof (text ?? '') !== 'string') ?? [];
  return path && `${path} must be text, but is ${shown(value)}; put it in quotes`;
}

function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 60));
  if (Array.isArray(value)) return 'a list';
  return isFieldMap(value) ? 'a map' : String(value);
}

/** Like `JSON.stringify`, but it also writes the `bigint` of an exact reading. */
export function exactJsonOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(exactJsonOf).join(',')}]`;
  if (!isFieldMap(value)) return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([name, field]) => `${JSON.stringify(name)}:${exactJsonOf(field)}`,
  );
  return `{${fields.join(',')}}`;
}
