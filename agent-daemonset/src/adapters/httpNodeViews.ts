import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { textOf } from '../../../common/http/httpConnection.ts';
import { OperatorConnection, redirectOf } from '../../../common/http/operatorConnection.ts';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { AGENT_VIEW_PATH, AgentViewReply } from '../../../common/schema/http/agentView.ts';
import type { NodeViews } from '../ports/nodeViews.ts';

export interface HttpNodeViewsOptions {
  readonly node: string;
  /** Any URL of the operator. Its path is ignored. */
  readonly operatorUrl: string;
  readonly tokenFile: string | undefined;
  readonly caFile: string | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

const TIMEOUT_MS = 5_000;
const MAX_REPLY_BYTES = 8 * 1024 * 1024;
/** How long responses are cached. The cache key is a hash of the credentials. */
const CACHE_TTL_MS = 3_000;
const MAX_CACHE_ENTRIES = 1_000;

interface CacheEntry {
  readonly reply: Promise<AgentViewReply>;
  readonly untilMs: number;
}

/** Asks the operator over one persistent connection. Follows a standby's redirect to the leader once. */
export class HttpNodeViews implements NodeViews {
  readonly #options: HttpNodeViewsOptions;
  readonly #kept = new BoundedMap<string, CacheEntry>(MAX_CACHE_ENTRIES);
  readonly #connection: OperatorConnection;

  constructor(options: HttpNodeViewsOptions) {
    this.#options = options;
    this.#connection = new OperatorConnection({
      ...options,
      url: options.operatorUrl,
      connections: 4,
      connectMs: TIMEOUT_MS,
    });
  }

  viewFor(authorization: string | undefined): Promise<AgentViewReply> {
    const nowMs = this.#options.clock.monotonicMs();
    const key = createHash('sha256')
      .update(authorization ?? '')
      .digest('base64');
    const kept = this.#kept.get(key);
    if (kept !== undefined && kept.untilMs > nowMs) return kept.reply;
    const reply = this.#ask(authorization);
    this.#kept.set(key, { reply, untilMs: nowMs + CACHE_TTL_MS });
    return reply;
  }

  close(): void {
    this.#connection.close();
  }

  async #ask(authorization: string | undefined): Promise<AgentViewReply> {
    const { node, operatorUrl, log } = this.#options;
    const body = JSON.stringify({ node, authorization });
    try {
      const url = new URL(AGENT_VIEW_PATH, operatorUrl);
      const first = await this.#post(url, body);
      const leader = redirectOf(first, url);
      if (leader !== undefined) first.resume();
      const reply = leader === undefined ? first : await this.#post(leader, body);
      const text = await textOf(reply, MAX_REPLY_BYTES);
      if (reply.statusCode === 200) return AgentViewReply.parse(JSON.parse(text));
      log.warn('the operator refused to authorize a caller', { status: reply.statusCode });
    } catch (error) {
      log.warn('the operator cannot be reached to authorize a caller', { error });
    }
    return {
      kind: 'unavailable',
      message: 'The operator cannot be reached at the moment; try again',
    };
  }

  #post(url: URL, body: string): Promise<IncomingMessage> {
    return this.#connection.post(url, body, AbortSignal.timeout(TIMEOUT_MS));
  }
}
