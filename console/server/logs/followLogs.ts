import { reasonOf } from '../../../common/http/reasons.ts';
import type { CancelTimer, Clock } from '../../../common/ports/clock.ts';
import type { LogLine, LogPod } from '../../wire.ts';
import type { EventStream } from '../http/eventStream.ts';
import type { Cluster, Identity } from '../kube/cluster.ts';
import { LogLines, type ReadLine } from './logLines.ts';

export interface LogsRequest {
  /** Pods to read, without duplicates. */
  readonly pods: readonly PodLogRequest[];
  readonly follow: boolean;
}

export interface PodLogRequest {
  /** `namespace/name` or `namespace/name/container`. */
  readonly pod: string;
  /** Only lines written after this time are returned. */
  readonly sinceMs?: number | undefined;
  /** Number of most recent lines to return. */
  readonly tail?: number | undefined;
}

interface FollowContext {
  readonly cluster: Cluster;
  readonly identity: Identity;
  readonly clock: Clock;
  readonly stream: EventStream;
  readonly signal: AbortSignal;
}

/**
 * Lines are sent in batches. A batch is sent after `GATHER_MS`, or as soon as it has
 * `GATHERED_CHARS` characters.
 */
const GATHER_MS = 100;
const GATHERED_CHARS = 256 * 1024;
/** Maximum length of an error message. */
const MAX_MESSAGE_CHARS = 2_000;

/**
 * Sends the logs of several Pods in one stream, with the user's permissions. Resolves when all logs
 * have ended.
 */
export async function followLogs(asked: LogsRequest, following: FollowContext): Promise<void> {
  const { pods, follow } = asked;
  const gathered = new LineBatcher(following, pods);
  await Promise.all(
    pods.map((podRequest) =>
      followPod(podRequest, { ...following, path: pathOf(podRequest, follow) }, gathered),
    ),
  );
  gathered.flush();
}

async function followPod(
  { pod, sinceMs = 0 }: PodLogRequest,
  { cluster, identity, stream, signal, path }: FollowContext & { readonly path: string },
  gathered: LineBatcher,
): Promise<void> {
  const lines = new LogLines();
  const isNew = ({ time }: ReadLine): boolean => (time ?? Infinity) > sinceMs;
  const add = (read: readonly ReadLine[]): void => gathered.add(pod, read.filter(isNew));
  const report = (state: LogPod['state'], text?: string): void => {
    gathered.flush();
    stream.send('pod', JSON.stringify({ pod, state, ...(text && { text }) } satisfies LogPod));
  };
  let status = 0;
  let refusal = '';
  const reader = {
    onHead: (code: number): void => {
      status = code;
      if (code === 200) report('open');
    },
    onData: (chunk: Buffer): void => {
      if (status === 200) add(lines.push(chunk));
      else refusal = (refusal + chunk.toString('utf8')).slice(0, MAX_MESSAGE_CHARS);
    },
  };
  const call = { method: 'GET', path, signal, isStream: true } as const;
  try {
    await cluster.send(identity, call, reader);
    add(lines.end());
    if (status === 200) report('ended');
    else report('refused', messageIn(refusal));
  } catch (error) {
    if (!signal.aborted) report(status === 200 ? 'ended' : 'refused', reasonOf(error));
  }
}

function pathOf({ pod, sinceMs, tail }: PodLogRequest, follow: boolean): string {
  const [namespace = '', name = '', container] = pod.split('/');
  const query = new URLSearchParams({ timestamps: 'true', follow: String(follow) });
  if (container !== undefined) query.set('container', container);
  if (tail !== undefined) query.set('tailLines', String(tail));
  // The API accepts only whole seconds, so `followPod` skips the earlier lines of that second.
  if (sinceMs !== undefined)
    query.set('sinceTime', `${new Date(sinceMs).toISOString().slice(0, 19)}Z`);
  return `/api/v1/namespaces/${namespace}/pods/${name}/log?${query.toString()}`;
}

/** The message of a `Status` object. */
function messageIn(text: string): string {
  const [, message] = /"message":("(?:[^"\\]|\\.)*")/.exec(text) ?? [];
  return message === undefined ? text : (JSON.parse(message) as string);
}

/**
 * Batches the lines of all Pods for the browser. While the browser is behind, new lines are dropped
 * and counted.
 */
class LineBatcher {
  readonly #following: FollowContext;
  readonly #dropped = new Map<string, number>();
  #lines: LogLine[] = [];
  #chars = 0;
  /**
   * For each Pod, the time up to which the browser has received its log. Each Pod needs its own
   * time, because nodes have separate clocks and logs arrive at different times.
   */
  readonly #reached: Map<string, number | undefined>;
  #cancel: CancelTimer | undefined;

  constructor(following: FollowContext, pods: readonly PodLogRequest[]) {
    this.#following = following;
    this.#reached = new Map(pods.map(({ pod, sinceMs }) => [pod, sinceMs]));
  }

  add(pod: string, lines: readonly ReadLine[]): void {
    if (lines.length === 0) return;
    const { clock, stream, signal } = this.#following;
    if (stream.isBehind) this.#dropped.set(pod, (this.#dropped.get(pod) ?? 0) + lines.length);
    else
      for (const line of lines) {
        this.#lines.push({ pod, ...line });
        this.#chars += line.line.length;
      }
    const reached = lines.findLast(({ time }) => time !== null)?.time;
    if (reached) this.#reached.set(pod, reached);
    if (signal.aborted) return;
    if (this.#chars > GATHERED_CHARS) this.flush();
    else this.#cancel ??= clock.setTimer(GATHER_MS, () => this.flush());
  }

  flush(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    const { stream } = this.#following;
    if (!stream.isBehind)
      for (const [pod, lines] of this.#dropped) {
        stream.send('dropped', JSON.stringify({ pod, lines }));
        this.#dropped.delete(pod);
      }
    if (this.#lines.length === 0) return;
    const lines = this.#lines;
    this.#lines = [];
    this.#chars = 0;
    stream.send('lines', JSON.stringify(lines), [...this.#reached.values()].join(','));
  }
}
