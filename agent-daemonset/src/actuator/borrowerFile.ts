import type { LendingAnswer } from '../../../common/schema/http/lendingReport.ts';
import type { Borrowers } from './types.ts';

/**
 * Parses the revocable Pods from the operator's response. Returns undefined if the response is
 * invalid.
 */
export function borrowersIn(answer: string): Borrowers | undefined {
  try {
    const { borrowers } = JSON.parse(answer) as LendingAnswer;
    return new Map(
      borrowers.map(({ uid, terminating, cpuMillis }) => [uid, { terminating, cpuMillis }]),
    );
  } catch {
    return undefined;
  }
}

/** A file that outlasts the actuator's process. */
export interface StateFile {
  readonly read: () => string | undefined;
  /** Replaces the file atomically. */
  readonly write: (text: string) => void;
}

/**
 * Saves the operator's latest list of revocable Pods for the next actuator process. The operator
 * may be unavailable when that process starts, and owners still need protection.
 */
export class BorrowerFile {
  readonly #options: StateFile;
  #written: string | undefined;

  constructor(options: StateFile) {
    this.#options = options;
  }

  /**
   * Loads the list saved by an earlier process. The list is empty if the file is missing or
   * corrupt.
   */
  load(): Borrowers {
    return borrowersIn(this.#options.read() ?? '') ?? new Map();
  }

  save(borrowers: Borrowers): void {
    const list = [...borrowers].map(([uid, borrower]) => ({ uid, ...borrower }));
    const text = JSON.stringify({ borrowers: list } satisfies LendingAnswer);
    if (text === this.#written) return;
    this.#options.write(text);
    this.#written = text;
  }
}
