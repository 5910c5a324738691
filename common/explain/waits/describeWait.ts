import type { WaitCause } from '../../model/causes/waitCause.ts';
import type { Subject } from '../phrases.ts';
import { CLAUSE_SEPARATOR, TASK_WORD } from '../phrases.ts';
import { sentenceOf, type Wording } from '../wording.ts';
import type { Context } from './context.ts';
import { NODE_WORDING } from './nodeWording.ts';
import { PREEMPTION_WORDING } from './preemptionWording.ts';
import { QUOTA_WORDING } from './quotaWording.ts';
import { SHARE_WORDING } from './shareWording.ts';
import { WORKLOAD_WORDING } from './workloadWording.ts';

/** The maximum length of `status.pending.summary`. */
export const MAX_SUMMARY = 2048;

export const WAIT_WORDING: Wording<WaitCause, Context> = {
  ...NODE_WORDING,
  ...QUOTA_WORDING,
  ...PREEMPTION_WORDING,
  ...SHARE_WORDING,
  ...WORKLOAD_WORDING,
};

/** These come last in a report, and say how the rest is to be read. So a cut spares them. */
const CLOSING: ReadonlySet<WaitCause['code']> = new Set([
  'NodesCountedAt',
  'OnlySomeServed',
  'AwaitsPool',
  'RetryAvoidsNodes',
]);

/** Words the causes of one wait, in their order. */
export function describeWait(causes: readonly WaitCause[], subject: Subject = 'job'): string {
  const context: Context = {
    subject,
    task: TASK_WORD[subject],
    isBeingServed: causes.some(({ code }) => code === 'StoppingVictims' || code === 'MovingTasks'),
  };
  const sentences = causes.map((cause) => sentenceOf(WAIT_WORDING, cause, context));
  const text = sentences.join(CLAUSE_SEPARATOR);
  if (text.length <= MAX_SUMMARY) return text;
  const closingAt = causes.findIndex(({ code }) => CLOSING.has(code));
  const closing = closingAt < 0 ? '' : ['', ...sentences.slice(closingAt)].join(CLAUSE_SEPARATOR);
  return text.slice(0, Math.max(0, MAX_SUMMARY - closing.length)) + closing;
}

/** Some instances of a job that wait for the same causes. */
export interface WaitingPart {
  readonly instances: number;
  readonly causes: readonly WaitCause[];
}

/** Words the wait of a job. If its instances wait for different causes, each part gets its count. */
export const describeParts = (parts: readonly WaitingPart[]): string =>
  parts
    .map(({ instances, causes }) =>
      parts.length === 1 ? describeWait(causes) : `${instances} of them: ${describeWait(causes)}`,
    )
    .join(CLAUSE_SEPARATOR);
