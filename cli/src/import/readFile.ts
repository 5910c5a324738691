import { MAX_DEPTH } from '../../../common/manifests/syntax.ts';

/** Returns a parsed file, unless it is too deep. */
function bounded(parsed: unknown, file: string, depth = 0): unknown {
  if (depth > MAX_DEPTH)
    throw new Error(`${file}: it is nested more than ${MAX_DEPTH} levels deep`);
  if (typeof parsed === 'object' && parsed !== null)
    for (const member of Object.values(parsed)) bounded(member, file, depth + 1);
  return parsed;
}

/** Parses JSON. Errors include the file name, line and column. */
export function parseJson(text: string, file: string): unknown {
  try {
    return bounded(JSON.parse(text), file);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const mistake = commonMistake(text);
    const { message } = error;
    const stated = /at position (\d+)/.exec(message)?.[1];
    const position = mistake?.position ?? (stated ? Number(stated) : firstUnexpected(text));
    const where = placeOf(text, position);
    const what = message.replace(
      / in JSON at position.*| \(line \d+ column \d+\)$|(?<=^Unexpected token '.'),.*/s,
      '',
    );
    throw new Error(`${file}${where}: ${mistake?.advice ?? `invalid JSON: ${what}`}`, {
      cause: error,
    });
  }
}

/**
 * Finds the unexpected token for which `JSON.parse` gives no position, such as `NaN`: it ends the
 * shortest beginning of the text that has this error. Returns the text's end if there is none.
 */
function firstUnexpected(text: string): number {
  let [low, high] = [0, text.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (hasUnexpectedToken(text.slice(0, middle + 1))) high = middle;
    else low = middle + 1;
  }
  return low;
}

function hasUnexpectedToken(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    return String(error).endsWith('is not valid JSON');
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
