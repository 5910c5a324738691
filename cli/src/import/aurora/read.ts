import { bracesFilled, percentFilled } from './format.ts';
import { ReadError, type Token, tokensOf } from './tokens.ts';
import { isList, isStruct, type Struct, type Value, wordOf } from './values.ts';

/** Names that a file defines. */
export type Names = Map<string, Value>;

const UNITS: { readonly [name: string]: Value } = {
  KB: 2 ** 10,
  MB: 2 ** 20,
  GB: 2 ** 30,
  TB: 2 ** 40,
  True: true,
  False: false,
  None: null,
};

/** Names of the positional arguments of each type. */
const POSITIONAL: { readonly [type: string]: readonly string[] } = {
  SimpleTask: ['name', 'command'],
};

/**
 * Parses the assignments in an Aurora file. The file is Python but is never executed, so anything
 * other than plain values is an error.
 */
export class Reader {
  readonly #tokens: readonly Token[];
  readonly #names: Names;
  readonly #include: (file: string, names: Names) => void;
  #at = 0;
  /**
   * The error for the first undefined name. It is thrown only at the end of the file. That gives
   * priority to a syntax error, which may be the real cause.
   */
  #undefinedName: ReadError | undefined;

  constructor(source: string, names: Names, include: (file: string, names: Names) => void) {
    this.#tokens = tokensOf(source);
    this.#names = names;
    this.#include = include;
  }

  readAll(): void {
    while (this.#next.kind !== 'end') {
      if (this.#next.kind === 'newline' || this.#takes(';')) {
        if (this.#next.kind === 'newline') this.#at += 1;
        continue;
      }
      this.#statement();
    }
    if (this.#undefinedName !== undefined) throw this.#undefinedName;
  }

  get #next(): Token {
    return this.#tokens[this.#at] as Token;
  }

  #takes(sign: string): boolean {
    const { kind, text } = this.#next;
    if (kind !== 'sign' || text !== sign) return false;
    this.#at += 1;
    return true;
  }

  #fail(message: string): never {
    throw new ReadError(this.#next.line, message);
  }

  /**
   * Consumes the expected punctuation. If it is missing, the error points to the line of the
   * previous token.
   */
  #expect(sign: string): void {
    if (this.#takes(sign)) return;
    const { line, text } = this.#tokens[this.#at - 1] as Token;
    throw new ReadError(line, `${sign === ')' ? 'a comma or )' : sign} is missing after ${text}`);
  }

  #statement(): void {
    const { kind, text } = this.#next;
    if (kind === 'name' && (text === 'import' || text === 'from')) {
      while (this.#next.kind !== 'newline') this.#at += 1;
      return;
    }
    const after = this.#tokens[this.#at + 1];
    if (kind === 'name' && after?.kind === 'sign' && after.text === '=') {
      this.#at += 2;
      this.#names.set(text, this.#sum());
    } else if (kind === 'name' && /^(def|class|for|while|if|with|try|lambda)$/.test(text))
      this.#fail(
        `\`${text}\` is not supported, because Python is parsed but not run: replace it with its result`,
      );
    else this.#sum();
    if (this.#next.kind !== 'newline' && !this.#takes(';'))
      this.#fail(`${this.#next.text} is not expected here`);
  }

  #sum(): Value {
    let left = this.#product();
    for (;;) {
      if (this.#takes('+')) left = this.#added(left, this.#product());
      else if (this.#takes('-')) left = this.#number(left) - this.#number(this.#product());
      else return left;
    }
  }

  #added(left: Value, right: Value): Value {
    if (isList(left) && isList(right)) return [...left, ...right];
    if (typeof left === 'string' && typeof right === 'string') return left + right;
    return this.#number(left) + this.#number(right);
  }

