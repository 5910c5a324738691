import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { boolYaml11Tag, CORE_SCHEMA, intCoreTag, loadAll, mergeTag, YAMLException } from 'js-yaml';

const LATIN_1 = 'windows-1252';

/**
 * Reads a text file; `-` is standard input. Accepts UTF-8 with or without a byte-order mark, UTF-16
 * (as PowerShell writes it) and Latin-1 (with a warning), and normalizes CRLF line endings.
 */
export function readText(file: string): string {
  const bytes = bytesOf(file);
  if (encodingOf(bytes) === LATIN_1)
    process.stderr.write(`${file}: it is not UTF-8, so it is read as Latin-1\n`);
  return decode(bytes).replace(/\r\n?/g, '\n');
}

/** Error messages for unreadable files, by error code. */
const UNREADABLE: { readonly [code: string]: string } = {
  ENOENT: 'there is no such file; paths are relative to the current directory',
  EISDIR: 'it is a folder; name the files in it',
  EACCES: 'you may not read this file',
};

function bytesOf(file: string): Uint8Array {
  try {
    return readFileSync(file === '-' ? 0 : file);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new Error(`${file}: ${UNREADABLE[code] ?? message}`, { cause: error });
  }
}

function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return isUtf8(bytes) ? 'utf-8' : LATIN_1;
}

export const decode = (bytes: Uint8Array): string =>
  new TextDecoder(encodingOf(bytes)).decode(bytes); // drops the byte-order mark

/** Parses JSON. Errors include the file name, line and column. */
export function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const comma = trailingComma(text);
    const { message } = error as Error;
    const position = comma ?? /at position (\d+)/.exec(message)?.[1];
    const where = position === undefined ? '' : placeOf(text, Number(position));
    const what = message.replace(/ in JSON at position.*| \(line \d+ column \d+\)$/, '');
    throw new Error(
      `${file}${where}: ${comma === undefined ? `invalid JSON: ${what}` : 'a comma before a closing bracket is not valid JSON; remove it'}`,
      { cause: error },
    );
  }
}

/** Returns the position of a trailing comma, which is the most common mistake. */
function trailingComma(text: string): number | undefined {
  for (const match of text.matchAll(/"(?:[^"\\]|\\.)*"|,(?=\s*[}\]])/g))
    if (match[0] === ',') return match.index;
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
    return loadAll(text, { schema: KUBE_SCHEMA });
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const place =
      error.mark === undefined ? '' : `:${error.mark.line + 1}:${error.mark.column + 1}`;
    throw new Error(`${file}${place}: ${error.reason}`, { cause: error });
  }
}
