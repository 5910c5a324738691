/**
 * The only file that reads Mezzo's own sentences. Release 0.7.0 kept some state only in the words of
 * a status, and an event has no field for data. Call these functions only if a record lacks its cause.
 *
 * The phrases are copies, and no wording uses them: what is stored does not change with the wording.
 */

import type { EvictionRuleName } from '../model/causes/evictionRule.ts';
import type { Skip, SkipCode } from '../model/causes/jobCause.ts';
import type { KillCause, StoredLossCause } from '../model/causes/stopCause.ts';
import type { StoredWaitCauses } from '../model/causes/storedWaitCause.ts';
import type { StoredUpdateCause } from '../model/causes/updateCause.ts';

/** `status.pending` of a job or a PodSet. */
export interface StoredWait {
  readonly summary: string;
  readonly causes?: StoredWaitCauses;
}

/** Returns the causes of a wait. Of one that 0.7.0 stored, it finds those on which a new leader acts. */
export function causesOf(wait: StoredWait | undefined): StoredWaitCauses {
  if (wait === undefined || wait.causes !== undefined) return wait?.causes;
  const { summary } = wait;
  if (summary.includes(', and evicts nothing meanwhile'))
    return [{ code: 'RetryAvoidsNodes', evictsNothing: true }];
  return summary.includes('waiting for its turn') ? [{ code: 'WaitsForTurn' }] : [];
}

const RULE_TITLES = new Map<string, EvictionRuleName>([
  ['"higher tier"', 'HigherTier'],
  ['"guarantee"', 'Guarantee'],
  ['"fair share"', 'FairShare'],
  ['"base share"', 'BaseShare'],
  ['"higher priority"', 'HigherPriority'],
  ['"essential task"', 'EssentialTask'],
  ['"larger replacement"', 'LargerReplacement'],
]);

/** Returns the `rules` of a preemption of 0.7.0, which names them in its message. */
export const rulesInMessage = (message = ''): EvictionRuleName[] =>
  [...RULE_TITLES].flatMap(([title, name]) => (message.includes(title) ? name : []));

/** True if a preemption from before the field `reason` was abandoned because a victim was stuck. */
export const isStuckVictimMessage = (message = ''): boolean =>
  message.endsWith('which does not end');

/** Returns the `cause` of an entry of `status.preempted` of 0.7.0, if it is Mezzo's own preemption. */
export function lossCauseInMessage(message = ''): StoredLossCause | undefined {
  const preemptor = /^for ([^;]+)/.exec(message)?.[1];
  if (preemptor === undefined) return undefined;
  return { code: 'Preemption', preemptor, rules: rulesInMessage(message) };
}

/** Returns the kill cause of a Pod that 0.7.0 has begun to stop. */
export function killCauseInReason(reason: string): KillCause | undefined {
  if (reason === 'the job was scaled down, or no longer needs this extra instance')
    return 'ScaledDown';
  if (reason === 'its Pod was deleted by somebody else') return 'DeletedByOthers';
  if (reason === 'its agent was unreachable') return 'AgentUnreachable';
  if (reason.startsWith('launch failed: ')) return 'LaunchFailed';
  return reason.startsWith('moved to') ? 'Moved' : undefined;
}

/** Returns the `rule` in the kill reason of a Pod that a former leader has chosen as a victim. */
export const ruleInKillReason = (reason = ''): string | undefined =>
  /\((\w+), record /.exec(reason)?.[1];

/** Returns the id of the preemption that an event `TaskPreempted` announces. */
export const preemptionIdInNote = (note = ''): string | undefined =>
  /record (\S+)\)/.exec(note)?.[1];

/** True if an event `TaskPreempted` names this victim, by its Pod or by its instance. */
export const isNoteAbout = (note: string, pod: string, instance: number | undefined): boolean =>
  note.startsWith(`Pod ${pod} `) || note.startsWith(`instance ${instance} `);

const EVICTED = 'the Pod is evicted, because ';
const STOP_ADVICE = [
  '; the gang waits again as a whole',
  '; raise the Quota to run both',
  '; raise the Quota, or have an administrator annotate such a Pod with mezzo.dev/above-limit=true',
];

/** Returns the `why` in an event about a guest, or undefined if the event announces no eviction. */
export function whyInStopEvent(
  { reason = '', note = '' }: { readonly reason?: string; readonly note?: string },
  pod: string,
  agent: string,
): string | undefined {
  const subject = `Pod ${pod} on ${agent}`;
  const openings = new Map([
    ['TaskKilled', [`killed ${subject}: `, 'killed an instance to replace it: ']],
    ['TaskPreempted', [`${subject} was `]],
    ['TaskRevoked', [`${subject} was `]],
    ['TaskMoved', [`${subject} is `]],
    ['Replaced', [EVICTED]],
    ['GangIncomplete', [EVICTED]],
    ['OverLimit', [EVICTED]],
    ['RanTooLong', [EVICTED]],
  ]);
  const opening = openings.get(reason)?.find((text) => note.startsWith(text));
  const advice = STOP_ADVICE.find((text) => note.endsWith(text)) ?? '';
  return opening && note.slice(opening.length, note.length - advice.length);
}

/** Returns the causes in `status.update.message` of 0.7.0 on which the operator acts. */
export function updateCausesInMessage(message: string): readonly StoredUpdateCause[] {
  if (/^step \d+ of \d+ is done/.test(message)) return [{ code: 'StepDone' }];
  const isOfConfig = message.includes('fix the config, because a rollback cannot restore it');
  const [detail, ofRollback] = message.split('; the rollback failed too: ');
  if (ofRollback === undefined) return isOfConfig ? [{ code: 'FailedWithConfig' }] : [];
  const code = isOfConfig ? 'RollbackFailedWithConfig' : 'RollbackFailed';
  return [{ code: 'Failed', detail }, { code }];
}

/** Reads the text of a skip that 0.7.0 has stored without a code. */
function skipInText(text: string): Skip {
  if (/^\S+ was suspended$/.test(text)) return { code: 'Suspended', text };
  const [, deleted] = /; (\S{1,40}) was deleted$/.exec(text) ?? [];
  if (deleted !== undefined) return { code: `ParentDeleted:${deleted}`, text };
  return { code: / waited (longer than|for parents)/.test(text) ? 'WaitedTooLong' : 'Other', text };
}

/** Returns the cause of a skip, whichever release has stored it. */
export function storedSkip(
  after: { readonly cause?: string | undefined; readonly causeCode?: string | undefined } = {},
): Skip | undefined {
  const { cause: text, causeCode } = after;
  if (text === undefined) return undefined;
  return causeCode === undefined ? skipInText(text) : { code: causeCode as SkipCode, text };
}

/** Returns the final message of an AdhocJob without the note that 0.7.0 added while a repair waited. */
export const withoutRepairNote = (message: string): string =>
  message.split('; the requested repair waits for the clean-up ')[0] ?? message;

/** Returns the run that an event `RunStarted` names, or its entry in the journal. */
export const runInStartedNote = (note: string): string | undefined =>
  /^started (\S+) for /.exec(note)?.[1];
