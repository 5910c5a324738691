import { BUILTIN_NAMES, CONSTANTS, FUNCTIONS, type Program } from './builtins.ts';
import { called, indexed, methodOf, type Operator, operated, unsupported } from './operations.ts';
import { ReadError, type Token, tokensOf } from './tokens.ts';
import {
  type Call,
  dictionaryOf,
  isBuiltin,
  isDictionary,
  isList,
  structOf,
  type Value,
  ValueError,
  wordOf,
} from './values.ts';

const CONTROL_FLOW = /^(def|for|while|if|with|try|lambda|and|or|not)$/;

/**
 * Parses the assignments and `Struct` classes in an Aurora file. The file is Python but is never
 * executed, so anything other than plain values is an error.
 */
export class Reader {
  readonly #tokens: readonly Token[];
  readonly #program: Program;
  #at = 0;

  constructor(source: string, program: Program) {
    this.#tokens = tokensOf(source);
    this.#program = program;
  }

  /** Defines the names of the file in the program. Errors: `ReadError`. */
  readAll(): void {
    // Control flow is reported first, because it also explains names that seem to be undefined.
    const control = this.#tokens.find(
      ({ kind, text }) => kind === 'name' && CONTROL_FLOW.test(text),
    );
    if (control !== undefined)
      throw new ReadError(control.line, unsupported(`\`${control.text}\``).message);
    try {
      while (this.#next.kind !== 'end') {
        if (this.#next.kind === 'newline') this.#at += 1;
        else this.#statement();
      }
    } catch (error) {
      throw error instanceof ValueError ? new ReadError(this.#last.line, error.message) : error;
    }
  }

  get #next(): Token {
    return (this.#tokens[this.#at] ?? this.#tokens.at(-1)) as Token;
  }

  get #last(): Token {
    return this.#tokens[this.#at - 1] ?? this.#next;
  }

