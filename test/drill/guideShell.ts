import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { Outcome } from './guideSteps.ts';

/**
 * Timeout for a command. It is longer than every wait in the guides and than a build on a slow
 * machine.
 */
const MAX_MS = 15 * 60_000;

/** Makes a command fail on an error inside a pipeline and on an HTTP error response. */
const SETTINGS = 'set -o pipefail; curl() { command curl --fail --no-progress-meter "$@"; }\n';
const END = '--- the drill: exit code ';

/**
 * A persistent shell, as a reader of the guide would use: state set by one command is visible to
 * the next.
 */
export class GuideShell {
  readonly #bash: ChildProcessWithoutNullStreams;
  #output = '';

  constructor(folder: string, env: NodeJS.ProcessEnv) {
    this.#bash = spawn('bash', ['--norc'], { cwd: folder, env });
    for (const stream of [this.#bash.stdout, this.#bash.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    this.#bash.stdin.on('error', () => undefined); // the shell has exited; `run` reports that
    this.#bash.stdin.write(SETTINGS);
  }

  /** False after a command had to be killed, which also kills the shell. */
  get isOpen(): boolean {
    return !this.#bash.killed && this.#bash.exitCode === null;
  }

  async run(command: string): Promise<Outcome> {
    this.#output = '';
    this.#bash.stdin.write(`eval ${quoted(command)} </dev/null 2>&1; printf '\\n${END}%s\\n' $?\n`);
    const ended = (): RegExpExecArray | undefined =>
      new RegExp(`\n${END}(\\d+)\n`).exec(this.#output) ?? undefined;
    const giveUp = (): string | undefined => (this.isOpen ? undefined : 'the shell has ended');
    try {
      const { 1: code, index } = await waitFor(command, ended, { timeoutMs: MAX_MS, giveUp });
      return { code: Number(code), output: this.#output.slice(0, index) };
    } catch {
      this.close();
      return { code: undefined, output: this.#output };
    }
  }

  close(): void {
    this.#bash.kill('SIGKILL');
  }
}

const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
