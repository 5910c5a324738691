import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type CommandEntry, UsageError } from './command.ts';
import { packageFile } from './packageFile.ts';

/**
 * Minimum Node version for the programs that `continueAs` starts. It is the version that the
 * operator needs.
 */
const MIN_NODE = { major: 22, minor: 19 } as const;

/** Returns an error message if this Node version is too old to run `what`; otherwise undefined. */
export function tooOldFor(what: string, version: string): string | undefined {
  const [major = 0, minor = 0] = version.replace(/^v/, '').split('.').map(Number);
  const { major: minMajor, minor: minMinor } = MIN_NODE;
  if (major > minMajor || (major === minMajor && minor >= minMinor)) return undefined;
  return `${what} needs Node ${minMajor}.${minMinor} or newer, and this is ${version}; the other commands work with this version`;
}

interface Program {
  /** The command's name, without `mezzo`. */
  readonly command: string;
  /** Path of the entry file in a checkout. */
  readonly source: string;
  /** Name of the bundle in an installed package. */
  readonly bundle: string;
  /** Arguments to put before the user's arguments. */
  readonly words?: readonly string[];
  /** Returns the reason why the program cannot run here, if any. */
  readonly obstacle: () => string | undefined;
}

export function programFile({ source, bundle }: Pick<Program, 'source' | 'bundle'>): URL {
  const checkout = packageFile(source);
  return existsSync(checkout) ? checkout : packageFile(`local-cluster/programs/${bundle}.mjs`);
}

/** Hands control to another program, which parses its own options and sets the exit code. */
export const continueAs =
  ({ command, source, bundle, words = [], obstacle }: Program): CommandEntry['run'] =>
  async ({ args, options }) => {
    const [unsupported] = Object.keys(options);
    if (unsupported !== undefined)
      throw new UsageError(
        `mezzo ${command} takes no --${unsupported}; see mezzo ${command} --help`,
      );
    const reason = obstacle();
    if (reason !== undefined) throw new Error(reason);
    const program = programFile({ source, bundle });
    process.argv = [process.execPath, fileURLToPath(program), ...words, ...args];
    await import(program.href);
    return { text: '', data: undefined, exitCode: Number(process.exitCode ?? 0) };
  };
