import { createHash } from 'node:crypto';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { IdSource } from '../../../common/ports/idSource.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { Cluster, Identity } from '../kube/cluster.ts';
import { type Person, SessionEnded, whoIs } from '../kube/reviews.ts';

export interface Session {
  readonly id: string;
  readonly identity: Identity;
  readonly person: Person;
  /** Aborts when the session ends, which ends its streams. */
  readonly signal: AbortSignal;
}

export interface SessionsOptions {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly ids: IdSource;
}

interface StoredSession extends Session {
  readonly ending: AbortController;
  /** Time without use after which the session ends. */
  readonly idleMs: number;
  usedMs: number;
}

const IDLE_MS = 8 * 3_600_000;
/**
 * Idle timeout for tokens sent by a proxy. It is shorter because a proxy sends a new token every
 * few minutes, and old sessions would accumulate.
 */
const SENT_IDLE_MS = 30 * 60_000;
const SWEEP_MS = 60_000;
const MAX_SESSIONS = 4_096;
const MAX_TOKEN_LENGTH = 16_384;
/**
 * How long a refused token is remembered: a page left open behind a proxy keeps sending its old
 * token.
 */
const REFUSED_MS = 60_000;
const MAX_REFUSED = 4_096;

/** Sessions of logged-in users. Tokens are held only in memory, until their session ends. */
export class Sessions {
  readonly #options: SessionsOptions;
  /** Sessions by id, least recently used first. */
  readonly #all = new Map<string, StoredSession>();
  readonly #beginning = new Map<string, Promise<Session>>();
  readonly #refused: ExpiringCache<SessionEnded>;
  readonly #cancelSweep: CancelTimer;

  constructor(options: SessionsOptions) {
    this.#options = options;
    this.#refused = new ExpiringCache<SessionEnded>(options.clock, MAX_REFUSED);
    this.#cancelSweep = repeat(options.clock, SWEEP_MS, () => this.#sweep());
  }

  get size(): number {
    return this.#all.size;
  }

  /** Starts a session. Throws the same errors as `whoIs`. */
  async begin(identity: Identity, id = this.#newId(), idleMs = IDLE_MS): Promise<Session> {
    const { cluster, clock } = this.#options;
    if (identity.kind === 'token' && !isToken(identity.token))
      throw new SessionEnded(
        'this is not a token: a token has only letters, digits, dots, - and _',
      );
    const person = await whoIs(cluster, identity);
    const ending = new AbortController();
    const usedMs = clock.monotonicMs();
    const held: StoredSession = {
      id,
      identity,
      person,
      signal: ending.signal,
      ending,
      idleMs,
      usedMs,
    };
    this.#all.set(id, held);
    const [oldest] = this.#all.keys();
    if (this.#all.size > MAX_SESSIONS && oldest !== undefined) this.end(oldest);
    return held;
  }

  /** Finds the session for a cookie and resets its idle timeout. */
  find(id: string): Session | undefined {
    const held = this.#all.get(id);
    if (held === undefined) return undefined;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - held.usedMs > held.idleMs) {
      this.end(id);
      return undefined;
    }
    held.usedMs = nowMs;
    this.#all.delete(id);
    this.#all.set(id, held);
    return held;
  }

  /** Whether a token from a proxy must still be checked by the API server. */
  isNew(token: string): boolean {
    const id = idOf(token);
    return !this.#all.has(id) && this.#refused.get(id) === undefined;
  }

  /**
   * Returns the session for a token that a proxy sends with each request. Throws the same errors as
   * `whoIs`.
   */
  async ofToken(token: string): Promise<Session> {
    const id = idOf(token);
    const known = this.find(id);
    if (known !== undefined) return known;
    const refused = this.#refused.get(id);
    if (refused !== undefined) throw refused;
    // A page sends several requests concurrently. Make them share one login.
    const beginning =
      this.#beginning.get(id) ??
      this.begin({ kind: 'token', token }, id, SENT_IDLE_MS).finally(() =>
        this.#beginning.delete(id),
      );
    this.#beginning.set(id, beginning);
    try {
      return await beginning;
    } catch (error) {
      if (error instanceof SessionEnded) this.#refused.set(id, error, REFUSED_MS);
      throw error;
    }
  }

  end(id: string): void {
    this.#all.get(id)?.ending.abort(new SessionEnded('the session has ended'));
    this.#all.delete(id);
  }

  stop(): void {
    this.#cancelSweep();
    for (const id of this.#all.keys()) this.end(id);
  }

  #newId(): string {
    return this.#options.ids.uuid();
  }

  /** Removes idle sessions with their tokens. */
  #sweep(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const { id, usedMs, idleMs } of this.#all.values())
      if (nowMs - usedMs > idleMs) this.end(id);
  }
}

/** Derives a session id from a token. It cannot collide with cookie ids, which are UUIDs. */
const idOf = (token: string): string =>
  `token ${createHash('sha256').update(token).digest('base64url')}`;

/** Whether a text is a valid token for an HTTP header. */
const isToken = (text: string): boolean =>
  text.length <= MAX_TOKEN_LENGTH && /^[A-Za-z0-9._~+/=:-]+$/.test(text);
