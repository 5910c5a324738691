import { type AmountKind, amountOf, whatToWrite } from './amounts.ts';

export type Raw = { readonly [name: string]: unknown };

/** A field's value and its path in the file, such as `container.docker.pullConfig`. */
interface Place {
  readonly path: string;
  readonly value: unknown;
}

interface Fault extends Place {
  /** An example of valid input, for messages. */
  readonly write: string;
}

/**
 * Wraps an object from a hand-written file, where any field may be missing or have the wrong type.
 * Records which fields were read, so that unread fields can be reported. Reading a field as the
 * wrong type leaves it unread.
 */
export class Fields {
  readonly #raw: Raw;
  readonly #fill: ((text: string) => string) | undefined;
  readonly #read = new Set<string>();
  readonly #parts = new Map<string, readonly Fields[]>();
  readonly #faults: Fault[] = [];
  #isSkipped = false;

  /**
   * `fill` substitutes `{{ }}` variables, and is responsible for reporting variables that have no
   * value.
   */
  constructor(value: unknown, fill?: (text: string) => string) {
    this.#raw = isObject(value) ? value : {};
    this.#fill = fill;
  }

  /**
   * Whether the field has a non-empty value. null, false, 0, '', [] and {} count as empty, because
   * files list them only for completeness. Does not mark the field as read.
   */
  has(name: string): boolean {
    return !isEmpty(this.#raw[name]);
  }

  /** Returns the raw value without marking the field as read. */
  peek(name: string): unknown {
    return this.#raw[name];
  }

  /** Returns all raw fields and marks them as read. */
  all(): Raw {
    this.skip();
    return this.#raw;
  }

  /** Marks all fields of this object as read. */
  skip(): void {
    this.#isSkipped = true;
  }

  isTrue(name: string): boolean {
    return this.flag(name) === true;
  }

  /** Reads a boolean, or "true", "false", 1 and 0, which the source systems also accepted. */
  flag(name: string): boolean | undefined {
    const written = textOf(this.#raw[name]) ?? '';
    const text = (this.#fill?.(written) ?? written).trim();
    return /^(true|false|1|0)$/i.test(text) ? this.#markRead(name, /^[t1]/i.test(text)) : undefined;
  }

  text(name: string): string | undefined {
    const text = this.literal(name);
    return text === undefined ? undefined : (this.#fill?.(text) ?? text);
  }

  /** Reads a string without substituting its variables. */
  literal(name: string): string | undefined {
    const text = textOf(this.#raw[name]);
    return text === undefined ? undefined : this.#markRead(name, text);
  }

  number(name: string): number | undefined {
    return this.amount(name, 'number');
  }

  amount(name: string, kind: AmountKind): number | undefined {
    const value = this.#raw[name];
    if (value === undefined || value === null || value === '') return undefined;
    return this.#markRead(name, this.#amountIn(value, name, kind));
  }

  numbers(name: string): readonly number[] {
    return this.list(name).flatMap((value) => this.#amountIn(value, name, 'number') ?? []);
  }

  /** Returns the nested object in a field, or an empty object if there is none. */
  at(name: string): Fields {
    const value = this.#raw[name];
    const [part] = this.#partsOf(name, isObject(value) ? [value] : []);
    return part ?? new Fields({});
  }

  /** Returns the objects in a list field. */
  objects(name: string): readonly Fields[] {
    const value = this.#raw[name];
    return this.#partsOf(name, Array.isArray(value) ? value : []);
  }

  list(name: string): readonly unknown[] {
    const value = this.#raw[name];
    return Array.isArray(value) ? this.#markRead(name, value as readonly unknown[]) : [];
  }

  texts(name: string): readonly string[] {
    return textsIn(this.list(name));
  }

  /** Reads every field as a string, as needed for environment variables and labels. */
  asTexts(): { readonly [name: string]: string | undefined } {
    return Object.fromEntries(Object.keys(this.#raw).map((name) => [name, this.text(name)]));
  }

  /** Returns the fields that have a value but were not read, including nested fields. */
  unread(): readonly Place[] {
    if (this.#isSkipped) return [];
    return Object.entries(this.#raw).flatMap(([path, value]): readonly Place[] => {
      const parts = this.#parts.get(path);
      const rest = parts === undefined ? value : nonObjectsIn(value);
      const own = this.#read.has(path) || isDeeplyEmpty(rest) ? [] : [{ path, value: rest }];
      return [...(parts ?? []).flatMap((part) => below(path, part.unread())), ...own];
    });
  }

  /** Returns the numeric fields that could not be parsed, including nested fields. */
  faults(): readonly Fault[] {
    const inParts = [...this.#parts].flatMap(([path, parts]) =>
      parts.flatMap((part) => below(path, part.faults())),
    );
    return [...this.#faults, ...inParts];
  }

  #markRead<T>(name: string, value: T): T {
    this.#read.add(name);
    return value;
  }

  #amountIn(value: unknown, path: string, kind: AmountKind): number | undefined {
    const filled = typeof value === 'string' ? (this.#fill?.(value) ?? value) : value;
    const amount = amountOf(filled, kind);
    const hasPlaceholder = this.#fill !== undefined && textOf(filled)?.includes('{{') === true;
    if (amount === undefined && !hasPlaceholder)
      this.#faults.push({ path, value: filled, write: whatToWrite(kind) });
    return amount;
  }

  /**
   * Returns the same `Fields` instances on every call, so that they remember which fields were
   * read.
   */
  #partsOf(name: string, values: readonly unknown[]): readonly Fields[] {
    const known = this.#parts.get(name);
    if (known !== undefined || values.length === 0) return known ?? [];
    const parts = values.map((value) => new Fields(value, this.#fill));
    this.#parts.set(name, parts);
    return parts;
  }
}

const below = <T extends Place>(parent: string, places: readonly T[]): readonly T[] =>
  places.map((place) => ({ ...place, path: `${parent}.${place.path}` }));

export const isObject = (value: unknown): value is Raw =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the elements of a list that are not objects. */
const nonObjectsIn = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? (value as readonly unknown[]).filter((element) => !isObject(element)) : [];

/**
 * Converts a string, number or boolean to a string, because JSON files often mix these types.
 * Returns undefined for anything else.
 */
export const textOf = (value: unknown): string | undefined =>
  typeof value === 'string'
    ? value
    : typeof value === 'number' || typeof value === 'boolean'
      ? String(value)
      : undefined;

export const textsIn = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.map((element) => textOf(element) ?? '') : [];

const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === false ||
  value === 0 ||
  value === '' ||
  (typeof value === 'object' && Object.keys(value).length === 0);

const isDeeplyEmpty = (value: unknown): boolean =>
  isEmpty(value) || (typeof value === 'object' && Object.values(value ?? {}).every(isDeeplyEmpty));
