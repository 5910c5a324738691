import type { EvictionRuleName } from '../model/causes/evictionRule.ts';
import type { KillCause, StopCause } from '../model/causes/stopCause.ts';
import { ABOVE_LIMIT } from '../model/guest.ts';
import { EVICTION_RULE_WORDS, nameRules } from './evictionRules.ts';

/** What the event of a stop says. */
export interface Stop {
  readonly pod: string;
  /** Set if the event goes to the task's job, whose users know the task by its instance. */
  readonly instance?: number | undefined;
  /** Unset if the Pod is gone. */
  readonly agent: string | undefined;
  readonly fate: keyof typeof FATES;
  /** The cause in this case. */
  readonly why: string;
}

const FATES = {
  stopped: 'the task is stopped',
  evicted: 'the Pod is evicted',
  deleted: 'the Pod is deleted in spite of its PodDisruptionBudget',
} as const;

function subjectOf({ pod, instance, agent }: Stop): string {
  const name = instance === undefined ? `Pod ${pod}` : `instance ${instance}`;
  return agent === undefined ? name : `${name} on ${agent}`;
}

const killed = (stop: Stop): string => `killed ${subjectOf(stop)}: ${stop.why}`;
const was = (stop: Stop): string => `${subjectOf(stop)} was ${stop.why}`;
const because = ({ fate, why }: Stop): string => `${FATES[fate]}, because ${why}`;
const aboveLimit = (stop: Stop): string =>
  `${because(stop)}; raise the Quota, or have an administrator annotate such a Pod with ${ABOVE_LIMIT}=true`;

/** The note of the event for each cause. A new leader reads some back: see `storedPhrases.ts`. */
export const STOP_WORDS: Record<StopCause, (stop: Stop) => string> = {
  kill: killed,
  // The kills of an update are merged into one event with a count. The journal records each kill.
  restart: ({ why }) => `killed an instance to replace it: ${why}`,
  gangStop: killed,
  drain: killed,
  preemption: was,
  revocation: was,
  move: (stop) => `${subjectOf(stop)} is ${stop.why}`,
  rollout: because,
  pinned: because,
  incompleteGang: (stop) => `${because(stop)}; the gang waits again as a whole`,
  quotaNeeded: (stop) => `${because(stop)}; raise the Quota to run both`,
  taskOverLimit: because,
  guestOverLimit: aboveLimit,
  outageExcess: aboveLimit,
  runLimit: because,
};

interface Move {
  readonly id: string;
  readonly to: string;
  readonly waiter: string;
}

/** The kill reason that is written with each cause. */
export const KILL_WORDS = {
  ScaledDown: (): string => 'the job was scaled down, or no longer needs this extra instance',
  Moved: ({ id, to, waiter }: Move) =>
    `moved to ${to} to free capacity for ${waiter} (record ${id})`,
  DeletedByOthers: (): string => 'its Pod was deleted by somebody else',
  AgentUnreachable: (): string => 'its agent was unreachable',
  LaunchFailed: (failure: string) => `launch failed: ${failure}`,
} satisfies Record<KillCause, (details: never) => string>;

/** Appends the eviction rules to a message. A single rule also gets its explanation. */
export function withGround(message: string, rules: readonly EvictionRuleName[]): string {
  const [first, second] = rules;
  if (first === undefined) return message;
  const named = `${message}; ${nameRules(rules)}`;
  return second === undefined ? `${named}: ${EVICTION_RULE_WORDS[first].sentence}` : named;
}

/** The `why` of a victim. `rule` and `id` are those of its entry in `status.preempted`. */
export const describePreempted = (
  { id, rule }: { readonly id: string; readonly rule: string },
  preemptor: string,
  rules: readonly EvictionRuleName[],
): string => withGround(`preempted by ${preemptor} (${rule}, record ${id})`, rules);

/** How the message of an open preemption begins. */
export const describeVictimCount = (count: number): string =>
  count === 0 ? 'reserves capacity' : `evicts ${count} task(s)`;
