import type { AccessQuestion } from '../../../common/access/accessReview.ts';
import { type EntryScope, kindOfEntry } from '../../../common/access/entryKind.ts';
import { ReviewUnavailable } from '../../../common/access/namespaces.ts';
import type { Clock } from '../../../common/ports/clock.ts';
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

interface Known {
  readonly visibility: Promise<Visibility>;
  readonly atMs: number;
}

/** How long a result is cached, and a single allowed check in it: a revoked permission expires after both together. */
const KEPT_MS = 60_000;
const ALLOWED_MS = 30_000;
/**
 * Longer for denied checks, as most people may list in few of many namespaces. After a new login they are checked again.
 */
const DENIED_MS = 300_000;
const MAX_ANSWERS = 8_192;

/** The visible rows of each person, checked with their own credentials. */
export class VisibilityCache {
  readonly #options: VisibilityCacheOptions;
  readonly #known = new WeakMap<Session, Known>();
  readonly #answers = new WeakMap<Session, ExpiringCache<Promise<boolean>>>();
  readonly #namespaces = new Set<string>();
  #grownMs = Number.NEGATIVE_INFINITY;

  constructor(options: VisibilityCacheOptions) {
    this.#options = options;
    const { feed, clock } = options;
    feed.listen({
      onChanges: (changes) => {
        // People who may not list in all namespaces must be checked for the new ones.
        if (newNamespaces(feed.tables, changes, this.#namespaces))
          this.#grownMs = clock.monotonicMs();
      },
    });
  }

  /**
   * While the API server does not answer, people see what they saw before. Throws `SessionEnded`; `ReviewUnavailable` if
   * their permissions were never checked; `Refused` before the first data from the operator.
   */
  async of(session: Session): Promise<Visibility> {
    const { feed } = this.#options;
    if (feed.isEmpty)
      throw new Refused(503, `the console has no data from the operator yet: ${feed.state.cause}`);
    const nowMs = this.#options.clock.monotonicMs();
    const known = this.#known.get(session);
    if (known !== undefined && nowMs - known.atMs < KEPT_MS) {
      const visibility = await known.visibility;
      if (visibility.isWhole || known.atMs > this.#grownMs) return visibility;
    }
    const visibility = this.#ask(session, known?.visibility);
    this.#known.set(session, { visibility, atMs: nowMs });
    return await visibility;
  }

  /**
   * Whether the person may see an entry of the journal. Its namespace may have no rows any more, so the permission is
   * checked separately. Throws `SessionEnded` or `ReviewUnavailable`.
   */
  async seesEntry(session: Session, entry: EntryScope): Promise<boolean> {
    const kind = kindOfEntry(entry);
    if (kind === undefined) return true;
    const everywhere = { group: kind.group, resource: kind.plural, verb: 'list' };
    if (await this.#may(session, everywhere)) return true;
    const { namespace } = entry;
    return namespace !== '' && (await this.#may(session, { ...everywhere, namespace }));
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

  /** Caches each check, so that a new namespace needs only one more; simultaneous equal checks share a call. */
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
