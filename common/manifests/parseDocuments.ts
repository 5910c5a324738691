import {
  type AliasEvent,
  EVENT_ID,
  type Event,
  getScalarValue,
  SCALAR_STYLE,
  type ScalarEvent,
} from 'js-yaml';
import { fieldNameOf, type Scalar, scalarOf } from './scalars.ts';
import { eventsOf, MAX_DEPTH, ManifestError, type Part, partsOf } from './syntax.ts';

/** Maximum number of characters that aliases may add to a file. */
const MAX_ALIASED = 4_000_000;

export interface ReadOptions {
  /** Receives what kubectl accepts silently, although a part of the file has no effect. */
  readonly warn: (message: string) => void;
  /** Whether an integer above 2^53 becomes a `bigint`. Otherwise it is rounded. */
  readonly exact?: boolean;
}

export interface ParsedDocument {
  readonly value: unknown;
  /** Returns the file and line of a map or list in the value, or else of the document. */
  readonly placeOf: (value: unknown) => string;
}

export type FieldMap = { readonly [name: string]: unknown };

export const isFieldMap = (value: unknown): value is FieldMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Parses YAML or JSON as kubectl does, and returns the documents that are not empty. `source` is the
 * name of the text in messages.
 *
 * js-yaml's `loadAll` is not enough. It refuses files that kubectl accepts, and reads others
 * differently, so a preview would not show what kubectl applies. It also gives objects no lines for
 * messages, and does not bound aliases.
 *
 * Errors: `ManifestError`.
 */
export function parseDocuments(
  text: string,
  source: string,
  options: ReadOptions,
): readonly ParsedDocument[] {
  const file = { ...options, source, aliased: 0 };
  return partsOf(text)
    .flatMap((part) => new Builder(part, file).documents())
    .filter(({ value }) => value !== null);
}

type File = ReadOptions & { readonly source: string; aliased: number };
type NodeEvent = Extract<Event, { readonly anchorStart: number }>;

/** What a scalar with a tag such as `!!int` must be. Under any other tag, it is text. */
const TAGGED: { readonly [tag: string]: (value: Scalar) => boolean } = {
  '!!null': (value) => value === null,
  '!!bool': (value) => typeof value === 'boolean',
  '!!int': (value) => typeof value === 'bigint' || Number.isInteger(value),
  '!!float': (value) => typeof value === 'bigint' || typeof value === 'number',
};

/** Builds values from the parser's events. js-yaml's own builder merges by other rules than kubectl. */
class Builder {
  readonly #part: Part;
  readonly #file: File;
  readonly #text: string;
  readonly #events: readonly Event[];
  readonly #anchors = new Map<string, unknown>();
  readonly #positions = new Map<unknown, number>();
  #index = 0;
  /** The position of the latest event that has one. */
  #position = 0;
  /** The last place that was looked up. Places are mostly asked for in order. */
  #counted = { position: 0, lines: 0 };

