import type { Clock } from '../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';

export interface DryRunKey {
  /** Equal for the Pods that admission treats alike. It includes their namespace. */
  readonly shape: string;
  /** Owners share only admitted answers, because a policy may refuse a Pod for its owner's name. */
  readonly owner?: string;
}

type Admitted<Answer> = Extract<Answer, { readonly kind: 'admitted' }>;

const MAX_ANSWERS = 5_000;
/** How long the last admitted answer is kept, to stand in for dry runs that get no answer. */
const LAST_ADMITTED_MS = 24 * 60 * 60_000;

/** Caches the answers to dry runs of Pods. The caller decides how long each answer is fresh. */
export class DryRunCache<Answer extends { readonly kind: string }> {
  readonly #fresh: ExpiringCache<Answer>;
  readonly #lastAdmitted: ExpiringCache<Admitted<Answer>>;
  readonly #running = new Map<string, Promise<Answer>>();
  readonly #freshMsOf: (answer: Answer) => number;

  constructor(clock: Clock, freshMsOf: (answer: Answer) => number) {
    this.#fresh = new ExpiringCache(clock, MAX_ANSWERS);
    this.#lastAdmitted = new ExpiringCache(clock, MAX_ANSWERS);
    this.#freshMsOf = freshMsOf;
  }

  fresh(key: DryRunKey): Answer | undefined {
    return this.#fresh.get(ownKey(key)) ?? this.#fresh.get(key.shape);
  }

  lastAdmitted({ shape }: DryRunKey): Admitted<Answer> | undefined {
    return this.#lastAdmitted.get(shape);
  }

  /** Returns the fresh answer, or else calls `dryRun`. Each key has one dry run at a time. */
  async of(key: DryRunKey, dryRun: () => Promise<Answer>): Promise<Answer> {
    const own = ownKey(key);
    while (this.#running.has(own)) await this.#running.get(own);
    const known = this.fresh(key);
    if (known !== undefined) return known;
    const running = dryRun()
      .then((answer) => this.set(key, answer))
      .finally(() => this.#running.delete(own));
    this.#running.set(own, running);
    return await running;
  }

  set(key: DryRunKey, answer: Answer): Answer {
    const [isAdmitted, freshMs] = [answer.kind === 'admitted', this.#freshMsOf(answer)];
    if (isAdmitted) this.#lastAdmitted.set(key.shape, answer as Admitted<Answer>, LAST_ADMITTED_MS);
    if (freshMs > 0) this.#fresh.set(isAdmitted ? key.shape : ownKey(key), answer, freshMs);
    return answer;
  }
}

const ownKey = ({ shape, owner }: DryRunKey): string =>
  owner === undefined ? shape : `${shape}/${owner}`;
