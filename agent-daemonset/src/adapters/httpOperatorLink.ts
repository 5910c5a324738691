import type { IncomingMessage } from 'node:http';
import { textOf } from '../../../common/http/httpConnection.ts';
import { OperatorConnection, redirectOf } from '../../../common/http/operatorConnection.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import {
  EXECUTOR_CALL_PATH,
  EXECUTOR_LINK_PATH,
  RELAY_PING_MS,
  RelayCommand,
  type RelayedCall,
  type RelayHello,
  RelayReply,
} from '../../../common/schema/http/executorRelay.ts';
import type { OperatorLink } from '../ports/operatorLink.ts';

export interface HttpOperatorLinkOptions {
  /** Any URL of the operator. Its path is ignored. */
  readonly operatorUrl: string;
  readonly tokenFile: string | undefined;
  readonly caFile: string | undefined;
  /** Called to log a failed call. The link does not retry calls. */
  readonly onFault: (error: unknown) => void;
  /** How long the stream may be silent before it counts as dead. */
  readonly silenceMs?: number;
}

const TIMEOUT_MS = 10_000;
/**
 * The connect timeout is short because a dead node never responds, and standbys redirect to it
 * until its lease expires.
 */
const CONNECT_MS = 3_000;
/**
 * Idle timeout of the stream. It is below the 15 s after which another operator may become leader,
 * so the agent is ready to reconnect by then.
 */
const SILENCE_MS = 2.5 * RELAY_PING_MS;
const MAX_REPLY_BYTES = 8 * 1024 * 1024;
const MAX_LINE_BYTES = 4 * 1024 * 1024;
const CONNECTIONS = 16;

/** Calls the operator over persistent connections. Follows a standby's redirect to the leader once, and caches it. */
export class HttpOperatorLink implements OperatorLink {
  readonly #options: HttpOperatorLinkOptions;
  readonly #connection: OperatorConnection;
  #leader: string | undefined;

  constructor(options: HttpOperatorLinkOptions) {
    this.#options = options;
    this.#connection = new OperatorConnection({
      ...options,
      url: options.operatorUrl,
      connections: CONNECTIONS,
      connectMs: CONNECT_MS,
    });
  }

  async call(call: RelayedCall): Promise<RelayReply | undefined> {
    try {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const reply = await this.#post(EXECUTOR_CALL_PATH, JSON.stringify(call), signal);
      const text = await textOf(reply, MAX_REPLY_BYTES);
      if (reply.statusCode === 200) return RelayReply.parse(JSON.parse(text));
      this.#leader = undefined;
      this.#options.onFault(new Error(`the operator answered ${reply.statusCode}: ${text}`));
    } catch (error) {
      this.#leader = undefined;
      this.#options.onFault(error);
    }
    return undefined;
  }

  async follow(
    hello: RelayHello,
    onCommand: (command: RelayCommand) => void,
    signal: AbortSignal,
  ): Promise<string> {
    try {
      const reply = await this.#post(EXECUTOR_LINK_PATH, JSON.stringify(hello), signal);
      if (reply.statusCode !== 200) {
        this.#leader = undefined;
        return `the operator answered ${reply.statusCode}: ${(await textOf(reply, MAX_REPLY_BYTES)).slice(0, 200)}`;
      }
      await readLines(reply, (line) => onCommand(RelayCommand.parse(JSON.parse(line))));
      return 'the operator ended it';
    } catch (error) {
      this.#leader = undefined;
      return errorMessage(error);
    }
  }

  close(): void {
    this.#connection.close();
  }

  async #post(path: string, body: string, signal: AbortSignal): Promise<IncomingMessage> {
    const silenceMs = this.#options.silenceMs ?? SILENCE_MS;
    const url = new URL(path, this.#leader ?? this.#options.operatorUrl);
    const first = await this.#connection.post(url, body, signal, silenceMs);
    const to = redirectOf(first, url);
    if (to === undefined) return first;
    first.resume();
    this.#leader = to.origin;
    return await this.#connection.post(to, body, signal, silenceMs);
  }
}

async function readLines(
  body: AsyncIterable<Buffer>,
  onLine: (line: string) => void,
): Promise<void> {
  let rest = '';
  const decoder = new TextDecoder();
  for await (const part of body) {
    const lines = (rest + decoder.decode(part, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > MAX_LINE_BYTES) throw new Error('a line of the operator is too long');
    for (const line of lines) if (line !== '') onLine(line);
  }
}
