import { byteString, InspectionError } from './script.ts';

// A file's name is any bytes. Users see and type it as text in which `\xNN` is one byte, and `\\` is
// a backslash. That text is safe in a terminal, and different names have different texts.

/** One UTF-8 sequence, or else one byte. */
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]/g;
/** Control characters, invisible ones, and the replacement for invalid UTF-8. */
const UNPRINTABLE = /[\p{C}\p{Z}\ufffd]/u;
const MAX_PATH_BYTES = 4096;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

function sequenceText(sequence: string): string {
  const bytes = Uint8Array.from(sequence, (byte) => byte.charCodeAt(0));
  const text = decoder.decode(bytes);
  if (!UNPRINTABLE.test(text)) return text;
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}

/** Returns the text of a path or name, which is given as a `byteString`. */
export const pathText = (bytes: string): string =>
  bytes
    .replaceAll('\\', '\\\\')
    .replace(SEQUENCE, sequenceText)
    .replace(/(?<=^|\/) | (?=$|\/)/g, '\\x20');

/** Converts the text of a path for `printf %b`, because exec carries only valid UTF-8. */
export function pathArgument(text: string): string {
  const bytes = byteString(new TextEncoder().encode(text)).replace(
    /\\\\|\\x([\da-fA-F]{2})/g,
    (_escape, hex: string | undefined) =>
      hex === undefined ? '\\' : String.fromCharCode(Number.parseInt(hex, 16)),
  );
  if (bytes.includes('\0') || bytes.length > MAX_PATH_BYTES)
    throw new InspectionError(`a path has at most ${MAX_PATH_BYTES} bytes, and no \\x00`);
  return bytes.replace(
    /[^\w./-]/g,
    (byte) => `\\0${byte.charCodeAt(0).toString(8).padStart(3, '0')}`,
  );
}

/** The name under which a download is saved. Windows takes a backslash for a separator. */
export const downloadName = (path: string): string =>
  path.slice(path.lastIndexOf('/') + 1).replaceAll('\\', '_');
