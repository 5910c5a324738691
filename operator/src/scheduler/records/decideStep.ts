import { parseJobKey } from '../../../../common/model/keys.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { Preemption } from '../workload.ts';

/** What is known now about one stored preemption, which evicts victims for one waiting instance. */
export interface StepFacts<Victim> {
  readonly nowMs: number;
  /** Since when this leader acts. Without a leader no task can start, so earlier time does not count. */
  readonly leadsSinceMs: number;
  /** The agent of the preempting instance, once that instance has a live Pod. */
  readonly placedOn: string | undefined;
  /** False if the workload no longer needs the instance. */
  readonly isNeeded: boolean;
  /** True if a framework was offered the held room, and started no task there. */
  readonly isUnused?: boolean;
  /** True if the hold has ended for good. */
  readonly hasHoldEnded?: boolean;
  readonly whyHoldEnded?: string | undefined;
  /** True if the instance's old task runs, and its update no longer asks for this room. */
  readonly isWithdrawn?: boolean;
  /** True if a former leader chose the victims and evicted none of them. */
  readonly isInherited?: boolean;
  /** True while the task that the instance replaces is being stopped. */
  readonly isOldStopping?: boolean;
  /** If this preemption has to wait for others, the time at which their last victim ends. */
  readonly othersFreeAtMs?: number;
  /** The victims that still hold resources. */
  readonly victims: readonly Victim[];
  /** Whether the victim may be evicted now. For example, other victims may have to end first. */
  readonly isDue: (victim: Victim) => boolean;
}

export interface Step<Victim> {
  /** The victims to evict before the record is stored. */
  readonly evict: readonly Victim[];
  readonly next: Preemption;
}

/** A preemption is abandoned if its task has not used the freed room within this time. */
export const HOLD_MS = 180_000;
/**
 * After this time, room may have become free, so that no victim is needed. A new leader then abandons
 * a preemption that has evicted nothing yet, and every leader searches again before an eviction.
 */
export const MAX_DECISION_AGE_MS = 3_000;

export const isAged = ({ startedAt }: Preemption, nowMs: number): boolean =>
  nowMs - (timeOf(startedAt) ?? 0) > MAX_DECISION_AGE_MS;

/**
 * Decides the next step of an unfinished preemption. The first rule that applies wins. A record goes
 * from `Intended` to `Evicting`, to `Held` once its victims have ended, and to `Completed` once its
 * task is placed. It may be `Abandoned` at any time.
 * Guarantees: progress is read from the victims' Pods, so repeating a step after a crash is safe.
 */
export function decideStep<Victim extends { readonly deleting: boolean }>(
  record: Preemption,
  facts: StepFacts<Victim>,
): Step<Victim> {
  const { nowMs, placedOn, isNeeded, isInherited, isOldStopping, victims, isDue } = facts;
  const finish = (phase: 'Completed' | 'Abandoned', outcome: string): Step<Victim> => ({
    evict: [],
    next: finished(record, phase, outcome, nowMs),
  });
  if (placedOn !== undefined) return finish('Completed', `was placed on ${placedOn}`);
  if (facts.isUnused)
    return finish(
      'Abandoned',
      `was not launched on the offer for ${record.agent}; the capacity is offered to all roles again`,
    );
  if (!isNeeded) return finish('Abandoned', 'is no longer needed');
  if (facts.hasHoldEnded)
    return finish('Abandoned', facts.whyHoldEnded ?? 'has used or lost its reserved capacity');
  if (facts.isWithdrawn)
    return finish('Abandoned', 'keeps running, because its update was stopped or changed');
  if (isInherited === true && isAged(record, nowMs))
    return finish(
      'Abandoned',
      'is considered again, because the leader changed before any eviction',
    );
  // The preempting task has `HOLD_MS` to use the freed room, counted from the end of the last
  // victim's grace period. Each eviction moves `graceDeadline`.
  const freeAtMs = Math.max(
    timeOf(record.startedAt) ?? 0,
    timeOf(record.graceDeadline) ?? 0,
    facts.othersFreeAtMs ?? 0,
    facts.leadsSinceMs,
  );
  // Do not time out while a victim is still terminating. If the victim gets stuck, a pass abandons
  // the preemption instead.
  if (nowMs - freeAtMs > HOLD_MS && !isOldStopping && !victims.some((victim) => victim.deleting))
    return finish(
      'Abandoned',
      `was not placed within ${HOLD_MS / 1000} s after the victims' grace period; the capacity is offered to all roles again`,
    );
  return {
    evict: victims.filter((victim) => !victim.deleting && isDue(victim)),
    next: { ...record, phase: victims.length === 0 ? 'Held' : 'Evicting' },
  };
}

/** For these kinds an instance number means nothing to users. */
const SUBJECTS: Readonly<Record<string, string>> = {
  Framework: 'a task of the framework',
  PodSet: 'a Pod',
};

/** Returns how messages refer to the preempting task, for example "instance 3" or "a Pod". */
export const subjectOf = (preemptor: string, instance: number): string =>
  SUBJECTS[parseJobKey(preemptor).kind] ?? `instance ${instance}`;

/**
 * Returns a copy of the record with a final phase and a message. The message names the preempting
 * task and ends with `outcome`, as in "instance 3 is no longer needed".
 */
export function finished(
  record: Preemption,
  phase: 'Completed' | 'Abandoned',
  outcome: string,
  nowMs: number,
): Preemption {
  const message = `${subjectOf(record.preemptor, record.instance)} ${outcome}`.slice(0, 1024);
  return { ...record, phase, finishedAt: isoTime(nowMs), message };
}
