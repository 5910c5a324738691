import type { IdSource } from '../../../common/ports/idSource.ts';

export interface LoginCodeOptions {
  readonly ids: IdSource;
  /** Delivers the current code to the user who may log in with it. */
  readonly publish: (code: string) => void;
}

/**
 * A one-time code for logging in without a token, as the user of the console's kubeconfig. A new
 * code is issued after each use.
 */
export class LoginCode {
  readonly #options: LoginCodeOptions;
  #code = '';

  constructor(options: LoginCodeOptions) {
    this.#options = options;
    this.#renew();
  }

  /**
   * Whether `code` is the current login code. A code stays valid until `spend` is called, so that a
   * failed login can be retried.
   */
  isGood(code: string): boolean {
    return code === this.#code;
  }

  /** Consumes the code. Returns false if it was already spent. */
  spend(code: string): boolean {
    if (!this.isGood(code)) return false;
    this.#renew();
    return true;
  }

  #renew(): void {
    const { ids, publish } = this.#options;
    this.#code = ids.uuid();
    publish(this.#code);
  }
}
