import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { type Result, refuse } from '../../common/model/result.ts';

export interface Flag {
  readonly default?: string;
  readonly help: string;
}

export type Environment = { readonly [name: string]: string | undefined };

/** Error for an invalid flag. The message names the flag, its value and the expected values. */
export class BadFlag extends Error {}

/**
 * Reads a program's flags. Each flag can also be set by an environment variable; the flag takes
 * precedence.
 */
export class FlagReader<Name extends string> {
  readonly #flags: Readonly<Record<Name, Flag>>;
  readonly #given: Environment;
  readonly #env: Environment;

  constructor(flags: Readonly<Record<Name, Flag>>, args: readonly string[], env: Environment) {
    this.#flags = flags;
    this.#given = given(Object.keys(flags), args);
    this.#env = env;
  }

  text(name: Name): string | undefined {
    const value = this.#given[name] ?? this.#env[variableOf(name)] ?? this.#flags[name].default;
    return value === '' ? undefined : value;
  }

  integer(name: Name, min: number, max: number): number {
    const value = this.text(name) ?? '';
    const parsed = Number(value);
    if (!/^[0-9]{1,9}$/.test(value) || parsed < min || parsed > max) {
      throw new BadFlag(`--${name} is "${value}"; it takes a whole number from ${min} to ${max}`);
    }
    return parsed;
  }

  /** Reads an absolute path and strips trailing slashes. */
  path(name: Name): string {
    const value = this.text(name) ?? '';
    if (!value.startsWith('/')) {
      throw new BadFlag(`--${name} is "${value}"; it takes an absolute path`);
    }
    return value.replace(/(?<=.)\/+$/, '');
  }

  oneOf<Choice extends string>(name: Name, choices: readonly Choice[]): Choice {
    const value = this.text(name);
    const choice = choices.find((candidate) => candidate === value);
    if (choice === undefined) {
      throw new BadFlag(`--${name} is "${value ?? ''}"; it takes one of ${choices.join(', ')}`);
    }
    return choice;
  }

  /** Source: Kubernetes object names, RFC 1123 subdomain. */
  nodeName(name: Name): string {
    const value = this.text(name);
    if (value === undefined) {
      throw new BadFlag(
        `--${name} is missing; give the name of the Node (or set ${variableOf(name)})`,
      );
    }
    if (!/^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(value)) {
      throw new BadFlag(
        `--${name} is "${value}"; it takes the name of a Node: a-z, 0-9, "-" and "."`,
      );
    }
    return value;
  }

  url(name: Name): string | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    const url = URL.parse(value);
    if (url === null || !['http:', 'https:'].includes(url.protocol)) {
      throw new BadFlag(`--${name} is "${value}"; it takes an http:// or https:// address`);
    }
    return url.href;
  }
}

/** Returns the result of `read`, or the error message if a flag is invalid. */
export function readFlags<Value>(read: () => Value): Result<Value, string> {
  try {
    return { ok: true, value: read() };
  } catch (error) {
    if (error instanceof BadFlag) return refuse(error.message);
    throw error;
  }
}

export function helpOf(program: string, flags: { readonly [name: string]: Flag }): string {
  const lines = Object.entries(flags).map(([name, flag]) => {
    const byDefault = flag.default === undefined ? '' : ` (default ${flag.default})`;
    return `  --${name.padEnd(22)} ${flag.help}${byDefault}`;
  });
  return `usage: node ${program} --node <name> [flags]\n${lines.join('\n')}\nEach flag is also an environment variable: --report-url is MEZZO_REPORT_URL, --node is MEZZO_NODE_NAME.`;
}

function given(names: readonly string[], args: readonly string[]): Environment {
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' as const }]));
  try {
    return parseArgs({ args: [...args], options, allowPositionals: false }).values;
  } catch (error) {
    throw new BadFlag(errorMessage(error));
  }
}

const variableOf = (name: string): string =>
  name === 'node' ? 'MEZZO_NODE_NAME' : `MEZZO_${name.replaceAll('-', '_').toUpperCase()}`;
