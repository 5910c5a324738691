import type { WebSocket } from 'ws';
import { reasonOf } from '../../../common/http/reasons.ts';
import { type ExecResult, MAX_OUTPUT_BYTES } from '../../../common/model/inspect/script.ts';
import { parseKey } from '../../../common/model/keys.ts';
import type { RunEvents } from '../../wire.ts';
import type { Identity, Upgrades } from '../kube/cluster.ts';

export interface CommandRequest {
  /** `namespace/name`. */
  readonly pod: string;
  readonly container?: string | undefined;
  readonly command: readonly string[];
}

interface RunContext {
  readonly cluster: Upgrades;
  readonly identity: Identity;
  /** Aborting this signal disconnects from the command, which may keep running in its container. */
  readonly signal: AbortSignal;
}

type End = RunEvents['end'];
/** Takes a piece of output. To disconnect, it returns the reason. */
type OnBytes = (bytes: Buffer, of: RunEvents['output']['of']) => string | undefined;

/** The Kubernetes exec protocols. Each message begins with its channel number. */
const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const OUTPUT = 1;
const ERRORS = 2;
const RESULT = 3;

/** Maximum output length; a browser cannot display more. */
const MAX_CHARS = 1024 * 1024;

/**
 * Runs a command in a container with the user's permissions. Resolves when the command ends or
 * fails to start.
 */
export function runCommand(
  asked: CommandRequest,
  running: RunContext & { readonly onOutput: (output: RunEvents['output']) => void },
): Promise<End> {
  // One decoder per channel, because a character may be split between two messages.
  const decoders = { output: new TextDecoder(), errors: new TextDecoder() };
  let chars = 0;
  return execute(asked, running, (bytes, of) => {
    const text = decoders[of].decode(bytes, { stream: true });
    chars += text.length;
    running.onOutput({ text, of });
    return chars > MAX_CHARS
      ? `stopped after ${MAX_CHARS} characters; use kubectl exec`
      : undefined;
  });
}

/** Like `runCommand`, but returns the whole output as bytes. */
export async function collectOutput(
  asked: CommandRequest,
  running: RunContext,
): Promise<ExecResult> {
  const output = Buffer.allocUnsafe(MAX_OUTPUT_BYTES);
  let length = 0;
  let errors = '';
  const { code, text } = await execute(asked, running, (bytes, of) => {
    if (length + bytes.length > MAX_OUTPUT_BYTES || errors.length > MAX_CHARS)
      return "the container's answer is too long; use kubectl exec";
    if (of === 'output') length += bytes.copy(output, length);
    else errors += bytes.toString();
    return undefined;
  });
  const failure = text ?? (errors || `the container's shell ended with exit code ${code}`);
  return { output: output.subarray(0, length), failure: code === 0 ? undefined : failure };
}

async function execute(asked: CommandRequest, running: RunContext, onBytes: OnBytes): Promise<End> {
  const { cluster, identity, signal } = running;
  const reply = await cluster.upgrade(identity, {
    path: pathOf(asked),
    signal,
    protocols: PROTOCOLS,
  });
  if (reply.kind === 'refused') return { code: null, text: messageOf(reply.text) };
  return await followOutput(reply.socket, signal, onBytes);
}

function pathOf({ pod, container, command }: CommandRequest): string {
  const { namespace, name } = parseKey(pod);
  const query = new URLSearchParams([
    ...command.map((word) => ['command', word] as [string, string]),
    ['stdout', 'true'],
    ['stderr', 'true'],
    ...(container === undefined ? [] : [['container', container] as [string, string]]),
  ]);
  return `/api/v1/namespaces/${namespace}/pods/${name}/exec?${query.toString()}`;
}

function followOutput(socket: WebSocket, signal: AbortSignal, onBytes: OnBytes): Promise<End> {
  return new Promise((resolve) => {
    const end = (how: End): void => {
      signal.removeEventListener('abort', stop);
      socket.removeAllListeners('message').terminate();
      resolve(how);
    };
    // Closing the connection does not stop the command in Kubernetes.
    const stop = (): void =>
      end({
        code: null,
        text: `${reasonOf(signal.reason)}; the command may still be running in its container`,
      });
    const take = (bytes: Buffer): void => {
      const [channel] = bytes;
      const content = bytes.subarray(1);
      if (channel === RESULT) end(endOf(content.toString('utf8')));
      if ((channel !== OUTPUT && channel !== ERRORS) || content.length === 0) return;
      const text = onBytes(content, channel === OUTPUT ? 'output' : 'errors');
      if (text !== undefined) end({ code: null, text });
    };
    socket.on('message', (bytes: Buffer) => {
      try {
        take(bytes);
      } catch (error) {
        end({ code: null, text: String(error) });
      }
    });
    const isCut = (): void => end({ code: null, text: 'the connection to its node broke' });
    socket.once('error', isCut).once('close', isCut);
    signal.addEventListener('abort', stop, { once: true });
    if (signal.aborted) stop();
    else socket.resume();
  });
}

interface Status {
  readonly status?: string;
  readonly message?: string;
  readonly details?: {
    readonly causes?: readonly { readonly reason?: string; readonly message?: string }[];
  };
}

/** Parses the final `Status` object, which includes the exit code if the command failed. */
function endOf(text: string): End {
  const { status, message, details } = JSON.parse(text) as Status;
  if (status === 'Success') return { code: 0 };
  const code = details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  return code === undefined
    ? { code: null, text: message ?? 'it cannot be run' }
    : { code: Number(code) };
}

function messageOf(refusal: string): string {
  try {
    return (JSON.parse(refusal) as Status).message ?? refusal;
  } catch {
    return refusal;
  }
}
