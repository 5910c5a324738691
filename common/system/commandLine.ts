/** Parses the command line of a program from its table of flags, and prints its usage text. */
import { parseArgs } from 'node:util';
import { errorMessage } from '../model/errorMessage.ts';
import { type Result, refuse } from '../model/result.ts';
import type { FlagType } from './flagTypes.ts';
import { programVersion } from './programVersion.ts';

export type Environment = { readonly [name: string]: string | undefined };

export interface Flag {
  readonly type: FlagType<unknown>;
  readonly help: string;
  /** Environment variable that is read if the flag is not given. */
  readonly variable?: string;
  /**
   * Value to use if neither the flag nor its environment variable is set. It is parsed in the same
   * way as a given value.
   */
  readonly default?: string | number | boolean;
  /** Help text that describes the default behaviour of a flag that has no fixed default value. */
  readonly fallback?: string;
  readonly required?: true;
}

/** Flags by name, without the leading dashes. */
export type FlagTable = { readonly [name: string]: Flag };

export interface Command<Table extends FlagTable = FlagTable> {
  readonly name: string;
  /** Usage lines, without the command's name. */
  readonly synopsis: readonly string[];
  readonly description: string;
  readonly flags: Table;
  readonly takesOperands?: true;
  /**
   * Prefix that gives every flag an environment variable. With `MEZZO_`, `--report-url` can also be
   * set as MEZZO_REPORT_URL.
   */
  readonly variablePrefix?: string;
  /** Whether an empty value turns off a flag that has no default. */
  readonly emptyIsUnset?: true;
}

type CamelCase<Name> = Name extends `${infer Head}-${infer Tail}`
  ? `${Head}${Capitalize<CamelCase<Tail>>}`
  : Name;

/** The parsed flags of a table: `--http-port` is the field `httpPort`. */
export type FlagValues<Table extends FlagTable> = {
  readonly [Name in keyof Table as CamelCase<Name>]: Table[Name] extends
    | { readonly default: unknown }
    | { readonly required: true }
    | { readonly type: FlagType<boolean> }
    ? NonNullable<ReturnType<Table[Name]['type']['parse']>>
    : ReturnType<Table[Name]['type']['parse']>;
};

/**
 * Parses a command line. An error message names the flag and its allowed values, and never contains
 * a password.
 */
export type Parser<Settings> = (
  args: readonly string[],
  environment?: Environment,
) => Result<Settings, string>;

/**
 * Creates the parser of a command. The order of precedence is flag, environment variable, default.
 * `toSettings` checks the rules that involve several flags.
 */
export function parserOf<Table extends FlagTable, Settings>(
  command: Command<Table>,
  toSettings: (
    flags: FlagValues<Table>,
    environment: Environment,
    operands: readonly string[],
  ) => Result<Settings, string>,
): Parser<Settings> {
  return (args, environment = {}) => {
    const given = split(command, args);
    if (!given.ok) return given;
    const values: Record<string, unknown> = {};
    for (const [name, flag] of flagsOf(command)) {
      const text = given.value.flags[name]?.toString();
      const value = readFlag({ command, name, flag }, text, environment);
      if (!value.ok) return value;
      values[name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())] = value.value;
    }
    return toSettings(values as FlagValues<Table>, environment, given.value.operands);
  };
}

/**
 * Returns a command's flags as name and flag pairs, adding the environment variable names derived
 * from `variablePrefix`.
 */
export const flagsOf = ({ flags, variablePrefix }: Command): (readonly [string, Flag])[] =>
  Object.entries(flags).map(([name, flag]) => [
    name,
    variablePrefix === undefined
      ? flag
      : { variable: `${variablePrefix}${name.replaceAll('-', '_').toUpperCase()}`, ...flag },
  ]);

const isSwitch = (flag: Flag): boolean => flag.type.placeholder === undefined;

function split(command: Command, args: readonly string[]) {
  const options = Object.fromEntries(
    flagsOf(command).map(
      ([name, flag]) => [name, { type: isSwitch(flag) ? 'boolean' : 'string' }] as const,
    ),
  );
  try {
    const allowPositionals = command.takesOperands === true;
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals });
    return { ok: true, value: { flags: values, operands: positionals } } as const;
  } catch (error) {
    return { ok: false, refusal: withoutPasswords(errorMessage(error)) } as const;
  }
}

function readFlag(
  { command, name, flag }: { command: Command; name: string; flag: Flag },
  given: string | undefined,
  environment: Environment,
): Result<unknown, string> {
  const { type, variable } = flag;
  if (isSwitch(flag)) return { ok: true, value: given !== undefined };
  const inVariable = variable === undefined ? undefined : environment[variable];
  const text = given ?? inVariable ?? flag.default?.toString();
  if (flag.required && !text)
    return refuse(`--${name} is missing${variable ? `; give it or set ${variable}` : ''}`);
  if (text === undefined || (text === '' && command.emptyIsUnset && flag.default === undefined))
    return { ok: true, value: undefined };
  const value = type.parse(text);
  if (value !== undefined) return { ok: true, value };
  const source = given === undefined ? ` (from ${variable})` : '';
  const found = type.isSecret ? '' : `, not ${JSON.stringify(withoutPasswords(text))}`;
  return refuse(`--${name}${source} must be ${type.expected}${found}`);
}

/**
 * Removes passwords from URLs. Error messages quote the command line, which may contain a misplaced
 * URL with a password.
 */
const withoutPasswords = (text: string): string =>
  text.replaceAll(/(:\/\/[^\s:@/]*):[^\s@]*@/g, '$1@');

/** The flag as it is typed, such as `--http-port N`. */
export const signatureOf = (name: string, { type }: Flag): string =>
  `--${name} ${type.placeholder ?? ''}`.trimEnd();

const HELP_COLUMN = 32;
const HELP_LINE = /\S.{0,67}(?= |$)|\S+/g;

export function usageOf(command: Command): string {
  const calls = command.synopsis.map((call) => `${command.name} ${call}`).join('\n       ');
  const flags = flagsOf(command).map(([name, flag]) => {
    const byDefault = flag.fallback ?? flag.default;
    const notes = [
      flag.required && 'required',
      flag.type.bounds,
      byDefault !== undefined && `default: ${byDefault}`,
      flag.variable && `$${flag.variable}`,
    ].filter(Boolean);
    const help = notes.length === 0 ? flag.help : `${flag.help} (${notes.join('; ')})`;
    const lines = help.match(HELP_LINE) ?? [];
    const signature = `  ${signatureOf(name, flag)} `.padEnd(HELP_COLUMN);
    return `${signature}${lines.join(`\n${' '.repeat(HELP_COLUMN)}`)}\n`;
  });
  return `usage: ${calls}\n\n${command.description}\n\n${flags.join('')}`;
}

/**
 * Runs a command with the settings from its command line, and returns its exit code. The command is
 * not run for `--help` and `--version` (code 0) or for invalid flags (code 2).
 */
export async function runCommand<Settings>(
  command: Command,
  args: readonly string[],
  steps: {
    readonly parse: Parser<Settings>;
    readonly run: (settings: Settings) => Promise<number>;
    readonly environment?: Environment;
  },
): Promise<number> {
  if (args.includes('--version') || args.includes('--help')) {
    process.stdout.write(args.includes('--version') ? `${programVersion()}\n` : usageOf(command));
    return 0;
  }
  const settings = steps.parse(args, steps.environment ?? process.env);
  if (settings.ok) return await steps.run(settings.value);
  process.stderr.write(`${command.name}: ${settings.refusal}\n--help lists the flags.\n`);
  return 2;
}
