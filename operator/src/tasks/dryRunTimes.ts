/**
 * All times that concern dry runs of Pods. No watch reports that a policy, a webhook or a quota
 * would now answer differently, so each answer is trusted for a time, and then asked for again.
 */

import type { BackOff } from '../../../common/model/backOff.ts';

/**
 * How long it is trusted what admission adds to the Pods of a template. The time can be long:
 * defaults and webhooks rarely change, and once a Pod exists, its real values are counted.
 */
const ADMITTED_MS = 10 * 60_000;
/** How long a failed dry run stands, unless it is repeated sooner. */
const FAILED_MS = 15_000;
/** The longest time between two checks for a task that waits for room. */
export const RECHECK_MS = 10_000;
/** The first delay after a failure. A new namespace has its service account by then. */
const FIRST_RETRY_MS = 2_000;
/** An old answer keeps no Pod from starting for longer. It gives under 60 attempts in an hour. */
const LONGEST_RETRY_MS = 68_000;
/** How long work that serves other namespaces too waits for a dry run that it can do without. */
export const MAX_WAIT_MS = 2_000;

/** The delays between attempts to create a Pod, whether they are dry runs or real. */
export const POD_RETRY = {
  refused: { firstMs: FIRST_RETRY_MS, longestMs: RECHECK_MS },
  /** The API server, a webhook or a service account is missing. */
  unavailable: { firstMs: FIRST_RETRY_MS, longestMs: LONGEST_RETRY_MS },
} as const satisfies Record<string, BackOff>;

export interface DryRunUse<Kind extends string> {
  /** How long each kind of answer is fresh. A back-off grows while the kind stays the same. */
  readonly fresh: Readonly<Record<Kind, number | BackOff>>;
  /** How long an answer other than `admitted` is remembered, fresh or not. */
  readonly keptMs: number;
}

/** The questions that dry runs answer. */
export const DRY_RUN_USES = {
  /** May a job create Pods of its template, and how large will they be? */
  template: {
    fresh: {
      admitted: ADMITTED_MS,
      refused: FAILED_MS,
      undecided: FAILED_MS,
      unavailable: POD_RETRY.unavailable,
    },
    keptMs: ADMITTED_MS,
  },
  /**
   * What does admission add to a framework's Pod? An outdated answer may drop the task. A refusal
   * may concern only one Pod, so the next Pod is tried anew.
   */
  launch: {
    fresh: {
      admitted: LONGEST_RETRY_MS,
      unsupported: LONGEST_RETRY_MS,
      unavailable: FAILED_MS,
      failed: 0,
    },
    keptMs: LONGEST_RETRY_MS,
  },
  /** May tasks be stopped for these Pods? That cannot be undone, so each plan asks anew. */
  preemption: { fresh: { admitted: 0, refused: POD_RETRY.refused }, keptMs: FAILED_MS },
  /** May placeholders ask for nodes? The answer is kept for as long as the workload waits. */
  placeholder: {
    fresh: { admitted: RECHECK_MS, refused: RECHECK_MS, unanswered: RECHECK_MS },
    keptMs: Number.POSITIVE_INFINITY,
  },
} as const satisfies Record<string, DryRunUse<never>>;
