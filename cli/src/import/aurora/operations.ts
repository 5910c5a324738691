import type { Budget } from './budget.ts';
import { entriesOf, FUNCTIONS, type Program } from './builtins.ts';
import { bracesFilled, percentFilled } from './format.ts';
import { interpolated } from './mustache.ts';
import {
  type Call,
  dictionaryOf,
  isBuiltin,
  isDictionary,
  isList,
  isStruct,
  memberOf,
  type Struct,
  type Value,
  ValueError,
  wordOf,
} from './values.ts';

/** Python's operators, calls and methods, as far as Aurora files use them on plain values. */

export const unsupported = (what: string): ValueError =>
  new ValueError(
    `${what} is not supported, because Python is parsed but not run: replace it with its result`,
  );

const ARITHMETIC = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '//': (a, b) => Math.floor(a / b),
  '%': (a, b) => a % b,
  '**': (a, b) => a ** b,
} as const satisfies { readonly [sign: string]: (a: number, b: number) => number };

export type Operator = keyof typeof ARITHMETIC;

export function operated(
  sign: Operator,
  [left, right]: readonly [Value, Value],
  budget: Budget,
): Value {
  if (sign === '+' && isList(left) && isList(right)) {
    budget.spend(left.length + right.length);
    return [...left, ...right];
  }
  if (sign === '+' && typeof left === 'string' && typeof right === 'string')
    return budget.text(left + right);
  if (sign === '%' && typeof left === 'string')
    return budget.text(formatted(percentFilled(left, right, budget)));
  const result = ARITHMETIC[sign](numberOf(left), numberOf(right));
  if (!Number.isFinite(result)) throw new ValueError(`the result of ${sign} is not a number`);
  return result;
}

function numberOf(value: Value): number {
  if (typeof value === 'number') return value;
  const name = /^\{\{(\w+)\}\}$/.exec(wordOf(value) ?? '')?.[1];
  const advice = `: if ${name} is an environment variable, set it with --bind ${name}=VALUE`;
  throw new ValueError(`a number is expected here${name === undefined ? '' : advice}`);
}

function formatted(text: string | undefined): string {
  if (text !== undefined) return text;
  throw new ValueError(
    'this string cannot be formatted without running Python: replace it with its result',
  );
}

/** Calls a function, or copies an object with other fields, as in `job(instances = 3)`. */
export function called(value: Value, call: Call, program: Program): Value {
  if (isStruct(value)) return copied(value, call, program.budget);
  if (!isBuiltin(value))
    throw new ValueError('only names such as Job, Task and Process can be called');
  const run = FUNCTIONS.get(value.name);
  if (run === undefined) throw unsupported(`${value.name}()`);
  return run(call, program);
}

function copied(struct: Struct, call: Call, budget: Budget): Value {
  // An enumeration, such as Mode('RO'), stands for its value.
  if (typeof call.positional[0] === 'string' && Object.keys(call.named).length === 0)
    return call.positional[0];
  const given = entriesOf(call, budget);
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(struct.fields, name));
  if (struct.isDeclared === true && unknown !== undefined)
    throw new ValueError(
      `${struct.type} has no field ${unknown}; its fields are ${Object.keys(struct.fields).join(', ')}`,
    );
  budget.spend(Object.keys(struct.fields).length);
  return { ...struct, fields: { ...struct.fields, ...given } };
}

/** Implements `value[key]`. */
export function indexed(value: Value, key: Value, program: Program): Value {
  if (isBuiltin(value)) return called(value, { positional: [key], named: {} }, program);
  const member = memberOf(value, wordOf(key) ?? '');
  if (member === undefined) throw new ValueError(`there is no element ${wordOf(key) ?? 'here'}`);
  return member;
}

/** Returns the method of a value, or undefined if it is not supported. */
export function methodOf(
  value: Value,
  name: string,
  budget: Budget,
): ((call: Call) => Value) | undefined {
  if (isStruct(value)) return structMethodOf(value, name, budget);
  if (name === 'get')
    return ({ positional: [key, fallback = null] }) =>
      isDictionary(value) ? (memberOf(value, wordOf(key) ?? '') ?? fallback) : value;
  if (typeof value !== 'string') return undefined;
  if (name === 'join') return ({ positional }) => joined(value, positional[0], budget);
  if (name !== 'format') return undefined;
  return ({ positional, named }) =>
    formatted(
      bracesFilled(value, { ...Object.fromEntries(positional.entries()), ...named }, budget),
    );
}

function structMethodOf(
  struct: Struct,
  name: string,
  budget: Budget,
): ((call: Call) => Value) | undefined {
  if (name === 'bind')
    return ({ positional, named }) => {
      budget.spend(struct.bound.length);
      const bound = [dictionaryOf(named), ...positional.toReversed(), ...struct.bound];
      return { ...struct, bound };
    };
  return Object.hasOwn(struct.fields, name)
    ? () => interpolated(struct, budget).fields[name]
    : undefined;
}

function joined(separator: string, items: Value, budget: Budget): string {
  if (!isList(items)) throw new ValueError('join() takes a list');
  const words = items.map((item) => {
    if (typeof item !== 'string') throw new ValueError('join() takes a list of strings');
    budget.spendCharacters(item.length + separator.length);
    return item;
  });
  return words.join(separator);
}
