import { worstOf } from '../../runtime/tryEach.ts';

/**
 * Tracks the writes of a pass to the API server. A write that fails for one workload must not keep
 * the pass from serving the others, so the errors are collected here and thrown at the end.
 */
export class PassWrites {
  readonly #errors: unknown[] = [];
  readonly #plans: Promise<unknown>[] = [];

  /** The number of calls of `addPlan` since the last `finish`. */
  get planCount(): number {
    return this.#plans.length;
  }

  /** Lets a plan be stored in the background, while the pass goes on. */
  readonly addPlan = (storing: Promise<unknown>): void => {
    this.#plans.push(this.tolerate(storing));
  };

  addErrors(errors: readonly unknown[]): void {
    this.#errors.push(...errors);
  }

  /** Awaits a write, and keeps its error for `finish`. */
  async tolerate<T>(write: Promise<T>): Promise<T | undefined> {
    return await write.catch((error: unknown) => void this.#errors.push(error));
  }

  /** Waits until the plans are stored. Then throws the worst of the collected errors, if any. */
  async finish(): Promise<void> {
    await Promise.all(this.#plans.splice(0));
    const errors = this.#errors.splice(0);
    if (errors.length > 0) throw worstOf(errors);
  }
}
