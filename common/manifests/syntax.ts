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

/**
 * js-yaml follows YAML 1.2, which forbids some forms that kubectl accepts. Each row rewrites one of
 * them into a form with the same value. `\0` marks the place in the line at which js-yaml stopped.
 */
const REPAIRS: readonly (readonly [reason: RegExp, found: RegExp, replacement: string])[] = [
  // A `]` below its key, or a quoted text that goes on at the margin.
  [new RegExp(SHALLOW), /^(?=\s*\0)/, ' '.repeat(40)],
  // A tab between the items in brackets.
  [new RegExp(SHALLOW), /\t(?=\s*\0)/, ' '],
  // `[cat, -]`
  [/missed comma|expected the node content/, /\0-(?=[,\]}])/, '"-"'],
  // `"it\'s"`
  [/unknown escape/, /\\\0'/, "'"],
  // `"text"# comment` and `|# comment`
  [/line break is expected/, /\0#/, ' #'],
  [/./, /(?<=["'[\]{},])\0#/, ' #'],
];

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
      if (error.reason === SHALLOW) open ??= error;
      const { line = 0, column = 0 } = error.mark ?? {};
      const repair =
        repaired(lines[line] ?? '', column, error.reason) ?? indentedHeader(lines, line);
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

function repaired(line: string, column: number, reason: string): string | undefined {
  const marked = `${line.slice(0, column)}\0${line.slice(column)}`;
  const [, found, replacement = ''] =
    REPAIRS.find(([cause, form]) => cause.test(reason) && form.test(marked)) ?? [];
  return found && marked.replace(found, replacement).replace('\0', '');
}

/** A key or a `-` whose value is not on its line. The group is what stands to the left of it. */
const AWAITS_VALUE = /^( *(?:- +)*)(?:-|[^#\s].*?:)(?:\s+[&!]\S*)*(?:\s+#.*|\s*)$/;

/**
 * kubectl accepts the `|` or `>` of a block scalar below its key, at the key's margin. Unlike the
 * rows of `REPAIRS`, this depends on the line above: after a value, the same line is a mistake.
 */
function indentedHeader(lines: readonly string[], line: number): string | undefined {
  const header = lines[line] ?? '';
  const margin = /^ *(?=[|>])/.exec(header)?.[0];
  if (margin === undefined) return undefined;
  const above = lines.slice(0, line).findLast((text) => /^\s*[^#\s]/.test(text)) ?? '';
  return AWAITS_VALUE.exec(above)?.[1]?.length === margin.length ? ` ${header}` : undefined;
}

/** Advice for a line that cannot be parsed, by what it or the line above it contains. */
const ADVICE: readonly (readonly [sign: RegExp, advice: string])[] = [
  [/^```/m, 'remove the ``` of Markdown'],
  [/^\s*\/\//m, 'a comment begins with #, not with //'],
  [/\{\{/, 'if this is a template, render it first'],
  [/[“”‘’]/, 'write straight quotes instead of curly ones'],
  [/\u00a0/, 'write a plain space instead of the no-break space'],
  [/\0/, 'save the file as UTF-8'],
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
