/** Control characters except tabs and line ends, and the marks that reorder text. */
const CONTROL = /(?![\t\n]|\r\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

const unicodeEscape = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

function visible(character: string): string {
  if (character === '\r') return '\\r';
  const code = character.charCodeAt(0);
  return code < 32 ? `^${String.fromCharCode(code + 64)}` : unicodeEscape(character);
}

/** Makes control characters visible, so that a terminal does not obey them. ESC becomes `^[`. */
export const escapeControls = (text: string): string => text.replace(CONTROL, visible);

/** Like `escapeControls`, and also turns line breaks and tabs into spaces. */
export const inOneLine = (text: string): string => escapeControls(text.replace(/[\r\n\t]+/g, ' '));

/** Returns data with each text in one line, so that no user's text adds lines to a report about it. */
export const withOneLineTexts = <T>(data: T): T =>
  JSON.parse(JSON.stringify(data), (_name, value: unknown) =>
    typeof value === 'string' ? inOneLine(value) : value,
  ) as T;

/** Returns JSON in which the control characters that `JSON.stringify` keeps are escaped too. */
export const jsonOf = (data: unknown, indent?: number): string =>
  JSON.stringify(data, null, indent).replace(CONTROL, unicodeEscape);

/** Writes progress, a warning or an error to standard error. */
export function printNote(text: string): void {
  process.stderr.write(`${escapeControls(text)}\n`);
}

/** Breaks text at spaces. A word that is longer than `width` stays whole, so it can be copied. */
export function wrap(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
