import { OperatorClient } from '../../../common/http/operatorClient.ts';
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
 * The connect timeout is short because a leader on a dead node never responds. Standbys still
 * redirect to that leader until its lease expires.
 */
const CONNECT_MS = 3_000;
/**
 * Idle timeout of the stream. Another operator may become leader after 15 s. This timeout is
 * shorter, so the agent is ready to reconnect by then.
 */
const SILENCE_MS = 2.5 * RELAY_PING_MS;
const MAX_REPLY_BYTES = 8 * 1024 * 1024;
const MAX_LINE_BYTES = 4 * 1024 * 1024;
const CONNECTIONS = 16;

/** Relays executor calls to the operator, and relays the operator's commands to the executors. */
export class HttpOperatorLink implements OperatorLink {
  readonly #client: OperatorClient;
  readonly #onFault: (error: unknown) => void;
  readonly #silenceMs: number;

  constructor({ operatorUrl, tokenFile, caFile, onFault, silenceMs }: HttpOperatorLinkOptions) {
    this.#client = new OperatorClient(
      { url: operatorUrl, tokenFile, caFile },
      {
        connections: CONNECTIONS,
        connectMs: CONNECT_MS,
        maxReplyBytes: MAX_REPLY_BYTES,
        cachesLeader: true,
      },
    );
    this.#onFault = onFault;
    this.#silenceMs = silenceMs ?? SILENCE_MS;
  }

  async call(call: RelayedCall): Promise<RelayReply | undefined> {
    try {
      const text = await this.#client.text(EXECUTOR_CALL_PATH, {
        body: JSON.stringify(call),
        signal: AbortSignal.timeout(TIMEOUT_MS),
        silenceMs: this.#silenceMs,
      });
      return RelayReply.parse(JSON.parse(text));
    } catch (error) {
      this.#onFault(error);
      return undefined;
    }
  }

  async follow(
    hello: RelayHello,
    onCommand: (command: RelayCommand) => void,
    signal: AbortSignal,
  ): Promise<string> {
    try {
      const request = { body: JSON.stringify(hello), signal, silenceMs: this.#silenceMs };
      const reply = await this.#client.open(EXECUTOR_LINK_PATH, request);
      await readLines(reply, (line) => onCommand(RelayCommand.parse(JSON.parse(line))));
      return 'the operator closed the stream';
    } catch (error) {
      return errorMessage(error);
    }
  }

  close(): void {
    this.#client.close();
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
    if (rest.length > MAX_LINE_BYTES) throw new Error('the operator sent a line that is too long');
    for (const line of lines) if (line !== '') onLine(line);
  }
}
