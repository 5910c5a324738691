/* oxlint-disable no-control-regex -- this file searches for control characters */
export interface TextPart {
  readonly text: string;
  /** `ansi1` to `ansi7` are terminal colours, `control` is a visible control character. */
  readonly kind?: string;
}

const SIGNS =
  /\x1b\[([\d;]*)m|\x1b\[[\d;?]*[A-Za-z]|([\x00-\x08\x0b-\x1f\x7f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069])/g;

interface Style {
  readonly colour: number;
  readonly isBold: boolean;
}
const PLAIN: Style = { colour: 0, isBold: false };

function styled(style: Style, codes: string): Style {
  let { colour, isBold } = style;
  for (const text of codes.split(';')) {
    const code = Number(text);
    if (code === 0) [colour, isBold] = [0, false];
    else if (code === 1) isBold = true;
    else if (code === 22) isBold = false;
    else if (code === 39) colour = 0;
    else if ((code >= 31 && code <= 37) || (code >= 91 && code <= 97)) colour = code % 10;
  }
  return { colour, isBold };
}

const kindOf = ({ colour, isBold }: Style): string =>
  [colour === 0 ? '' : `ansi${colour}`, isBold ? 'strong' : '']
    .filter((name) => name !== '')
    .join(' ');

/**
 * Returns the visible form of a control character: its Unicode symbol or, for a character that
 * changes the text direction, its code point.
 */
function picture(sign: string): string {
  const code = sign.charCodeAt(0);
  if (code < 0x20) return String.fromCharCode(0x2400 + code);
  return code === 0x7f ? '␡' : `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
}

/**
 * Splits a log line into parts: terminal colours become kinds, and control characters become
 * visible.
 */
export function textParts(line: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  let style = PLAIN;
  let from = 0;
  const add = (text: string, kind: string): void => {
    if (text !== '') parts.push(kind === '' ? { text } : { text, kind });
  };
  for (const match of line.matchAll(SIGNS)) {
    add(line.slice(from, match.index), kindOf(style));
    const [all, codes, sign] = match;
    if (codes !== undefined) style = styled(style, codes);
    if (sign !== undefined) add(picture(sign), 'control');
    from = match.index + all.length;
  }
  add(line.slice(from), kindOf(style));
  return parts;
}
