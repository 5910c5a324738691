import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { JAVA_ENV } from '../images/javaRootfs.ts';

const WAIT_MS = 20_000;
const POLL_MS = 20;

/** Returns whether the condition came true in time. The check that follows reports what is wrong. */
export async function until(isMet: () => boolean, withinMs = WAIT_MS): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs;
  while (!isMet() && performance.now() < deadlineMs) await sleep(POLL_MS);
  return isMet();
}

/** A JVM that reads commands and prints lines. */
export class JavaProgram {
  readonly lines: string[] = [];
  /** Its standard error. */
  log = '';
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #taken = new Set<number>();
  readonly exited: Promise<unknown>;

  constructor(java: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.#child = spawn(java, [...JAVA_ENV.JAVA_TOOL_OPTIONS.split(' '), ...args], { env });
    this.exited = once(this.#child, 'close');
    createInterface(this.#child.stdout).on('line', (line) => this.lines.push(line));
    this.#child.stderr.on('data', (text) => (this.log += text));
    this.#child.stdin.on('error', () => undefined); // it has exited, which the checks show
  }

  send(...commands: readonly string[]): void {
    for (const command of commands) this.#child.stdin.write(`${command}\n`);
  }

  /** Waits for a line with this beginning that no earlier call has returned, and returns its rest. */
  async next(beginning: string, withinMs?: number): Promise<string | undefined> {
    const find = () =>
      this.lines.findIndex((line, index) => line.startsWith(beginning) && !this.#taken.has(index));
    if (!(await until(() => find() >= 0, withinMs))) return undefined;
    const index = find();
    this.#taken.add(index);
    return this.lines[index]?.slice(beginning.length).trim();
  }

  /** Runs a command, and returns its result. */
  ask(command: string): Promise<string | undefined> {
    this.send(command);
    return this.next(`${command} =`);
  }

  /** The first words of the lines so far, as far as they are among `words`. */
  story(...words: readonly string[]): string {
    const firstWords = this.lines.map((line) => line.split(' ')[0] ?? '');
    return firstWords.filter((word) => words.includes(word)).join(' ');
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exited;
  }
}
