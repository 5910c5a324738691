import { EVENT_ID, type Event, parseEvents, SCALAR_STYLE, YAMLException } from 'js-yaml';

export const MAX_DEPTH = 100;

/** A mistake in a user's manifest. The message begins with its place, such as `web.yaml:12`. */
export class ManifestError extends Error {}

/** A piece of a file that can be parsed alone. */
export interface Part {
  readonly text: string;
  /** The line of the file on which the text begins, counted from 1. */
  readonly line: number;
}

/** Splits a text into the objects of a JSON stream, as `jq` prints it, and YAML documents. */
export function partsOf(whole: string): readonly Part[] {
  // Files that were joined with `cat` have a byte-order mark each.
  const text = whole.replace(/\r\n?/g, '\n').replace(/^\uFEFF/gm, '');
  const objects = leadingJsonOf(text);
  const documents = text
    .slice(objects.reduce((length, object) => length + object.length, 0))
    .replace(/^---#/gm, '--- #')
    .split(/^(?=---\s)(?<!^%.*\n)/m);
  let line = 1;
  return [...objects, ...documents].map((piece) => {
    const part = { text: piece.endsWith('\n') ? piece : `${piece}\n`, line };
    line += piece.split('\n').length - 1;
    return part;
  });
}

/** Returns the JSON objects at the start of a text, each with the white space before it. */
function leadingJsonOf(text: string): readonly string[] {
  const objects: string[] = [];
  let [start, depth, isInString] = [0, 0, false];
  for (let index = 0; index < text.length; index += 1) {
    const sign = text.charAt(index);
    if (depth === 0 && !/[\s{]/.test(sign)) break;
    if (sign === '"') isInString = !isInString;
    else if (isInString) index += sign === '\\' ? 1 : 0;
    else if (sign === '{') depth += 1;
    else if (sign === '}' && --depth === 0) {
      const object = text.slice(start, index + 1);
      if (!isJson(object)) break;
      objects.push(object);
      start = index + 1;
    }
  }
  return objects;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Bounds the time for one document, which is parsed again after each repair. */
const MAX_REPARSED_CHARACTERS = 200_000_000;

/** What js-yaml says of a line inside brackets or quotes that begins too far left. */
const SHALLOW = 'deficient indentation';

/** Parses a part, and returns the text to which the positions of the events refer. */
export function eventsOf(part: Part, source: string): { text: string; events: readonly Event[] } {
  const lines = part.text.split('\n');
  let open: YAMLException | undefined;
  for (let parsed = 0; ; ) {
    const text = lines.join('\n');
    try {
      return withFinalColons(text);
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      parsed += text.length;
      const isShallow = error.reason === SHALLOW;
      if (isShallow) open ??= error;
      const { line = 0, column = 0 } = error.mark ?? {};
      const repair = isShallow ? indented(lines[line] ?? '', column) : undefined;
      if (repair === undefined || line >= lines.length - 1 || parsed > MAX_REPARSED_CHARACTERS)
        throw syntaxError(error, { part, source, open, parsedLine: lines[line] });
      lines[line] = repair;
    }
  }
}

/** Parses a text. For kubectl, `[echo, Result:]` holds two strings; YAML 1.2 sees a key in the second. */
function withFinalColons(written: string): { text: string; events: readonly Event[] } {
  const events = parseEvents(written, { maxDepth: MAX_DEPTH });
  const colon = /\s*:(?=[,\]}])/y;
  let [text, copied] = ['', 0];
  for (const event of events) {
    if (event.type !== EVENT_ID.SCALAR || event.style !== SCALAR_STYLE.PLAIN) continue;
    colon.lastIndex = event.valueEnd;
    if (event.valueStart < 0 || !colon.test(written)) continue;
    const quoted = written.slice(event.valueStart, colon.lastIndex).replaceAll("'", "''");
    text += `${written.slice(copied, event.valueStart)}'${quoted}'`;
    copied = colon.lastIndex;
  }
  if (copied === 0) return { text: written, events };
  text += written.slice(copied);
  return { text, events: parseEvents(text, { maxDepth: MAX_DEPTH }) };
}

/**
 * YAML 1.2 forbids two kinds of indentation that kubectl accepts and ordinary files have: a `]` or
 * the rest of a quoted text at the margin, and a tab between the items in brackets. Returns the
 * line with an indentation that keeps its value. `column` is where js-yaml stopped.
 */
function indented(line: string, column: number): string | undefined {
  const before = line.slice(0, column);
  if (before.trim() === '') return ' '.repeat(40) + line;
  const spaced = before.replace(/\t(?=\s*$)/, ' ');
  return spaced === before ? undefined : spaced + line.slice(column);
}

/** Advice for a line that cannot be parsed, by what it or the line above it contains. */
const ADVICE: readonly (readonly [sign: RegExp, advice: string])[] = [
  [/^```/m, 'remove the ``` of Markdown'],
  [/^\s*\/\//m, 'a comment begins with #, not with //'],
  [/\{\{/, 'if this is a template, render it first'],
  [/[“”‘’]/, 'write straight quotes instead of curly ones'],
  [/\u00a0/, 'write a plain space instead of the no-break space'],
  [/\0/, 'save the file as UTF-8'],
  [/\\'/, "write ' without the backslash"],
  [/[[,:]\s*-[,\]}]/, 'put the lone - in quotes'],
  [/["'[\]{},|>+-]#/, 'put a space before the # of a comment'],
  [/^ *[|>]/m, 'put the | or > on the line of its key'],
];

interface Failed {
  readonly part: Part;
  readonly source: string;
  /** The first line that was indented. A forgotten bracket or quote is often just above it. */
  readonly open: YAMLException | undefined;
  /** The line of the error, with its repairs. */
  readonly parsedLine: string | undefined;
}

function syntaxError(error: YAMLException, { part, source, open, parsedLine }: Failed): Error {
  const isAtEnd = error.reason === SHALLOW;
  const { line = 0, column = 0 } = (isAtEnd ? open : error)?.mark ?? {};
  const lines = part.text.split('\n');
  const written = lines[line] ?? '';
  const advice = ADVICE.find(([sign]) => sign.test(`${lines[line - 1] ?? ''}\n${written}`))?.[1];
  const hint =
    open && `a bracket or quote is still open on line ${part.line + (open.mark?.line ?? 0)}`;
  const causes = isAtEnd ? [hint] : [error.reason, hint, advice];
  const place = `${source}:${part.line + line}${written === parsedLine ? `:${column + 1}` : ''}`;
  return new ManifestError(`${place}: ${causes.filter(Boolean).join('; ')}`, { cause: error });
}
