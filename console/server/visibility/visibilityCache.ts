import type { AccessQuestion } from '../../../common/access/accessReview.ts';
import { type EntryScope, kindOfEntry } from '../../../common/access/entryKind.ts';
import { ReviewUnavailable, reviewScopes } from '../../../common/access/visibility.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { FeedFollower } from '../feed/feedFollower.ts';
import { Refused } from '../http/reply.ts';
import type { Cluster } from '../kube/cluster.ts';
import { may, SessionEnded } from '../kube/reviews.ts';
import type { Session, Sessions } from '../session/sessions.ts';
import { newNamespaces, type Visibility, visibilityOf } from './visibility.ts';

export interface VisibilityCacheOptions {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly feed: Pick<FeedFollower, 'tables' | 'listen' | 'isEmpty' | 'state'>;
  readonly sessions: Pick<Sessions, 'end'>;
}

interface CachedVisibility {
  readonly visibility: Promise<Visibility>;
  readonly atMs: number;
}

/**
 * How long a user's visibility and a single successful permission check are cached. A revoked
 * permission stays usable for at most the sum of both times.
 */
const VISIBILITY_TTL_MS = 60_000;
const ALLOWED_MS = 30_000;
/**
 * Denied checks are cached longer, because most users are denied in all but a few namespaces. A new
 * login repeats the checks.
 */
const DENIED_MS = 300_000;
const MAX_ANSWERS = 8_192;

/** Caches which rows each user may see, as checked with the user's own credentials. */
export class VisibilityCache {
  readonly #options: VisibilityCacheOptions;
  readonly #known = new WeakMap<Session, CachedVisibility>();
  readonly #answers = new WeakMap<Session, ExpiringCache<Promise<boolean>>>();
  readonly #namespaces = new Set<string>();
  #grownMs = Number.NEGATIVE_INFINITY;

  constructor(options: VisibilityCacheOptions) {
    this.#options = options;
    const { feed, clock } = options;
    feed.listen({
      onChanges: (changes) => {
        // When a namespace appears, users without cluster-wide list permission must be checked
        // again.
        if (newNamespaces(feed.tables, changes, this.#namespaces))
          this.#grownMs = clock.monotonicMs();
      },
    });
  }

  /**
   * Returns a user's visibility. While the API server is unavailable, returns the last known
   * visibility.
   * Throws `SessionEnded` if the credentials are rejected, `ReviewUnavailable` if the API server is
   * unavailable and the user was never checked, and `Refused` if the operator has not sent any data
   * yet.
   */
  async of(session: Session): Promise<Visibility> {
    const { feed } = this.#options;
    if (feed.isEmpty)
      throw new Refused(503, `the console has no data from the operator yet: ${feed.state.cause}`);
    const nowMs = this.#options.clock.monotonicMs();
    const known = this.#known.get(session);
    if (known !== undefined && nowMs - known.atMs < VISIBILITY_TTL_MS) {
      const visibility = await known.visibility;
      if (visibility.isWhole || known.atMs > this.#grownMs) return visibility;
    }
    const visibility = this.#ask(session, known?.visibility);
    this.#known.set(session, { visibility, atMs: nowMs });
    return await visibility;
  }

  /**
   * Whether the user may see a journal entry. The permission is checked separately, because the
   * entry's namespace may no longer have rows. Throws `SessionEnded` or `ReviewUnavailable`.
   */
  async seesEntry(session: Session, entry: EntryScope): Promise<boolean> {
    const ref = kindOfEntry(entry);
    return ref === undefined || (await this.mayList(session, ref, entry.namespace || undefined));
  }

  /** Whether the user may list a kind. Throws the same errors as `seesEntry`. */
  async mayList(session: Session, ref: ResourceRef, namespace?: string): Promise<boolean> {
    const scope = { ref, namespace };
    return (await reviewScopes([scope], (question) => this.#may(session, question))).sees(scope);
  }

  async #ask(session: Session, former: Promise<Visibility> | undefined): Promise<Visibility> {
    try {
      return await visibilityOf(this.#options.feed.tables, (question) =>
        this.#may(session, question),
      );
    } catch (error) {
      if (former !== undefined && error instanceof ReviewUnavailable) return await former;
      this.#known.delete(session);
      throw error;
    }
  }

  /**
   * Checks one permission. Results are cached, so a new namespace needs only one more check, and
   * identical concurrent checks share a call.
   */
  async #may(session: Session, question: AccessQuestion): Promise<boolean> {
    const { cluster, clock, sessions } = this.#options;
    const answers =
      this.#answers.get(session) ?? new ExpiringCache<Promise<boolean>>(clock, MAX_ANSWERS);
    this.#answers.set(session, answers);
    const key = JSON.stringify(question);
    const known = answers.get(key);
    if (known !== undefined) return await known;
    const asking = may(cluster, session.identity, question);
    answers.set(key, asking, ALLOWED_MS);
    try {
      const allowed = await asking;
      if (!allowed) answers.set(key, asking, DENIED_MS);
      return allowed;
    } catch (error) {
      answers.set(key, asking, 0);
      if (error instanceof SessionEnded) sessions.end(session.id);
      throw error;
    }
  }
}
