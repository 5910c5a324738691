import type { HostFiles } from '../ports/hostFiles.ts';

/** A Pod's cgroup in `/proc/<pid>/cgroup`, as both drivers of the kubelet name it. */
const POD = /[/-]pod([0-9a-f][0-9a-f_-]{7,63})(?:\.slice)?(?:\/|$)/m;
/** How long the Pod of a thread is cached; short, as a new process starts outside the cgroup of its Pod. */
const KNOWN_FOR_MS = 2000;
/** After a longer pause, the next reading only starts the measurement again. */
const MAX_PAUSE_MS = 1000;
const MAX_THREADS = 10_000;

/**
 * How long tasks of Pods waited for a CPU, from the run queue time of each thread: for kernels that do not report it by
 * cgroup. Reads one file per thread.
 */
export class ThreadWaits {
  readonly #files: HostFiles;
  readonly #proc: string;
  #podOf = new Map<string, string | undefined>();
  #foundMs = -Infinity;
  #readMs = -Infinity;
  #threads: ReadonlyMap<string, number> = new Map();
  #waited: ReadonlyMap<string, number> = new Map();

  constructor(files: HostFiles, proc: string) {
    this.#files = files;
    this.#proc = proc;
  }

  /** False where the kernel does not count it: the file is missing, or has zeros, although the first process has run. */
  isKnown(): boolean {
    return /^[1-9]/.test(this.#files.readText(`${this.#proc}/1/schedstat`) ?? '');
  }

  /** By uid, the time in µs that the longest waiting thread waited; counts from the first reading. */
  read(uids: ReadonlySet<string>, nowMs: number): ReadonlyMap<string, number> {
    const goesOn = nowMs - this.#readMs <= MAX_PAUSE_MS;
    if (nowMs - this.#foundMs > KNOWN_FOR_MS) {
      this.#podOf = new Map();
      this.#foundMs = nowMs;
    }
    const threads = new Map<string, number>();
    const waited = new Map([...uids].map((uid) => [uid, 0]));
    for (const process of this.#files.list(this.#proc)) {
      const uid = this.#uidOf(process);
      if (uid === undefined || !uids.has(uid)) continue;
      for (const thread of this.#files.list(`${this.#proc}/${process}/task`)) {
        if (threads.size >= MAX_THREADS) break;
        const usec = this.#waitOf(`${process}/task/${thread}`);
        threads.set(thread, usec);
        const since = usec - (this.#threads.get(thread) ?? (goesOn ? 0 : usec));
        waited.set(uid, Math.max(waited.get(uid) ?? 0, since));
      }
    }
    this.#threads = threads;
    this.#readMs = nowMs;
    this.#waited = new Map(
      [...waited].map(([uid, usec]) => [uid, (this.#waited.get(uid) ?? 0) + usec]),
    );
    return this.#waited;
  }

  #uidOf(process: string): string | undefined {
    if (!/^[0-9]+$/.test(process)) return undefined;
    if (!this.#podOf.has(process)) {
      const text = this.#files.readText(`${this.#proc}/${process}/cgroup`) ?? '';
      this.#podOf.set(process, POD.exec(text)?.[1]?.replaceAll('_', '-'));
    }
    return this.#podOf.get(process);
  }

  /** Source: Linux `Documentation/scheduler/sched-stats.rst`, /proc/<pid>/schedstat. */
  #waitOf(thread: string): number {
    const [, waitedNs] =
      this.#files.readText(`${this.#proc}/${thread}/schedstat`)?.split(' ') ?? [];
    return Math.floor(Number(waitedNs ?? 0) / 1000);
  }
}
