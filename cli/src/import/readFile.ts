import { closeSync, openSync, readSync } from 'node:fs';
import { boolYaml11Tag, CORE_SCHEMA, intCoreTag, loadAll, mergeTag, YAMLException } from 'js-yaml';
import { inputText } from '../inputText.ts';

const MAX_MIB = 32;
const MAX_BYTES = MAX_MIB * 2 ** 20;
const MAX_DEPTH = 100;
/** Maximum number of characters that aliases may add to a YAML file. */
const MAX_ALIASED = 4_000_000;

/**
 * Reads a text file; `-` is standard input. Accepts UTF-8 with or without a byte-order mark, UTF-16
 * (as PowerShell writes it) and Latin-1 (with a warning), and normalizes CRLF line endings.
 */
export function readText(file: string): string {
  return inputText(bytesOf(file), file).replace(/\r\n?/g, '\n');
}

/** Error messages for unreadable files, by error code. */
const UNREADABLE: { readonly [code: string]: string } = {
  ENOENT: 'there is no such file; paths are relative to the current directory',
  EISDIR: 'it is a folder; name the files in it',
  EACCES: 'you may not read this file',
};

function bytesOf(file: string): Uint8Array {
  try {
    if (file === '-') return readBounded(0);
    const descriptor = openSync(file, 'r');
    try {
      return readBounded(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new Error(`${file}: ${UNREADABLE[code] ?? message}`, { cause: error });
  }
}

/** Reads in chunks, because a pipe has no size that could be checked first. */
function readBounded(descriptor: number): Uint8Array {
  const chunks: Buffer[] = [];
  const buffer = Buffer.allocUnsafe(2 ** 16);
  for (let total = 0; total <= MAX_BYTES; ) {
    const length = readSync(descriptor, buffer);
    if (length === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(buffer.subarray(0, length)));
    total += length;
  }
  throw new Error(`it is larger than ${MAX_MIB} MiB; split it`);
}

/** Returns a parsed file, unless it is too deep or too large once its aliases are expanded. */
function bounded<T>(parsed: T, text: string, file: string): T {
  let left = text.length + MAX_ALIASED;
  const visit = (value: unknown, depth: number): void => {
    left -= typeof value === 'string' ? Math.max(1, value.length) : 1;
    if (left < 0)
      throw new Error(
        `${file}: too many aliases: they add more than ${MAX_ALIASED.toLocaleString('en')} characters; write the values out`,
      );
    if (depth > MAX_DEPTH)
      throw new Error(`${file}: it is nested more than ${MAX_DEPTH} levels deep`);
    if (typeof value !== 'object' || value === null) return;
    const members: readonly unknown[] = Array.isArray(value) ? value : Object.entries(value).flat();
    for (const member of members) visit(member, depth + 1);
  };
  visit(parsed, 0);
  return parsed;
}

/** Parses JSON. Errors include the file name, line and column. */
export function parseJson(text: string, file: string): unknown {
  try {
    return bounded<unknown>(JSON.parse(text), text, file);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const mistake = commonMistake(text);
    const { message } = error;
    const position = mistake?.position ?? /at position (\d+)/.exec(message)?.[1];
    const where = position === undefined ? '' : placeOf(text, Number(position));
    const what = message.replace(/ in JSON at position.*| \(line \d+ column \d+\)$/, '');
    throw new Error(`${file}${where}: ${mistake?.advice ?? `invalid JSON: ${what}`}`, {
      cause: error,
    });
  }
}

/** Common mistakes in JSON, by the text that shows them outside a string. */
const MISTAKES: { readonly [text: string]: string } = {
  ',': 'a comma before a closing bracket is not valid JSON; remove it',
  '“': 'curly quotes are not valid JSON; write " instead',
  '/': 'a comment is not valid JSON; remove it',
};

function commonMistake(text: string): { position: number; advice: string } | undefined {
  // A pattern for a whole string would overflow the stack on a string with millions of escapes.
  let isInString = false;
  for (const match of text.matchAll(/(?:\\.){1,1000}|"|,(?=\s*[}\]])|“|(?<!\S)\/(?=[/*])/g)) {
    if (match[0] === '"') isInString = !isInString;
    const advice = isInString ? undefined : MISTAKES[match[0]];
    if (advice !== undefined) return { position: match.index, advice };
  }
  return undefined;
}

function placeOf(text: string, position: number): string {
  const lines = text.slice(0, position).split('\n');
  return `:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}`;
}

/** YAML as kubectl reads it: `0644` is octal, `yes` is true, `<<` merges. */
const KUBE_SCHEMA = CORE_SCHEMA.withTags(mergeTag, boolYaml11Tag, {
  ...intCoreTag,
  resolve: (source, isExplicit, tagName) =>
    /^0[0-7]+$/.test(source)
      ? Number.parseInt(source, 8)
      : intCoreTag.resolve(source, isExplicit, tagName),
});

/** All documents of a YAML or JSON file. */
export function parseYaml(text: string, file: string): readonly unknown[] {
  try {
    return bounded(loadAll(text, { schema: KUBE_SCHEMA, maxDepth: MAX_DEPTH }), text, file);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const place =
      error.mark === undefined ? '' : `:${error.mark.line + 1}:${error.mark.column + 1}`;
    throw new Error(`${file}${place}: ${error.reason}`, { cause: error });
  }
}
