import type { Cluster } from './cluster.ts';
import type { TableStyle } from './table.ts';

/** Result of a command: `text` for humans, `data` for `--output`. */
export interface Answer {
  readonly text: string;
  readonly data: unknown;
  /** Whether part of the command failed, which makes the exit code 1. */
  readonly failed?: boolean;
  /** Exit code of the program that the command ran. */
  readonly exitCode?: number;
}

/** A command's option values, keyed by long option name. */
export type Options = { readonly [name: string]: string | boolean | readonly string[] | undefined };

export interface Call {
  readonly cluster: Cluster;
  readonly args: readonly string[];
  readonly options: Options;
  readonly now: Date;
  readonly style?: TableStyle;
}

/** A command-line option. The value of a repeatable option is a list. */
export type OptionEntry = readonly [flags: string, does: string, how?: 'repeatable'];

/** The output option that every command accepts, in addition to the kubectl options. */
export const OUTPUT: OptionEntry = [
  '-o, --output <format>',
  'json or yaml, for programs; wide for all columns; name for KIND/NAME, in lists of objects',
];

export const NO_HEADERS: OptionEntry = ['--no-headers', 'prints only the rows of the table'];

/** One row of the table of commands. */
export interface CommandEntry {
  /** The command's name and arguments, such as `job scale <job> <instances>`. */
  readonly usage: string;
  readonly does: string;
  readonly options?: readonly OptionEntry[];
  /** Further values of `--output`, for which the command formats its `text` itself. */
  readonly formats?: readonly string[];
  /** Whether `--output` names a file that the command writes, instead of a format. */
  readonly outputIsFile?: boolean;
  /**
   * Whether this command runs when the user types only the group name. For example, `role` runs
   * `role tree`.
   */
  readonly isDefault?: boolean;
  /**
   * Whether the command parses its own options, including `--help`. It then accepts none of the
   * common options.
   */
  readonly readsOwnOptions?: boolean;
  /**
   * Runs the command. Returns undefined if the command has already printed its own output, as the
   * logs command does.
   */
  readonly run: (call: Call) => Promise<Answer | undefined>;
}

/** Returns the name of a command with its groups, without its arguments. */
export const commandWords = ({ usage }: CommandEntry): readonly string[] =>
  usage.split(' ').filter((word) => /^\w/.test(word));

/** The command line is wrong; no request was sent. */
export class UsageError extends Error {}

/** Wraps several objects in a List that `kubectl apply` accepts. */
export const listOf = (items: readonly unknown[]): object => ({
  apiVersion: 'v1',
  kind: 'List',
  items,
});
