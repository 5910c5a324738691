/**
 * The `activeDeadlineSeconds` of a Job runs from its start, also while its Pods wait for Mezzo. Mezzo
 * records that wait in annotations, as a *credit*. Other programs apply the Job's spec, so Mezzo adds
 * the credit only when the deadline is near, and takes it out again when the Job ends.
 *
 * Example: a Job with a deadline of 3,600 s has a credit of 900 s. Five minutes before its deadline,
 * Mezzo writes 4,500, and keeps the author's 3,600 in `OWN_DEADLINE`. When the Job ends, Mezzo writes
 * 3,600 again. While Pods wait, the credit is granted a little in advance, so that it rarely changes.
 * Source: Kubernetes `pkg/controller/job/job_controller.go`, `pastActiveDeadline`.
 */
import { z } from 'zod';
import {
  DEADLINE_CREDIT,
  DEADLINE_EXTENDED_UNTIL,
  OWN_DEADLINE,
} from '../../../../common/model/guest.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { parseJson } from '../../../../common/schema/parseJson.ts';
import { isJobStopped, type OwnerObject } from '../../tasks/ownerKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { decideManagers, MEZZO, managersOf } from './decideManagers.ts';

/** A credit reaches into the future by a quarter of the wait so far, within these bounds. */
export const AHEAD_MS = { min: 120_000, max: 600_000 };
/** The next credit is due this long before the last one is used up, which outlasts a change of leader. */
const MARGIN_MS = 90_000;
/** A deadline is near for this long, which is how long the operator may be down without harm to it. */
export const NEAR_MS = 300_000;
const NO_CREDIT_MS = 0;

const Credit = z.object({
  seconds: z.int().min(0),
  /** The last value that Mezzo wrote. Any other value is the author's. */
  written: z.int().optional(),
  /** The field managers from which that write took the field. */
  managers: z.array(z.string()).optional(),
});

const creditOf = ({ metadata }: OwnerObject): z.infer<typeof Credit> =>
  parseJson(Credit, metadata.annotations?.[DEADLINE_CREDIT]) ?? { seconds: 0 };

/** Returns the time up to which the wait is in the credit. Earlier releases wrote only this annotation. */
const coveredMsOf = ({ metadata }: OwnerObject) =>
  timeOf(metadata.annotations?.[DEADLINE_EXTENDED_UNTIL]);

export const hasCredit = (job: OwnerObject): boolean => coveredMsOf(job) !== undefined;

export const nextCreditMs = (job: OwnerObject): number => (coveredMsOf(job) ?? 0) - MARGIN_MS;

const startMsOf = ({ metadata, status }: OwnerObject): number =>
  timeOf(status?.startTime ?? metadata.creationTimestamp) ?? 0;

export const endMsOf = (job: OwnerObject): number =>
  startMsOf(job) + (job.spec?.activeDeadlineSeconds ?? 0) * 1000;

export const nearMsOf = (job: OwnerObject): number => endMsOf(job) - NEAR_MS;

/** Returns the deadline that the author of the Job wants. */
function ownSecondsOf(job: OwnerObject, current: number): number {
  const own = Number(job.metadata.annotations?.[OWN_DEADLINE]);
  return current === creditOf(job).written && Number.isInteger(own)
    ? Math.min(own, current)
    : current;
}

/** Returns the deadline of the Job's author, and when the Job ends if it gets no more credit. */
export function deadlineOf(job: OwnerObject) {
  const current = job.spec?.activeDeadlineSeconds;
  if (current === undefined) return undefined;
  const ownMs = ownSecondsOf(job, current) * 1000;
  return { ownMs, endMs: startMsOf(job) + ownMs + storedCreditOf(job).seconds * 1000 };
}

/**
 * Returns an upper bound of the credit that a Job has in advance after this wait. It is rounded up
 * to one of three values, so that the scheduler can still treat similar Jobs as equal.
 */
export const maxAheadMs = (waitedMs: number): number =>
  [AHEAD_MS.min, AHEAD_MS.max / 2].find((ms) => waitedMs / 4 <= ms) ?? AHEAD_MS.max;

