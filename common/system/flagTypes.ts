/** The kinds of values that flags take. */
import { isIP } from 'node:net';

export interface FlagType<Value> {
  /** Name of the value in the usage text. If absent, the flag is a switch and takes no value. */
  readonly placeholder?: string;
  /** Completes the sentence "--flag must be …". */
  readonly expected?: string;
  /**
   * Short description of the allowed values, for the usage text and the reference documentation.
   */
  readonly bounds?: string;
  /** Whether the value may contain a password, so that errors must not repeat it. */
  readonly isSecret?: boolean;
  /** Returns undefined if the text is invalid. */
  readonly parse: (text: string) => Value | undefined;
}

/** A flag without a value: true if it is given. */
export const SWITCH: FlagType<boolean> = { parse: () => true };

export const text = (placeholder: string): FlagType<string> => ({
  placeholder,
  parse: (given) => given,
});

/** A text that must pass a test. */
export const matching = (
  placeholder: string,
  expected: string,
  isValid: (given: string) => boolean,
): FlagType<string> => ({
  placeholder,
  expected,
  parse: (given) => (isValid(given) ? given : undefined),
});

/** A comma-separated list. Empty entries are dropped. */
export const list = (entry: string): FlagType<readonly string[]> => ({
  placeholder: `${entry},${entry}`,
  parse: (given) => given.split(',').filter((part) => part !== ''),
});

export const integer = (min: number, max: number): FlagType<number> => ({
  placeholder: 'N',
  expected: `a whole number from ${min} to ${max}`,
  bounds: `${min} to ${max}`,
  parse: (given) => {
    // `Number` alone would accept "" and "1e3".
    const value = /^[0-9]{1,9}$/.test(given) ? Number(given) : Number.NaN;
    return value >= min && value <= max ? value : undefined;
  },
});

export const oneOf = <const Choice extends string>(
  placeholder: string,
  choices: readonly Choice[],
): FlagType<Choice> => ({
  placeholder,
  expected: `one of ${choices.join(', ')}`,
  bounds: choices.join(', '),
  parse: (given) => choices.find((choice) => choice === given),
});

export const someOf = (entry: string, choices: readonly string[]): FlagType<readonly string[]> => ({
  ...list(entry),
  expected: `some of ${choices.join(', ')}, separated by commas`,
  bounds: choices.join(', '),
  parse: (given) => {
    const names = list(entry).parse(given);
    return names?.every((name) => choices.includes(name)) ? names : undefined;
  },
});

export const BOOLEAN: FlagType<boolean> = {
  ...oneOf('BOOL', ['true', 'false']),
  parse: (given) => (given === 'true' || given === 'false' ? given === 'true' : undefined),
};

const MAX_PORT = 65_535;
export const PORT = integer(1, MAX_PORT);
export const PORT_OR_ZERO = integer(0, MAX_PORT);
export const NAME = text('NAME');
export const PATH = text('PATH');

/** Trailing slashes are removed. */
export const ABSOLUTE_PATH: FlagType<string> = {
  placeholder: 'PATH',
  expected: 'an absolute path',
  parse: (given) => (given.startsWith('/') ? given.replace(/(?<=.)\/+$/, '') : undefined),
};

export const IP_ADDRESS = matching(
  'IP',
  'an IP address, such as 127.0.0.1',
  (given) => isIP(given) !== 0,
);

export const HTTP_URL: FlagType<string> = {
  placeholder: 'URL',
  expected: 'an http:// or https:// address',
  parse: (given) => {
    const url = URL.parse(given);
    return url?.protocol === 'http:' || url?.protocol === 'https:' ? url.href : undefined;
  },
};

/** Whether the host is a loopback address, reachable only from this machine. */
export const isLoopback = (host: string): boolean => /^(127\.[0-9.]+|::1|localhost)$/.test(host);

/** Flags that the operator, the journal server and the console have in common. */
export const SERVER_FLAGS = {
  'tls-dir': {
    type: PATH,
    help: 'Serve HTTPS with tls.crt and tls.key from this folder. Changed files are reloaded.',
  },
  'log-level': {
    type: oneOf('LEVEL', ['trace', 'debug', 'info', 'warn', 'error']),
    variable: 'LOG_LEVEL',
    default: 'info',
    help: 'Lowest level that is logged.',
  },
} as const;

export const PORT_RANGE: FlagType<{ readonly begin: number; readonly end: number }> = {
  placeholder: 'BEGIN-END',
  expected: 'a range such as 20000-29999',
  parse: (given) => {
    const match = /^([0-9]{1,5})-([0-9]{1,5})$/.exec(given);
    const [begin, end] = [Number(match?.[1]), Number(match?.[2])];
    return begin >= 1 && begin <= end && end <= MAX_PORT ? { begin, end } : undefined;
  },
};

/** Parses `HOST:PORT`. Removes the brackets from an IPv6 address such as `[::1]:5050`. */
export const HOST_AND_PORT: FlagType<{ readonly host: string; readonly port: number }> = {
  placeholder: 'HOST:PORT',
  expected: 'HOST:PORT such as 127.0.0.1:5050',
  parse: (given) => {
    const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):([0-9]{1,5})$/.exec(given);
    const [host, port] = [match?.[1] ?? match?.[2], PORT.parse(match?.[3] ?? '')];
    return host === undefined || port === undefined ? undefined : { host, port };
  },
};