  /** Whether a sign or a word comes next, or `ahead` tokens later. */
  #sees(text: string, ahead = 0): boolean {
    const token = this.#tokens[this.#at + ahead];
    return token?.text === text && token.kind !== 'string';
  }

  #takes(...texts: readonly string[]): boolean {
    if (!texts.every((text, ahead) => this.#sees(text, ahead))) return false;
    this.#at += texts.length;
    return true;
  }

  #expect(sign: string): void {
    if (this.#takes(sign)) return;
    const missing = sign === ')' ? 'a comma or )' : sign;
    throw new ValueError(`${missing} is missing after ${this.#last.text}`);
  }

  #unexpected(): never {
    const { kind, text, line } = this.#next;
    throw new ReadError(
      line,
      `${kind === 'newline' ? 'the end of the line' : text} is not expected here`,
    );
  }

  #name(): string {
    if (this.#next.kind !== 'name') this.#unexpected();
    this.#at += 1;
    return this.#last.text;
  }

  #statement(): void {
    if (this.#takes('class')) {
      this.#class();
      return;
    }
    const { names, budget } = this.#program;
    const { text: name } = this.#next;
    const add = (more: Value) => names.set(name, operated('+', [this.#named(name), more], budget));
    if (this.#sees('import') || this.#sees('from')) this.#import();
    else if (this.#takes(name, '=')) names.set(name, this.#sum());
    else if (this.#takes(name, '+', '=')) add(this.#sum());
    else if (this.#takes(name, '.', 'append', '(')) add(this.#list(')'));
    else if (this.#takes(name, '.', 'extend', '(')) add(this.#list(')')[0]);
    else this.#sum();
    if (this.#next.kind !== 'newline' && !this.#takes(';')) this.#unexpected();
  }

  /** Skips an import, except that `from os import getenv` defines `getenv`. */
  #import(): void {
    const module = this.#tokens[this.#at + 1]?.text;
    for (; this.#next.kind !== 'newline' && !this.#sees(';'); this.#at += 1) {
      const name = `${module}.${this.#next.text}`;
      if (FUNCTIONS.has(name)) this.#program.names.set(this.#next.text, { kind: 'builtin', name });
    }
  }

  /** Reads `class Name(Struct):` as an object whose fields have their defaults. */
  #class(): void {
    const type = this.#name();
    if (!this.#takes('(', 'Struct', ')', ':')) throw unsupported('a class that is not a Struct');
    const fields = new Map<string, Value>();
    while (this.#next.kind === 'newline' || this.#next.isIndented) {
      if (this.#next.kind === 'newline' || this.#next.kind === 'string') this.#at += 1;
      else if (!this.#takes('pass')) fields.set(this.#name(), this.#fieldDefault());
    }
    this.#program.names.set(type, {
      ...structOf(type, Object.fromEntries(fields)),
      isDeclared: true,
    });
  }

  /** Reads `= Default(Type, value)`, `= Required(Type)` or `= Type`, and returns the value. */
  #fieldDefault(): Value {
    this.#expect('=');
    const hasDefault = this.#takes('Default', '(');
    this.#skipType();
    if (!hasDefault) return undefined;
    this.#expect(',');
    return this.#list(')')[0];
  }

  #skipType(): void {
    if (this.#next.kind === 'string') this.#at += 1;
    else if (this.#takes('[')) this.#each(']', () => this.#skipType());
    else this.#name();
    if (this.#takes('(')) this.#each(')', () => this.#skipType());
  }

  #sum(): Value {
    return this.#chain(['+', '-'], () => this.#chain(['*', '//', '/', '%'], () => this.#unary()));
  }

  #chain(signs: readonly Operator[], operand: () => Value): Value {
    let left = operand();
    for (;;) {
      const sign = signs.find((candidate) => this.#takes(candidate));
      if (sign === undefined) return left;
      left = operated(sign, [left, operand()], this.#program.budget);
    }
  }

  #unary(): Value {
    const { budget } = this.#program;
    const isNegative = this.#takes('-');
    const base = this.#postfix();
    const value = this.#takes('**') ? operated('**', [base, this.#postfix()], budget) : base;
    return isNegative ? operated('-', [0, value], budget) : value;
  }

  #postfix(): Value {
    let value = this.#atom();
    for (;;) {
      if (typeof value === 'string') this.#program.budget.text(value);
      if (this.#takes('.')) value = this.#member(value);
      else if (this.#takes('(')) value = called(value, this.#arguments(), this.#program);
      else if (this.#takes('[')) value = indexed(value, this.#list(']')[0], this.#program);
      else if (isBuiltin(value)) throw unsupported(value.name);
      else return value;
    }
  }

  #atom(): Value {
    const { kind, text } = this.#next;
    if (kind === 'string') {
      let joined = '';
      for (; this.#next.kind === 'string'; this.#at += 1) joined += this.#next.text;
      return joined;
    }
    if (this.#takes('[')) return this.#list(']');
    if (this.#takes('(')) {
      const items = this.#list(')');
      return items.length === 1 && !this.#sees(',', -2) ? items[0] : items;
    }
    if (this.#takes('{')) return this.#dictionary();
    if (kind !== 'number') return this.#named(this.#name());
    this.#at += 1;
    return Number(text.replaceAll('_', ''));
  }

  #named(name: string): Value {
    const { names } = this.#program;
    if (names.has(name)) return names.get(name);
    if (Object.hasOwn(CONSTANTS, name)) return CONSTANTS[name];
    if (BUILTIN_NAMES.has(name)) return { kind: 'builtin', name };
    if (!this.#sees('(')) throw new ValueError(`${name} is not defined`);
    if (/^[A-Z]/.test(name)) return structOf(name, {});
    throw unsupported(`${name}()`);
  }

  /** Reads comma-separated items up to a closing bracket. */
  #each<T>(end: string, item: () => T): readonly T[] {
    const items: T[] = [];
    while (!this.#takes(end)) {
      items.push(item());
      if (this.#takes(',')) continue;
      this.#expect(end);
      break;
    }
    return items;
  }

  #list(end: ')' | ']'): readonly Value[] {
    return this.#each(end, () => this.#sum());
  }

  #dictionary(): Value {
    const entries = this.#each('}', () => {
      const key = wordOf(this.#sum()) ?? '';
      this.#expect(':');
      return [key, this.#sum()] as const;
    });
    return dictionaryOf(Object.fromEntries(entries));
  }

  #member(value: Value): Value {
    const name = this.#name();
    if (isBuiltin(value)) return { ...value, name: `${value.name}.${name}` };
    const method = methodOf(value, name, this.#program.budget);
    if (method === undefined || !this.#takes('(')) throw unsupported(`.${name}`);
    return method(this.#arguments());
  }

  #arguments(): Call {
    const all = this.#each(')', () => this.#argument()).flat();
    return {
      positional: all.filter(([name]) => name === '').map(([, value]) => value),
      named: Object.fromEntries(all.filter(([name]) => name !== '')),
    };
  }

  /** Reads one argument, or the many of `*list` and `**dictionary`. Positional ones have no name. */
  #argument(): readonly (readonly [name: string, Value])[] {
    const { text } = this.#next;
    if (this.#takes(text, '=')) return [[text, this.#sum()]];
    if (!this.#takes('*') && !this.#takes('**')) return [['', this.#sum()]];
    const value = this.#sum();
    if (!isList(value) && !isDictionary(value))
      throw new ValueError(`${text} takes a list or a dictionary`);
    const spread = isList(value)
      ? value.map((item) => ['', item] as const)
      : Object.entries(value.entries);
    this.#program.budget.spend(spread.length);
    return spread;
  }
}