  constructor(part: Part, file: File) {
    this.#part = part;
    this.#file = file;
    ({ text: this.#text, events: this.#events } = eventsOf(part, file.source));
  }

  documents(): readonly ParsedDocument[] {
    const documents: ParsedDocument[] = [];
    while (this.#events[this.#index++] !== undefined)
      while (!this.#endsCollection()) {
        const value = this.#value(0);
        const own = this.#positions.get(value) ?? this.#position;
        documents.push({ value, placeOf: (it) => this.#place(this.#positions.get(it) ?? own) });
      }
    return documents;
  }

  #endsCollection(): boolean {
    const ends = this.#events[this.#index]?.type === EVENT_ID.POP;
    if (ends) this.#index += 1;
    return ends;
  }

  #value(depth: number): unknown {
    const value = this.#node(depth);
    if (typeof value === 'number' && !Number.isFinite(value))
      this.#fail('.inf and .nan are no numbers in JSON; put the value in quotes');
    return typeof value === 'bigint' && this.#file.exact !== true ? Number(value) : value;
  }

  #node(depth: number): unknown {
    const event = this.#events[this.#index++] as NodeEvent;
    if (event.type === EVENT_ID.ALIAS) return this.#alias(event, depth);
    let value: unknown;
    if (event.type === EVENT_ID.SCALAR) value = this.#scalar(event);
    else {
      this.#position = event.start;
      value = event.type === EVENT_ID.MAPPING ? this.#map(depth + 1) : this.#list(depth + 1);
      this.#positions.set(value, event.start);
    }
    if (event.anchorStart >= 0)
      this.#anchors.set(this.#text.slice(event.anchorStart, event.anchorEnd), value);
    return value;
  }

  #scalar(event: ScalarEvent): Scalar {
    this.#position = Math.max(this.#position, event.valueStart);
    const text = getScalarValue(this.#text, event);
    if (event.tagStart < 0) return event.style === SCALAR_STYLE.PLAIN ? scalarOf(text) : text;
    const tag = this.#text.slice(event.tagStart, event.tagEnd);
    if (tag === '!!binary') return this.#decoded(text);
    const fits = TAGGED[tag];
    if (fits === undefined) return text;
    return fits(scalarOf(text)) ? scalarOf(text) : this.#fail(`"${text}" is no ${tag}`);
  }

  #decoded(base64: string): string {
    try {
      const bytes = Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
      return new TextDecoder().decode(bytes);
    } catch {
      return this.#fail('the value of !!binary is not base64');
    }
  }

  #list(depth: number): readonly unknown[] {
    const items: unknown[] = [];
    while (!this.#endsCollection()) items.push(this.#value(depth));
    return items;
  }

  /** The last value of a key wins, even if it comes from a `<<` below the key. */
  #map(depth: number): FieldMap {
    const fields = new Map<string, unknown>();
    const written = new Set<string>();
    while (!this.#endsCollection()) {
      const name = this.#key(depth);
      const position = this.#position;
      const value = this.#value(depth);
      const added = name === undefined ? this.#merged(value) : new Map([[name, value]]);
      for (const [key, field] of added) {
        if (written.has(key)) this.#file.warn(`${this.#place(position)}: ${repeated(key, name)}`);
        fields.set(key, field);
      }
      if (name !== undefined) written.add(name);
    }
    return Object.fromEntries(fields);
  }

  /** Returns undefined for the merge key `<<`. */
  #key(depth: number): string | undefined {
    const event = this.#events[this.#index];
    const key = this.#node(depth) as Scalar | object;
    if (key === null) this.#fail('a key is empty or null; put it in quotes');
    if (typeof key === 'object')
      this.#fail('a key is a map or a list; if this is a template with {{ }}, render it first');
    if (event?.type !== EVENT_ID.SCALAR) return fieldNameOf(key, String(key));
    if (key === '<<' && event.style === SCALAR_STYLE.PLAIN) return undefined;
    return fieldNameOf(key, this.#text.slice(event.valueStart, event.valueEnd));
  }

  /** Of several maps, the first has precedence. */
  #merged(value: unknown): ReadonlyMap<string, unknown> {
    const maps = [value].flat();
    if (!maps.every(isFieldMap)) this.#fail('the value of << must be a map, or a list of maps');
    return new Map(maps.toReversed().flatMap((map) => Object.entries(map)));
  }

  #alias({ anchorStart, anchorEnd }: AliasEvent, depth: number): unknown {
    this.#position = anchorStart;
    const name = this.#text.slice(anchorStart, anchorEnd);
    if (!this.#anchors.has(name))
      this.#fail(`*${name} has no finished anchor &${name} before it in its document`);
    const value = this.#anchors.get(name);
    this.#charge(value, depth);
    return value;
  }

  /** Forty aliases that each repeat the previous one twice would fill any memory. */
  #charge(value: unknown, depth: number): void {
    this.#file.aliased += typeof value === 'string' ? Math.max(1, value.length) : 1;
    if (this.#file.aliased > MAX_ALIASED)
      this.#fail(
        `too many aliases: they add more than ${MAX_ALIASED.toLocaleString('en')} characters; write the values out`,
      );
    if (depth > MAX_DEPTH) this.#fail(`it is nested more than ${MAX_DEPTH} levels deep`);
    if (typeof value !== 'object' || value === null) return;
    const members: readonly unknown[] = Array.isArray(value) ? value : Object.entries(value).flat();
    for (const member of members) this.#charge(member, depth + 1);
  }

  #place(position: number): string {
    const from = position < this.#counted.position ? { position: 0, lines: 0 } : this.#counted;
    const lines = from.lines + this.#text.slice(from.position, position).split('\n').length - 1;
    this.#counted = { position, lines };
    return `${this.#file.source}:${this.#part.line + lines}`;
  }

  #fail(cause: string): never {
    throw new ManifestError(`${this.#place(this.#position)}: ${cause}`);
  }
}

function repeated(key: string, by: string | undefined): string {
  if (by === undefined) return `<< replaces the value of "${key}" above it; put << first`;
  const advice = key === 'kind' ? 'separate objects with a line ---' : 'remove one of them';
  return `the key "${key}" is repeated, which discards its earlier value; ${advice}`;
}
