/** A user's file is not valid text. The message begins with its place, such as `web.yaml:12`. */
export class EncodingError extends Error {}

/**
 * Decodes UTF-8, or UTF-16 with a byte-order mark, as PowerShell writes it. Drops the mark.
 * `source` is the name of the text in the message.
 * Errors: `EncodingError`.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const [valid = ''] = new TextDecoder(encoding).decode(bytes).split('\uFFFD', 1);
    const place = `${source}:${valid.split(/\r\n?|\n/).length}`;
    const message = `${place}: this line is not valid ${encoding}; save the file as UTF-8`;
    throw new EncodingError(message, { cause });
  }
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'UTF-16LE';
  return first === 0xfe && second === 0xff ? 'UTF-16BE' : 'UTF-8';
}
