import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { Outcome } from './guideSteps.ts';

/** For a command that hangs: all waits of the pages are shorter, and so is a build on a slow machine. */
const MAX_MS = 15 * 60_000;

/** A failure inside a pipe counts, and so does an answer that is an error. */
const SETTINGS = 'set -o pipefail; curl() { command curl --fail --no-progress-meter "$@"; }\n';
const END = '--- the drill: exit code ';

/** The shell of one reader: what a command sets, the next one finds. */
export class GuideShell {
  readonly #bash: ChildProcessWithoutNullStreams;
  #output = '';

  constructor(folder: string, env: NodeJS.ProcessEnv) {
    this.#bash = spawn('bash', ['--norc'], { cwd: folder, env });
    for (const stream of [this.#bash.stdout, this.#bash.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    this.#bash.stdin.on('error', () => undefined); // it has ended; `run` says so
    this.#bash.stdin.write(SETTINGS);
  }

  /** False once a command had to be ended: the shell went with it. */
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
