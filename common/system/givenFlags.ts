import { parseArgs } from 'node:util';
import { errorMessage } from '../model/errorMessage.ts';
import { ok, type Result, refuse } from '../model/result.ts';

export type Environment = { readonly [name: string]: string | undefined };

/** Error that names an invalid flag and its allowed values. */
export class WrongFlag extends Error {}

export const mustBe = (name: string, what: string, given: string): WrongFlag =>
  new WrongFlag(`--${name} must be ${what}, not ${JSON.stringify(given)}`);

/** Access to the flags of a command line. Values are undefined for flags that were not given. */
export interface GivenFlags {
  has(name: string): boolean;
  text(name: string): string | undefined;
  /** Parses a whole number, using `otherwise` if the flag was not given. Throws `WrongFlag`. */
  number(name: string, least: number, most: number, otherwise?: string): number | undefined;
}

/**
 * Parses the flags that a usage text describes and passes them to `read`. In the usage text,
 * `--port N` takes a value and `--read-only` does not.
 * An error names the invalid flag; for `--help` it is the usage text.
 */
export function readFlags<Value>(
  usage: string,
  argv: readonly string[],
  read: (given: GivenFlags) => Value,
): Result<Value, string> {
  const options = optionsIn(usage);
  let values: { readonly [name: string]: unknown };
  try {
    values = parseArgs({ args: [...argv], options, strict: true, allowPositionals: false }).values;
  } catch (error) {
    const message = errorMessage(error);
    return refuse(`${withoutPasswords(message)}\n\n${usage}`);
  }
  if (values['help'] === true) return refuse(usage);
  const valueOf = (name: string): unknown => {
    if (!Object.hasOwn(options, name)) throw new Error(`the usage text has no --${name}`);
    return values[name];
  };
  const text = (name: string): string | undefined => valueOf(name) as string | undefined;
  try {
    return ok(
      read({
        has: (name) => valueOf(name) !== undefined,
        text,
        number: (name, least, most, otherwise) => {
          const digits = text(name) ?? otherwise;
          if (digits === undefined) return undefined;
          // `Number('')` would be 0.
          const value = /^[0-9]{1,9}$/.test(digits) ? Number(digits) : Number.NaN;
          if (value >= least && value <= most) return value;
          throw mustBe(name, `a whole number from ${least} to ${most}`, digits);
        },
      }),
    );
  } catch (error) {
    if (error instanceof WrongFlag) return refuse(error.message);
    throw error;
  }
}

function optionsIn(usage: string): { [name: string]: { readonly type: 'string' | 'boolean' } } {
  const options: ReturnType<typeof optionsIn> = { help: { type: 'boolean' } };
  for (const [, name = '', value] of usage.matchAll(/^ {2}--([a-z-]+)( [A-Z])?/gm))
    options[name] = { type: value === undefined ? 'boolean' : 'string' };
  return options;
}

const LOG_LEVELS: readonly string[] = ['trace', 'debug', 'info', 'warn', 'error'];

export function logLevelOf(given: GivenFlags, environment: Environment): string {
  const level = given.text('log-level') ?? environment['LOG_LEVEL'] ?? 'info';
  if (LOG_LEVELS.includes(level)) return level;
  throw mustBe('log-level (or LOG_LEVEL)', `one of ${LOG_LEVELS.join(', ')}`, level);
}

/** Whether the host is a loopback address, reachable only from this machine. */
export const isLoopback = (host: string): boolean => /^(127\.[0-9.]+|::1|localhost)$/.test(host);

/**
 * Removes passwords from URLs. Errors quote the command line, where a URL may appear in the wrong
 * place.
 */
export const withoutPasswords = (text: string): string =>
  text.replaceAll(/(:\/\/[^\s:@/]*):[^\s@]*@/g, '$1@');
