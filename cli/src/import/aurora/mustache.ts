import { type Budget, MAX_DEPTH } from './budget.ts';
import {
  dictionaryOf,
  type Entries,
  isDictionary,
  isList,
  isStruct,
  memberOf,
  type Struct,
  type Value,
  ValueError,
  wordOf,
} from './values.ts';

/**
 * Fills in `{{names}}`. A name is looked up in the fields of the nearest object, then in what was
 * bound to that object, then in the same way in the objects around it.
 * Source: Pystachio, `Structural.scopes` and `MustacheParser.resolve`.
 */

export const REFERENCE = /\{\{([^{}]+)\}\}/g;

interface Context {
  /** Objects in which names are looked up, the nearest first. */
  readonly scopes: readonly Value[];
  /** The names whose values are being filled in, the outermost first. */
  readonly open: readonly string[];
  readonly depth: number;
  readonly budget: Budget;
}

/** Returns the object with all names filled in that have a value. Other names stay as written. */
export const interpolated = (struct: Struct, budget: Budget): Struct =>
  filledStruct(struct, { scopes: [], open: [], depth: 0, budget });

const scopesOf = (struct: Struct): readonly Value[] => [
  dictionaryOf(struct.fields),
  ...struct.bound,
];

function filledStruct(struct: Struct, context: Context): Struct {
  const scopes = [...scopesOf(struct), ...context.scopes];
  context.budget.spend(scopes.length);
  return { ...struct, fields: filledEntries(struct.fields, { ...context, scopes }) };
}

const filledEntries = (entries: Entries, context: Context): Entries =>
  Object.fromEntries(
    Object.entries(entries).map(([key, value]) => [
      filledText(key, context),
      filled(value, context),
    ]),
  );

function filled(value: Value, outer: Context): Value {
  if (typeof value === 'string') return filledText(value, outer);
  outer.budget.spend(1);
  if (outer.depth > MAX_DEPTH)
    throw new ValueError(`objects are nested more than ${MAX_DEPTH} levels deep`);
  const context = { ...outer, depth: outer.depth + 1 };
  if (isList(value)) return value.map((item) => filled(item, context));
  if (isStruct(value)) return filledStruct(value, context);
  return isDictionary(value) ? dictionaryOf(filledEntries(value.entries, context)) : value;
}

/** Repeats until nothing changes, because names may be nested, as in `{{hosts[{{zone}}]}}`. */
function filledText(text: string, context: Context): string {
  let current = context.budget.text(text);
  while (current.includes('{{')) {
    const next = current.replaceAll(
      REFERENCE,
      (whole, name: string) => textOf(name.trim(), context) ?? whole,
    );
    if (next === current) break;
    current = context.budget.text(next);
  }
  return current;
}

function textOf(name: string, context: Context): string | undefined {
  const found = lookUp(name, context);
  if (found === undefined) return undefined;
  const open = [...context.open, name];
  if (open.length > MAX_DEPTH) {
    const names = [...new Set(open)].map((member) => `{{${member}}}`).join(', ');
    throw new ValueError(
      `${names} refer to each other, or more than ${MAX_DEPTH} levels deep: write a value for one of them`,
    );
  }
  return filledText(found.text, { ...context, open, scopes: [...found.scopes, ...context.scopes] });
}

interface Found {
  readonly text: string;
  /** Scopes of the objects on the path to the text, the nearest first. */
  readonly scopes: readonly Value[];
}

function lookUp(name: string, { scopes, budget }: Context): Found | undefined {
  const [, prefix, rest = name] = /^(self|super)\.(.+)$/.exec(name) ?? [];
  const path = [...rest.matchAll(/\[([^[\]]*)\]|[^.[\]]+/g)].map(([word, index]) => index ?? word);
  budget.spend(scopes.length);
  for (const scope of prefix === 'super' ? scopes.slice(1) : scopes) {
    const found = follow(scope, [rest], budget) ?? follow(scope, path, budget);
    // In `name = '{{name}}'`, the value comes from a scope further out.
    if (found !== undefined && !found.text.includes(`{{${name}}}`)) return found;
  }
  return undefined;
}

function follow(scope: Value, path: readonly string[], budget: Budget): Found | undefined {
  let value = scope;
  let scopes: readonly Value[] = [];
  for (const key of path) {
    if (isStruct(value)) scopes = [...scopesOf(value), ...scopes];
    value = memberOf(value, key);
    budget.spend(scopes.length);
    if (value === undefined) return undefined;
  }
  const text = wordOf(value);
  return text === undefined ? undefined : { text: budget.text(text), scopes };
}
