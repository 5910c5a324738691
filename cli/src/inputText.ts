import { decodeText, encodingOf, LATIN_1 } from '../../common/system/decodeText.ts';
import { printNote } from './terminal.ts';

/** Decodes a file or the standard input, and warns if the encoding is only a guess. */
export function inputText(bytes: Uint8Array, source: string): string {
  if (encodingOf(bytes) === LATIN_1)
    printNote(`${source}: it is not UTF-8, so it is read as Latin-1`);
  return decodeText(bytes);
}
