import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type CommandEntry, UsageError } from './command.ts';
import { packageFile } from './packageFile.ts';

/** The operator's, which all these programs need. */
const OLDEST_NODE = { major: 22, minor: 19 } as const;

/** Why `what` cannot run with this version of Node, and what to do; undefined when it can. */
export function tooOldFor(what: string, version: string): string | undefined {
  const [major = 0, minor = 0] = version.replace(/^v/, '').split('.').map(Number);
  const { major: least, minor: leastMinor } = OLDEST_NODE;
  if (major > least || (major === least && minor >= leastMinor)) return undefined;
  return `${what} needs Node ${least}.${leastMinor} or newer, and this is ${version}; the other commands run with it`;
}

interface Program {
  /** Words after `mezzo`. */
  readonly command: string;
  /** In a checkout. */
  readonly source: string;
  /** In an installed package. */
  readonly bundle: string;
  /** Its first arguments. */
  readonly words?: readonly string[];
  /** Why it cannot run here. */
  readonly obstacle: () => string | undefined;
}

/** Goes on as another program, which reads its own options and sets the exit code. */
export const continueAs =
  ({ command, source, bundle, words = [], obstacle }: Program): CommandEntry['run'] =>
  async ({ args, options }) => {
    const [foreign] = Object.keys(options);
    if (foreign !== undefined)
      throw new UsageError(`mezzo ${command} takes no --${foreign}; see mezzo ${command} --help`);
    const reason = obstacle();
    if (reason !== undefined) throw new Error(reason);
    const checkout = packageFile(source);
    const program = existsSync(checkout)
      ? checkout
      : packageFile(`local-cluster/programs/${bundle}.mjs`);
    process.argv = [process.execPath, fileURLToPath(program), ...words, ...args];
    await import(program.href);
    return { text: '', data: undefined, exitCode: Number(process.exitCode ?? 0) };
  };
