import { ValueError } from './values.ts';

/** Maximum nesting of brackets, of objects, and of `{{names}}` that refer to other names. */
export const MAX_DEPTH = 50;

/** Maximum length of a string. Linux passes no longer argument to a program. */
const MAX_TEXT_LENGTH = 128 * 1024;

const MAX_VALUES = 2_000_000;

/** This many characters of text count as one value. */
const CHARACTERS_PER_VALUE = 32;

/**
 * Limits the work for one file with its includes. The size of the file is no such limit: each line
 * `a = a + a` doubles a value.
 */
export class Budget {
  #left = MAX_VALUES;

  spend(values: number): void {
    this.#left -= values;
    if (this.#left < 0)
      throw new ValueError(
        `the file expands to more than ${MAX_VALUES.toLocaleString('en')} values: split it`,
      );
  }

  spendCharacters(length: number): void {
    this.spend(1 + length / CHARACTERS_PER_VALUE);
  }

  /** Accounts for a new string, and returns it. */
  text(text: string): string {
    if (text.length > MAX_TEXT_LENGTH)
      throw new ValueError(`a string has more than ${MAX_TEXT_LENGTH} characters: shorten it`);
    this.spendCharacters(text.length);
    return text;
  }
}
