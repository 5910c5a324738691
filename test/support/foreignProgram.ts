import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** Runs an unmodified third-party program and records its output line by line. */
export class ForeignProgram {
  readonly lines: string[] = [];
  /** The program's exit code, or null if a signal ended the program. */
  readonly exited: Promise<number | null>;
  readonly #child: ChildProcess;

  constructor(path: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.#child = spawn(path, args, {
      env: { PATH: process.env['PATH'], ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [this.#child.stdout, this.#child.stderr])
      if (stream) createInterface({ input: stream }).on('line', (line) => this.lines.push(line));
    this.exited = new Promise((resolve, reject) => {
      this.#child.once('close', (code) => resolve(code));
      this.#child.once('error', reject);
    });
  }

  /** Returns the pattern's first capture group from each matching line. */
  matches(pattern: RegExp): readonly string[] {
    return this.lines.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exited;
  }
}
