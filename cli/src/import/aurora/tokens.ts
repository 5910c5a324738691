import { MAX_DEPTH } from './budget.ts';

/** Tokens of the Python that Aurora files are written in. */
export interface Token {
  readonly kind: 'name' | 'number' | 'string' | 'sign' | 'newline' | 'end';
  readonly text: string;
  readonly line: number;
  /** Whether the token starts after the first column of its line. */
  readonly isIndented: boolean;
}

/** A parse error and its line number. */
export class ReadError extends Error {
  readonly line: number;
  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const BLANK = /[ \t\f]+|\\\n|#[^\n]*/y;
const NAME = /[A-Za-z_]\w*/y;
const NUMBER = /\d[\d_]*(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+/y;
const STRING_START = /([rRuUbB]{0,2})('''|"""|'|")/y;
const SIGN = /\*\*|\/\/|[=!<>]=|[-+*/%=()[\]{},.:;<>@|&^~]/y;

/** Returns the number of open brackets after a token. */
function depthAfter(text: string, depth: number, line: number): number {
  if (')]}'.includes(text)) return Math.max(0, depth - 1);
  if (!'([{'.includes(text)) return depth;
  if (depth >= MAX_DEPTH)
    throw new ReadError(line, `brackets are nested more than ${MAX_DEPTH} levels deep`);
  return depth + 1;
}

/** Tokenizes the source. Newlines inside brackets are not significant, and are dropped. */
export function tokensOf(source: string): readonly Token[] {
  const tokens: Token[] = [];
  let at = 0;
  let line = 1;
  let depth = 0;
  const match = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(source);
  };
  const add = (kind: Token['kind'], text: string, length: number): void => {
    tokens.push({ kind, text, line, isIndented: at > 0 && source[at - 1] !== '\n' });
    line += source.slice(at, at + length).split('\n').length - 1;
    at += length;
  };
  while (at < source.length) {
    const blank = match(BLANK)?.[0];
    if (blank !== undefined) {
      line += blank.split('\n').length - 1;
      at += blank.length;
      continue;
    }
    if (source[at] === '\n') {
      if (depth === 0) add('newline', '\n', 1);
      else {
        line += 1;
        at += 1;
      }
      continue;
    }
    const quote = match(STRING_START);
    if (quote !== null) {
      const { text, length } = stringAt(source, at, quote, line);
      add('string', text, length);
      continue;
    }
    const name = match(NAME)?.[0];
    const number = name === undefined ? match(NUMBER)?.[0] : undefined;
    const sign = name === undefined && number === undefined ? match(SIGN)?.[0] : undefined;
    const text = name ?? number ?? sign;
    if (text === undefined) throw new ReadError(line, `${source[at]} is not expected here`);
    depth = depthAfter(text, depth, line);
    add(name !== undefined ? 'name' : number !== undefined ? 'number' : 'sign', text, text.length);
  }
  add('newline', '\n', 0);
  tokens.push({ kind: 'end', text: 'the end', line, isIndented: false });
  return tokens;
}

const ESCAPES: { readonly [letter: string]: string } = {
  n: '\n',
  t: '\t',
  r: '\r',
  a: '\x07',
  b: '\b',
  f: '\f',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
  '\n': '',
};

const ESCAPE = /^\\(?:[0-7]{1,3}|x[\da-fA-F]{2}|[^])/;

function unescaped(sequence: string): string {
  const code = sequence.slice(1);
  if (/^[0-7]/.test(code)) return String.fromCodePoint(Number.parseInt(code, 8));
  if (code.length > 1) return String.fromCodePoint(Number.parseInt(code.slice(1), 16));
  return ESCAPES[code] ?? sequence;
}

function stringAt(
  source: string,
  at: number,
  [start, prefix = '', quote = '']: RegExpExecArray,
  line: number,
): { readonly text: string; readonly length: number } {
  let text = '';
  let index = at + start.length;
  while (!source.startsWith(quote, index)) {
    const letter = source[index];
    if (letter === undefined || (letter === '\n' && quote.length === 1))
      throw new ReadError(line, `the string that begins here has no closing ${quote}`);
    const sequence = letter === '\\' ? ESCAPE.exec(source.slice(index, index + 4))?.[0] : undefined;
    text +=
      sequence === undefined || /r/i.test(prefix) ? (sequence ?? letter) : unescaped(sequence);
    index += sequence?.length ?? 1;
  }
  return { text, length: index + quote.length - at };
}