  #number(value: Value): number {
    return typeof value === 'number' ? value : this.#fail('a number is expected here');
  }

  #product(): Value {
    let left = this.#unary();
    for (;;) {
      if (this.#takes('*')) left = this.#number(left) * this.#number(this.#unary());
      else if (this.#takes('//'))
        left = Math.floor(this.#number(left) / this.#number(this.#unary()));
      else if (this.#takes('/')) left = this.#number(left) / this.#number(this.#unary());
      else if (this.#takes('%'))
        left =
          typeof left === 'string'
            ? this.#filled(percentFilled(left, this.#unary()))
            : this.#number(left) % this.#number(this.#unary());
      else return left;
    }
  }

  #unary(): Value {
    if (this.#takes('-')) return -this.#number(this.#unary());
    let value = this.#atom();
    for (;;) {
      if (this.#takes('.')) value = this.#member(value);
      else if (this.#takes('(')) value = this.#called(value);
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
      return items.length === 1 && (this.#tokens[this.#at - 2] as Token).text !== ','
        ? items[0]
        : items;
    }
    if (this.#takes('{')) return this.#dictionary();
    if (kind !== 'name' && kind !== 'number') return this.#fail(`${text} is not expected here`);
    this.#at += 1;
    if (kind === 'number') return Number(text.replaceAll('_', ''));
    return this.#named(text);
  }

  #named(name: string): Value {
    if (this.#names.has(name)) return this.#names.get(name);
    if (Object.hasOwn(UNITS, name)) return UNITS[name];
    const isCall = this.#next.kind === 'sign' && this.#next.text === '(';
    if (name === 'include' && isCall) {
      this.#at += 1;
      const [file] = this.#list(')');
      if (typeof file !== 'string') return this.#fail('include() takes the name of a file');
      this.#include(file, this.#names);
      return undefined;
    }
    if (name === 'os') return this.#environment();
    if (isCall && (name === 'order' || /^[A-Z]/.test(name))) return structOf(name, {});
    const { line } = this.#tokens[this.#at - 1] as Token;
    this.#undefinedName ??= new ReadError(line, `${name} is not defined`);
    return structOf(name, {});
  }

  /**
   * Skips `os.getenv('USER')` and `os.environ['USER']`, because the importer does not run in the
   * job's environment.
   */
  #environment(): undefined {
    while (this.#takes('.') || this.#next.kind === 'name')
      if (this.#next.kind === 'name') this.#at += 1;
    if (this.#takes('(')) this.#list(')');
    else if (this.#takes('[')) this.#list(']');
    return undefined;
  }

  #list(end: ')' | ']'): readonly Value[] {
    const items: Value[] = [];
    while (!this.#takes(end)) {
      items.push(this.#sum());
      if (this.#next.text === 'for')
        this.#fail(
          '`for` is not supported, because Python is parsed but not run: write the list out',
        );
      if (!this.#takes(',')) {
        this.#expect(end);
        break;
      }
    }
    return items;
  }

  #dictionary(): Value {
    const entries: { [key: string]: Value } = {};
    while (!this.#takes('}')) {
      const key = this.#sum();
      this.#expect(':');
      entries[wordOf(key) ?? ''] = this.#sum();
      if (!this.#takes(',')) {
        this.#expect('}');
        break;
      }
    }
    return { kind: 'dictionary', entries };
  }

  #member(value: Value): Value {
    const { text } = this.#next;
    this.#at += 1;
    if (isStruct(value) && text === 'bind') {
      this.#expect('(');
      const { fields } = this.#arguments(structOf('', {}));
      return { ...value, bound: { ...value.bound, ...fields } };
    }
    if (typeof value === 'string' && text === 'join') {
      this.#expect('(');
      const [items] = this.#list(')');
      return isList(items) ? items.map(wordOf).join(value) : this.#fail('join() takes a list');
    }
    if (typeof value === 'string' && text === 'format') {
      this.#expect('(');
      const { fields } = this.#arguments(structOf('', {}));
      return this.#filled(bracesFilled(value, fields));
    }
    return this.#fail(
      `.${text} is not supported, because Python is parsed but not run: replace it with its result`,
    );
  }

  /**
   * Returns the formatted text, or fails if formatting was not possible. If an undefined name was
   * seen earlier, does not fail here; that name is reported later instead.
   */
  #filled(text: string | undefined): string {
    if (text !== undefined) return text;
    if (this.#undefinedName !== undefined) return '';
    return this.#fail(
      'this string cannot be formatted without running Python: replace it with its result',
    );
  }

  #called(value: Value): Value {
    if (!isStruct(value))
      return this.#fail('only names such as Job, Task and Process can be called');
    return this.#arguments(value);
  }

  /**
   * Parses call arguments and returns the struct with those fields set. A positional argument is
   * keyed by its name in `POSITIONAL`, or else by its index.
   */
  #arguments(struct: Struct): Struct {
    const fields: { [name: string]: Value } = { ...struct.fields };
    let position = 0;
    while (!this.#takes(')')) {
      const [name, sign] = [this.#next, this.#tokens[this.#at + 1]];
      if (name.kind === 'name' && sign?.text === '=') {
        this.#at += 2;
        fields[name.text] = this.#sum();
      } else {
        fields[POSITIONAL[struct.type]?.[position] ?? String(position)] = this.#sum();
        position += 1;
      }
      if (!this.#takes(',')) {
        this.#expect(')');
        break;
      }
    }
    return { ...struct, fields };
  }
}

const structOf = (type: string, fields: Struct['fields']): Struct => ({
  kind: 'struct',
  type,
  fields,
  bound: {},
});
