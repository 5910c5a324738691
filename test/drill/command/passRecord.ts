import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import type { Passes } from './decideRuns.ts';

/** The tracked file of passes. *The code* is every other file of the repository. */
export class PassRecord {
  readonly #repository: string;
  readonly #path: string;
  /** The arguments that limit a command of git to the code. */
  readonly #code: readonly string[];

  /** `file` is relative to the repository. */
  constructor(repository: string, file: string) {
    this.#repository = repository;
    this.#path = join(repository, file);
    this.#code = ['--', '.', `:(exclude)${file}`];
  }

  async read(): Promise<Passes> {
    return JSON.parse(await readFile(this.#path, 'utf8')) as Passes;
  }

  async add(name: string, commit: string): Promise<void> {
    const passes = Object.entries({ ...(await this.read()), [name]: commit });
    const sorted = Object.fromEntries(passes.toSorted(([a], [b]) => (a < b ? -1 : 1)));
    await writeFile(this.#path, `${JSON.stringify(sorted, null, 2)}\n`);
  }

  /** Returns the commit that is checked out, or undefined if the code differs from it. */
  async cleanCommit(): Promise<string | undefined> {
    const changes = await this.#git('status', '--porcelain', '-unormal', ...this.#code);
    return changes === '' ? await this.#git('rev-parse', 'HEAD') : undefined;
  }

  /** True if the drill's last pass was on the code of this commit. */
  async hasPassedOn(name: string, commit: string): Promise<boolean> {
    const passed = (await this.read())[name];
    if (passed === undefined) return false;
    return (await this.#git('diff', '--name-only', passed, commit, ...this.#code)) === '';
  }

  /** Returns undefined if git fails, for example for a commit that this clone lacks. */
  async #git(...args: readonly string[]): Promise<string | undefined> {
    const { code, stdout } = await tryExec('git', args, { cwd: this.#repository });
    return code === 0 ? stdout.trim() : undefined;
  }
}