/** Returns the Job's credit in seconds, and the time up to which it covers the wait. */
function storedCreditOf(job: OwnerObject) {
  const untilMs = coveredMsOf(job) ?? NO_CREDIT_MS;
  // A resumed or copied Job has a new start, and waits before that do not count.
  const mostSeconds = Math.max(0, Math.ceil((untilMs - startMsOf(job)) / 1000));
  return { seconds: Math.min(creditOf(job).seconds, mostSeconds), untilMs };
}

/** Adds to the stored credit, if Pods wait since `waitsSinceMs` and the next credit is due. */
function decideCredit(job: OwnerObject, nowMs: number, waitsSinceMs: number | undefined) {
  const { seconds, untilMs } = storedCreditOf(job);
  if (waitsSinceMs === undefined || nowMs < nextCreditMs(job)) return { seconds, untilMs };
  const aheadMs = Math.min(AHEAD_MS.max, Math.max(AHEAD_MS.min, (nowMs - waitsSinceMs) / 4));
  const fromMs = Math.max(untilMs, waitsSinceMs, startMsOf(job));
  const added = Math.max(0, Math.ceil((nowMs + aheadMs - fromMs) / 1000));
  return { seconds: seconds + added, untilMs: fromMs + added * 1000 };
}

interface DeadlinePatch {
  readonly metadata: object;
  readonly spec?: { readonly activeDeadlineSeconds: number };
}

/**
 * Returns the next merge patch for a Job, if it needs one. A patch that changes the deadline makes
 * Mezzo the field's manager, so a second patch gives the field back to the former managers.
 * Guarantees: each patch follows from the Job alone, so a new leader continues after any of them.
 */
export function decideDeadline(
  job: OwnerObject,
  nowMs: number,
  waitsSinceMs?: number,
): DeadlinePatch | undefined {
  const current = job.spec?.activeDeadlineSeconds;
  if (current === undefined) return cleanUp(job);
  const own = ownSecondsOf(job, current);
  const stored = creditOf(job);
  const isStopped = isJobStopped(job);
  if (isStopped && own === current) return cleanUp(job);
  const { seconds, untilMs } = decideCredit(job, nowMs, waitsSinceMs);
  if (untilMs === NO_CREDIT_MS) return undefined;

  // Until the deadline is near, Mezzo only ever lowers it.
  const withCredit = isStopped ? own : own + seconds;
  const next = nowMs >= nearMsOf(job) ? withCredit : Math.min(current, withCredit);
  const changesDeadline = next !== current;
  const managersNow = managersOf(job);
  const managers = managersNow.includes(MEZZO) ? (stored.managers ?? managersNow) : managersNow;
  const credit = changesDeadline ? { seconds, written: next, managers } : { ...stored, seconds };
  const annotations = {
    [DEADLINE_EXTENDED_UNTIL]: isoTime(untilMs),
    [DEADLINE_CREDIT]: JSON.stringify(credit),
    [OWN_DEADLINE]: next === own ? null : String(own),
  };
  if (changesDeadline) return { metadata: { annotations }, spec: { activeDeadlineSeconds: next } };

  const handBack = decideManagers(job, managers);
  const isRecorded =
    untilMs === coveredMsOf(job) &&
    (job.metadata.annotations?.[OWN_DEADLINE] ?? null) === annotations[OWN_DEADLINE];
  return isRecorded && !handBack ? undefined : { metadata: { annotations, ...handBack } };
}

/** Removes Mezzo's annotations, and gives the field back to its managers. */
function cleanUp(job: OwnerObject): DeadlinePatch | undefined {
  if (!hasCredit(job)) return undefined;
  const annotations = {
    [DEADLINE_EXTENDED_UNTIL]: null,
    [DEADLINE_CREDIT]: null,
    [OWN_DEADLINE]: null,
  };
  const others = creditOf(job).managers?.filter((name) => name !== MEZZO) ?? [];
  return { metadata: { annotations, ...decideManagers(job, others) } };
}
