import type { LendingAnswer } from '../../../common/schema/http/lendingReport.ts';
import type { Borrowers } from './types.ts';

/** The revocable Pods in an answer of the operator; undefined for a text that is none. */
export function borrowersIn(answer: string): Borrowers | undefined {
  try {
    const { borrowers } = JSON.parse(answer) as LendingAnswer;
    return new Map(borrowers.map(({ uid, terminating }) => [uid, { terminating }]));
  } catch {
    return undefined;
  }
}

export interface BorrowerFileOptions {
  readonly read: () => string | undefined;
  /** Replaces the file atomically. */
  readonly write: (text: string) => void;
}

/**
 * Keeps the operator's last list of revocable Pods for the next process of this Pod: the operator may be away when that
 * starts, and owners need protection all the same.
 */
export class BorrowerFile {
  readonly #options: BorrowerFileOptions;
  #written: string | undefined;

  constructor(options: BorrowerFileOptions) {
    this.#options = options;
  }

  /** The list of an earlier process; none if the file is missing or damaged. */
  load(): Borrowers {
    return borrowersIn(this.#options.read() ?? '') ?? new Map();
  }

  save(borrowers: Borrowers): void {
    const list = [...borrowers].map(([uid, { terminating }]) => ({ uid, terminating }));
    const text = JSON.stringify({ borrowers: list } satisfies LendingAnswer);
    if (text === this.#written) return;
    this.#options.write(text);
    this.#written = text;
  }
}
