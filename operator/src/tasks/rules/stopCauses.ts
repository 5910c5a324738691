import { ABOVE_LIMIT } from '../../../../common/model/guest.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import type { Intent } from './podState.ts';

/** What can keep a guest from being evicted: its tier, harm to its Job, or a PodDisruptionBudget. */
type Safeguard = 'tier' | 'job' | 'budget';

export interface StopRule {
  /** Says whether one of Mezzo's own Pods is evicted or deleted, and in which state it then is. */
  readonly intent: Intent;
  /** Default: all. */
  readonly heeds?: readonly Safeguard[];
  readonly event: Reason;
  readonly type: 'Normal' | 'Warning';
  /**
   * `before` records the event as soon as a dry run has passed, because the reply to the eviction
   * may be lost. `after` waits for the reply.
   */
  readonly timing: 'before' | 'after';
  readonly wording: keyof typeof OPENINGS;
  /** The end of the event's note. */
  readonly advice?: string;
}

const BY_JOB = { event: 'TaskKilled', type: 'Normal', timing: 'after', wording: 'killed' } as const;
const FOR_OTHERS = { intent: 'preempt', type: 'Warning', timing: 'before' } as const;
const PASSED_LIMIT = {
  intent: 'restart',
  event: 'OverLimit',
  type: 'Warning',
  timing: 'after',
  wording: 'because',
} as const;
const EXEMPT = `; raise the Quota, or have an administrator annotate such a Pod with ${ABOVE_LIMIT}=true`;

const RULES = {
  kill: { ...BY_JOB, intent: 'kill' },
  restart: { ...BY_JOB, intent: 'restart', wording: 'replaced' },
  /** The rest of a job's gang follows a preempted member. */
  gangStop: { ...BY_JOB, intent: 'preempt' },
  drain: { ...BY_JOB, intent: 'drain' },
  /** If the event is lost with the leader, the next one records it. */
  preemption: { ...FOR_OTHERS, event: 'TaskPreempted', timing: 'after', wording: 'was' },
  revocation: { ...FOR_OTHERS, event: 'TaskRevoked', wording: 'was' },
  move: { intent: 'drain', event: 'TaskMoved', type: 'Normal', timing: 'before', wording: 'is' },
  rollout: { ...FOR_OTHERS, event: 'Replaced', type: 'Normal', wording: 'because' },
  /** The Pod has never run, so its tier does not protect it. */
  pinned: {
    ...FOR_OTHERS,
    event: 'Replaced',
    type: 'Normal',
    wording: 'because',
    heeds: ['job', 'budget'],
  },
  incompleteGang: {
    ...FOR_OTHERS,
    event: 'GangIncomplete',
    wording: 'because',
    advice: '; the gang waits again as a whole',
  },
  /** A protected Pod or a DaemonSet of the same role needs the quota. */
  quotaNeeded: {
    ...FOR_OTHERS,
    event: 'OverLimit',
    wording: 'because',
    advice: '; raise the Quota to run both',
  },
  taskOverLimit: PASSED_LIMIT,
  /** A team's own budget must not keep it above a limit. */
  guestOverLimit: { ...PASSED_LIMIT, heeds: [], advice: EXEMPT },
  /** The Pod passed a limit only because Mezzo was down. */
  outageExcess: { ...PASSED_LIMIT, heeds: ['job', 'budget'], advice: EXEMPT },
  /** The Pod's author asked for this, so its tier does not protect it. */
  runLimit: { ...PASSED_LIMIT, event: 'RanTooLong', heeds: ['budget'] },
} as const satisfies Record<string, StopRule>;

export type StopCause = keyof typeof RULES;

/** Every cause for which Mezzo stops a running Pod, how it then stops it, and which event it records. */
export const STOP_CAUSES: Readonly<Record<StopCause, StopRule>> = RULES;

export const heeds = (cause: StopCause, safeguard: Safeguard): boolean =>
  STOP_CAUSES[cause].heeds?.includes(safeguard) ?? true;

export interface StoppedTask {
  /** Such as `instance 2 on node-1`, or `Pod web-0 on node-1`. */
  readonly subject: string;
  /** Such as `the Pod is evicted`. */
  readonly fate: string;
}

/** The start of an event's note. The order's `why` follows it. */
const OPENINGS = {
  was: ({ subject }) => `${subject} was `,
  is: ({ subject }) => `${subject} is `,
  because: ({ fate }) => `${fate}, because `,
  killed: ({ subject }) => `killed ${subject}: `,
  // The kills of an update are merged into one event with a count. The journal records each kill.
  replaced: () => 'killed an instance to replace it: ',
} as const satisfies Record<string, (task: StoppedTask) => string>;

export function stopNoteOf(cause: StopCause, task: StoppedTask, why: string): string {
  const { wording, advice = '' } = STOP_CAUSES[cause];
  return `${OPENINGS[wording](task)}${why}${advice}`;
}

/** The reverse of `stopNoteOf`. Returns undefined if the event does not announce a stop. */
export function whyInNote(reason: string, note: string, task: StoppedTask): string | undefined {
  const rules = Object.values(STOP_CAUSES).filter(({ event }) => event === reason);
  const opening = rules
    .map(({ wording }) => OPENINGS[wording](task))
    .find((text) => note.startsWith(text));
  const advice = rules.map((rule) => rule.advice).find((text) => text && note.endsWith(text)) ?? '';
  return opening && note.slice(opening.length, note.length - advice.length);
}
