import type { FileFacts, TaskFiles } from '../ports/taskFiles.ts';
import { type LogStream, logFilesInOrder, streamOf } from './criLog.ts';
import type { TaskPlace } from './taskPath.ts';

export interface SandboxRoots {
  /** The kubelet's Pod directory, which contains `<uid>/volumes/…`. */
  readonly podsDir: string;
  /**
   * The kubelet's log directory, which contains
   * `<namespace>_<name>_<uid>/<container>/<restart>.log`.
   */
  readonly logsDir: string;
}

/**
 * Maximum bytes read from the end of a container's log. Older output is treated as rotated away.
 */
const MAX_LOG_BYTES = 32 * 1024 * 1024;
/**
 * Returns the name of a container's sandbox volume. In a task group, the containers `task-0`,
 * `task-1` … have the volumes `sandbox-0`, `sandbox-1` …. For a single task, the names have no
 * number.
 */
const volumeOf = (container: string): string => container.replace(/^task/, 'sandbox');
const STREAMS: readonly LogStream[] = ['stdout', 'stderr'];

export type FileContents =
  | { readonly kind: 'file'; readonly bytes: Buffer; readonly sizeBytes: number }
  | { readonly kind: 'directory' };

/**
 * A task's sandbox, laid out as on a Mesos agent. It contains the task's files, and the task's
 * output in `stdout` and `stderr`. Each other container in the Pod has a directory with its own
 * `stdout` and `stderr`.
 */
export class TaskSandbox {
  readonly #files: TaskFiles;
  readonly #roots: SandboxRoots;

  constructor(files: TaskFiles, roots: SandboxRoots) {
    this.#files = files;
    this.#roots = roots;
  }

  /**
   * Lists a directory, or returns the single entry for a file. Returns undefined if the path does
   * not exist or is forbidden.
   */
  browse(place: TaskPlace): readonly FileFacts[] | undefined {
    const log = this.#logAt(place);
    if (log?.kind === 'stream') {
      const facts = this.#streamFacts(place, log.container, log.stream);
      return facts === undefined ? undefined : [facts];
    }
    if (log?.kind === 'container')
      return STREAMS.flatMap((stream) => this.#streamFacts(place, log.container, stream) ?? []);
    const files = this.#browseFiles(place);
    if (place.parts.length > 0) return files;
    const logs = this.#logEntries(place);
    return files === undefined && logs.length === 0 ? undefined : [...logs, ...(files ?? [])];
  }

  read(
    place: TaskPlace,
    range: { readonly offset: number; readonly length: number },
  ): FileContents | undefined {
    const log = this.#logAt(place);
    if (log?.kind === 'stream') {
      const all = this.#readStream(place, log.container, log.stream);
      if (all === undefined) return undefined;
      const bytes = all.subarray(range.offset, range.offset + range.length);
      return { kind: 'file', bytes, sizeBytes: all.length };
    }
    if (log?.kind === 'container' || place.parts.length === 0) return { kind: 'directory' };
    if (!place.task.mayReadFiles) return undefined;
    const root = this.#sandboxOf(place);
    if (this.#files.stat(root, place.parts)?.kind === 'directory') return { kind: 'directory' };
    const contents = this.#files.read(root, place.parts, range);
    return contents === undefined ? undefined : { kind: 'file', ...contents };
  }

  /** The path of a task's sandbox on the node. */
  hostPathOf(place: TaskPlace): string {
    return this.#sandboxOf(place);
  }

  #sandboxOf({ task }: TaskPlace): string {
    return `${this.#roots.podsDir}/${task.podUid}/volumes/kubernetes.io~empty-dir/${volumeOf(task.container)}`;
  }

  #logsOf({ task }: TaskPlace): string {
    return `${this.#roots.logsDir}/${task.namespace}_${task.podName}_${task.podUid}`;
  }

  #browseFiles(place: TaskPlace): readonly FileFacts[] | undefined {
    if (!place.task.mayReadFiles) return undefined;
    const root = this.#sandboxOf(place);
    const facts = this.#files.stat(root, place.parts);
    if (facts === undefined) return undefined;
    return facts.kind === 'directory' ? this.#files.list(root, place.parts) : [facts];
  }

  /**
   * Returns the log that a path refers to. As in Mesos, a log hides a task's file of the same name.
   */
  #logAt(
    place: TaskPlace,
  ):
    | { readonly kind: 'container'; readonly container: string }
    | { readonly kind: 'stream'; readonly container: string; readonly stream: LogStream }
    | undefined {
    const [first = '', second] = place.parts;
    if (!place.task.mayReadLogs || place.parts.length > 2 || first === '') return undefined;
    const { main, others } = this.#containers(place);
    const direct = STREAMS.find((name) => name === first);
    if (second === undefined && direct !== undefined && main !== undefined)
      return { kind: 'stream', container: main, stream: direct };
    if (!others.includes(first)) return undefined;
    if (second === undefined) return { kind: 'container', container: first };
    const nested = STREAMS.find((name) => name === second);
    return nested === undefined ? undefined : { kind: 'stream', container: first, stream: nested };
  }

  #containers(place: TaskPlace): {
    readonly main: string | undefined;
    readonly others: readonly string[];
  } {
    const names = (this.#files.list(this.#logsOf(place), []) ?? [])
      .filter((entry) => entry.kind === 'directory')
      .map((entry) => entry.name);
    const main =
      names.length === 1 ? names[0] : names.find((name) => name === place.task.container);
    return { main, others: names.filter((name) => name !== main) };
  }

  #logEntries(place: TaskPlace): readonly FileFacts[] {
    if (!place.task.mayReadLogs) return [];
    const { main, others } = this.#containers(place);
    const streams =
      main === undefined
        ? []
        : STREAMS.flatMap((stream) => this.#streamFacts(place, main, stream) ?? []);
    const directories = others.flatMap(
      (name) => this.#files.stat(this.#logsOf(place), [name]) ?? [],
    );
    return [...streams, ...directories];
  }

  #streamFacts(place: TaskPlace, container: string, stream: LogStream): FileFacts | undefined {
    const newest = this.#logFiles(place, container).at(-1);
    const facts =
      newest === undefined ? undefined : this.#files.stat(this.#logsOf(place), [container, newest]);
    const bytes = this.#readStream(place, container, stream);
    if (facts === undefined || bytes === undefined) return undefined;
    return { ...facts, name: stream, sizeBytes: bytes.length };
  }

  #logFiles(place: TaskPlace, container: string): readonly string[] {
    const entries = this.#files.list(this.#logsOf(place), [container]) ?? [];
    return logFilesInOrder(entries.map((entry) => entry.name));
  }

  #readStream(place: TaskPlace, container: string, stream: LogStream): Buffer | undefined {
    const names = this.#logFiles(place, container);
    if (names.length === 0) return undefined;
    const parts: Buffer[] = [];
    let left = MAX_LOG_BYTES;
    for (const name of names.toReversed()) {
      if (left <= 0) break;
      const where = [container, name];
      const size = this.#files.stat(this.#logsOf(place), where)?.sizeBytes ?? 0;
      const range = { offset: Math.max(0, size - left), length: Math.min(size, left) };
      const contents = this.#files.read(this.#logsOf(place), where, range);
      parts.unshift(contents?.bytes ?? Buffer.alloc(0));
      left -= size;
    }
    return streamOf(Buffer.concat(parts), stream);
  }
}
