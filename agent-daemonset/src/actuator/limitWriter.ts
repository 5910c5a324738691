import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import type { CgroupLayout, PodCgroup } from '../usage/cgroupLayout.ts';
import {
  cgroupsToLimit,
  isGone,
  isOurs,
  millisOf,
  NO_QUOTA,
  ourQuota,
  readQuota,
  writeQuota,
} from './cpuLimit.ts';
import type { OwnQuotas } from './ownQuotas.ts';

/** What `LimitWriter` found and did on one Pod. */
export interface LimitOutcome {
  /** Whether a limit of the actuator is on the Pod now. */
  isLimited: boolean;
  /** Set if another program has changed the last limit: `lifted` it, or `replaced` it by its own. */
  change?: 'lifted' | 'replaced';
  /** `written` if the kernel took a new quota; otherwise its error code, if it refused one. */
  write?: 'written' | { readonly code: string };
}

/**
 * Brings the quotas of a Pod's cgroups to the wanted limit. It writes only quotas that differ, since
 * each write refills a cgroup's CPU time, and it never raises one above the Pod's own CPU limit.
 */
export class LimitWriter {
  readonly #files: CgroupFiles;
  readonly #own: OwnQuotas;
  /** The limits that this process last left, by Pod uid and cgroup. */
  readonly #left = new Map<string, ReadonlyMap<string, number | undefined>>();

  constructor(files: CgroupFiles, own: OwnQuotas) {
    this.#files = files;
    this.#own = own;
  }

  /**
   * Limits the Pod to `millis`, or lifts the limit if that is undefined. With `mayRaise: false`, a
   * stricter limit of another actuator stays.
   */
  set(
    layout: CgroupLayout,
    pod: PodCgroup,
    { millis, mayRaise }: { readonly millis: number | undefined; readonly mayRaise: boolean },
  ): LimitOutcome {
    const outcome: LimitOutcome = { isLimited: false };
    const before = this.#left.get(pod.uid);
    const left = new Map<string, number | undefined>();
    for (const path of cgroupsToLimit(this.#files, layout, pod)) {
      const from = readQuota(this.#files, layout, path);
      if (from === undefined) continue;
      const now = isOurs(from) ? millisOf(from) : undefined;
      if (before?.has(path) && before.get(path) !== now)
        outcome.change = now === undefined ? 'lifted' : 'replaced';
      const own = this.#own.of(path, from);
      const parent = path === pod.path ? undefined : readQuota(this.#files, layout, pod.path);
      const ceiling = Math.min(millisOf(own), millisOf(parent ?? NO_QUOTA));
      const wanted = millis !== undefined && millis < ceiling ? millis : undefined;
      const to = wanted === undefined ? own : ourQuota(wanted);
      const isRaise = now !== undefined && now < (wanted ?? Infinity);
      const isKept = isRaise && (!mayRaise || outcome.change === 'replaced');
      left.set(path, now);
      if (isKept || (now === wanted && millisOf(from) === millisOf(to))) continue;
      this.#own.keep(path, own);
      const code = writeQuota(this.#files, layout, path, { from, to });
      if (code === undefined) {
        left.set(path, wanted);
        outcome.write ??= 'written';
      } else if (!isGone(code)) outcome.write = { code };
    }
    this.#left.set(pod.uid, left);
    outcome.isLimited = [...left.values()].some((limit) => limit !== undefined);
    return outcome;
  }

  /** Forgets all but these Pods. */
  retain(pods: readonly PodCgroup[]): void {
    const uids = new Set(pods.map(({ uid }) => uid));
    for (const uid of this.#left.keys()) if (!uids.has(uid)) this.#left.delete(uid);
  }
}
