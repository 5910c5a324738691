import type { IdSource } from '../../../common/ports/idSource.ts';

export interface LoginCodeOptions {
  readonly ids: IdSource;
  /** Publishes the current code to the person who may log in with it. */
  readonly publish: (code: string) => void;
}

/** A one-time code for a login without a token, as the user of the console's kubeconfig. A new code follows each use. */
export class LoginCode {
  readonly #options: LoginCodeOptions;
  #code = '';

  constructor(options: LoginCodeOptions) {
    this.#options = options;
    this.#renew();
  }

  /** Whether it is the current code; it stays valid until it is spent, so that a failed login can be retried. */
  isGood(code: string): boolean {
    return code === this.#code;
  }

  /** False if the code was spent in the meantime. */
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
