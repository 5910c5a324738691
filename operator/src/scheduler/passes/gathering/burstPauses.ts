import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { parseTime } from '../../../../../common/model/timestamps.ts';
import type { Burster } from '../../records/burstRecords.ts';
import type { StoredBurst } from '../../workload.ts';

const PAUSE_FACTOR = 3;
const MAX_PAUSES = 10_000;

interface Pause {
  readonly untilMs: number;
  /** When room last failed to come in time. Work counts its waiting time from then. */
  readonly missedAtMs: number;
}

/** Gathered room is idle. So a branch that has gathered for a burst pauses three times as long, even if the workload is deleted. */
export class BurstPauses {
  readonly #pauses = new BoundedMap<string, Pause>(MAX_PAUSES);
  /** The bursts that gather room, by workload uid. */
  readonly #gathering = new Map<string, { readonly path: string; readonly record: StoredBurst }>();
  readonly #ends = new BoundedMap<string, number>(MAX_PAUSES);

  /** Returns the end of a role's latest burst. If its work has stopped early, the role may use the rest. */
  runsUntilMs(role: string, pool: string | undefined): number {
    return this.#ends.get(`${pool} ${role}`) ?? 0;
  }

  /** A role that has caught up has no rest to use. */
  noteRunning(
    { role, pool, until }: StoredBurst,
    { isAhead }: { readonly isAhead: boolean },
  ): void {
    this.#ends.set(`${pool} ${role}`, isAhead ? 0 : parseTime(until));
  }

  of(path: string, pool: string | undefined): Pause {
    return this.#pauses.get(`${pool} ${path}`) ?? { untilMs: 0, missedAtMs: 0 };
  }

  /** Input: `branchOf` returns the highest branch whose share a burst exceeds. */
  note(
    all: readonly Burster[],
    nowMs: number,
    branchOf: (record: StoredBurst) => string | undefined,
  ): void {
    const now = all.filter(({ record }) => record.phase === 'Gathering' && !record.follows);
    for (const [uid, { path, record }] of this.#gathering) {
      if (now.some(({ workload }) => workload.uid === uid)) continue;
      this.#gathering.delete(uid);
      this.#pauses.set(`${record.pool} ${path}`, {
        untilMs: nowMs + PAUSE_FACTOR * (nowMs - parseTime(record.since)),
        missedAtMs:
          nowMs >= parseTime(record.until) ? nowMs : this.of(path, record.pool).missedAtMs,
      });
    }
    for (const { workload, record } of now) {
      const path = this.#gathering.get(workload.uid)?.path ?? branchOf(record);
      if (path !== undefined) this.#gathering.set(workload.uid, { path, record });
    }
  }
}
