import { createHash } from 'node:crypto';
import { OperatorClient, OperatorRefusal } from '../../../common/http/operatorClient.ts';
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

/** Asks the operator what a caller may see, and caches the response briefly. */
export class HttpNodeViews implements NodeViews {
  readonly #options: HttpNodeViewsOptions;
  readonly #kept = new BoundedMap<string, CacheEntry>(MAX_CACHE_ENTRIES);
  readonly #client: OperatorClient;

  constructor(options: HttpNodeViewsOptions) {
    this.#options = options;
    const { operatorUrl: url, tokenFile, caFile } = options;
    this.#client = new OperatorClient(
      { url, tokenFile, caFile },
      { connections: 4, timeoutMs: TIMEOUT_MS, maxReplyBytes: MAX_REPLY_BYTES },
    );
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
    this.#client.close();
  }

  async #ask(authorization: string | undefined): Promise<AgentViewReply> {
    const { node, log } = this.#options;
    const body = JSON.stringify({ node, authorization });
    try {
      return AgentViewReply.parse(JSON.parse(await this.#client.text(AGENT_VIEW_PATH, { body })));
    } catch (error) {
      if (error instanceof OperatorRefusal)
        log.warn('the operator refused to authorize a caller', { status: error.status });
      else log.warn('the operator cannot be reached to authorize a caller', { error });
    }
    return {
      kind: 'unavailable',
      message: 'The operator cannot be reached at the moment; try again',
    };
  }
}
