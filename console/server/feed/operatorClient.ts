import type { IncomingMessage } from 'node:http';
import { textOf } from '../../../common/http/httpConnection.ts';
import { OperatorConnection, redirectOf } from '../../../common/http/operatorConnection.ts';
import { messageIn, reasonOf } from '../../../common/http/reasons.ts';

export interface OperatorClientOptions {
  /** URL of any replica. */
  readonly url: string;
  /**
   * File with the token of the console's service account. Omit it if the operator needs no
   * credentials.
   */
  readonly tokenFile?: string | undefined;
  /** CA certificate (PEM) of the operator; absent: the system's CAs. */
  readonly caFile?: string | undefined;
}

const CONNECTIONS = 8;
const CONNECT_MS = 5_000;
/** Maximum number of redirects, in case replicas redirect to each other. */
const MAX_REDIRECTS = 5;
const MAX_MESSAGE_CHARS = 300;
const MAX_REFUSAL_BYTES = 64 * 1024;
/** Timeout for non-streaming responses. */
const DEADLINE_MS = 15_000;
const MAX_TEXT_BYTES = 16 * 1024 * 1024;

/** Sends GET requests to the operator as the console's service account. */
export class OperatorClient {
  readonly #url: string;
  readonly #connection: OperatorConnection;

  constructor({ url, tokenFile, caFile }: OperatorClientOptions) {
    this.#url = url;
    this.#connection = new OperatorConnection({
      url,
      tokenFile,
      caFile,
      connections: CONNECTIONS,
      connectMs: CONNECT_MS,
    });
  }

  /**
   * Resolves with a reply of status 200, whose body must be read. Follows redirects to the leader.
   * Throws `OperatorRefusal` for another status, `OperatorAway` without a reply.
   */
  async get(path: string, signal: AbortSignal): Promise<IncomingMessage> {
    let target = new URL(path, this.#url);
    for (let hop = 0; hop <= MAX_REDIRECTS; hop += 1) {
      const reply = await this.#ask(target, signal);
      if (reply.statusCode === 200) return reply;
      const next = redirectOf(reply, target);
      if (next === undefined) throw await refusalOf(reply);
      reply.resume();
      target = next;
    }
    throw new OperatorRefusal(503, 'the replicas of the operator redirect to each other');
  }

  /** Returns the whole body of a short response. Throws the same errors as `get`. */
  async text(path: string): Promise<string> {
    const reply = await this.get(path, AbortSignal.timeout(DEADLINE_MS));
    try {
      return await textOf(reply, MAX_TEXT_BYTES);
    } catch (cause) {
      throw new OperatorAway(`the reply of the operator was interrupted: ${reasonOf(cause)}`);
    }
  }

  close(): void {
    this.#connection.close();
  }

  async #ask(target: URL, signal: AbortSignal): Promise<IncomingMessage> {
    try {
      return await this.#connection.get(target, signal);
    } catch (cause) {
      throw new OperatorAway(`${target.origin} does not answer: ${reasonOf(cause)}`);
    }
  }
}

export class OperatorAway extends Error {}

export class OperatorRefusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'OperatorRefusal';
    this.status = status;
  }
}

async function refusalOf(reply: IncomingMessage): Promise<OperatorRefusal> {
  const { statusCode: status = 0 } = reply;
  const text = await textOf(reply, MAX_REFUSAL_BYTES).catch(() => '');
  const said = messageIn(text, MAX_MESSAGE_CHARS);
  return new OperatorRefusal(status, `the operator answered ${status}: ${said}`);
}
