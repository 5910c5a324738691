import type { LeaseSpec } from '../../../operator/src/runtime/lease.ts';
import { atMost, equal, type Finding, none } from '../drill.ts';
import { everSeen, inNamespace, type Snapshot } from '../guests/podHistory.ts';
import { longestSilenceMs, type Period } from './judgeLeaders.ts';
import { disturbed, mostAdmitted, REFUSED } from './judgePods.ts';
import { isArrival, LIMIT_PODS, LIMITED, shouldLast } from './load.ts';

/** The default of `--lease-seconds`. */
export const LEASE_SECONDS = 15;
const MAX_USAGE_ERROR_PERCENT = 1;

/** What was recorded during one step. Each step begins when the former ends. */
export interface PlayedStep {
  readonly name: string;
  readonly period: Period;
  /** Commands that failed, and states that were not reached. */
  readonly failures: readonly string[];
  readonly history: readonly Snapshot[];
  readonly leases: readonly LeaseSpec[];
  /** True if the last release led at some time in this step. */
  readonly hadFormerLeader: boolean;
}

const admittedIn = ({ history }: PlayedStep): number => mostAdmitted(history, inNamespace(LIMITED));
const arrivalsIn = ({ history }: PlayedStep): number => everSeen(history, isArrival).length;
const disturbedIn = ({ history }: PlayedStep): readonly string[] => disturbed(history, shouldLast);
/** 0.5.0 can launch tasks into the room of a stopped operator. They are printed, but never ran. */
const stoppedIn = (step: PlayedStep): readonly string[] =>
  disturbedIn(step).filter((what) => !(step.hadFormerLeader && what.endsWith(REFUSED)));
const silenceSeconds = ({ leases, period }: Pick<PlayedStep, 'leases' | 'period'>): number =>
  longestSilenceMs(leases, period) / 1000;

export function describeStep(step: PlayedStep): string {
  const figures = [
    disturbedIn(step).join(', ') || 'no task stopped',
    `${admittedIn(step)} Pods admitted at a limit of ${LIMIT_PODS}`,
    `${arrivalsIn(step)} Pods arrived`,
    `at most ${silenceSeconds(step).toFixed(1)} s between two writes of a leader`,
  ];
  const seconds = Math.round((step.period.toMs - step.period.fromMs) / 1000);
  return `${step.name}, ${seconds} s: ${figures.join(', ')}`;
}

/** `replacement` has no standby, so it has no bound on the time without a leader, and no arrivals. */
export function judgeSteps(
  steps: readonly PlayedStep[],
  replacement: PlayedStep,
): readonly Finding[] {
  const all = [...steps, replacement];
  const inEach = (find: (step: PlayedStep) => readonly string[]): readonly string[] =>
    all.flatMap((step) => find(step).map((found) => `${found} (${step.name})`));
  // A time without a leader can span several steps.
  const period = { fromMs: steps[0]?.period.fromMs ?? 0, toMs: replacement.period.fromMs };
  const silence = silenceSeconds({ leases: replacement.leases, period });
  return [
    none(
      'failed commands, and work that did not start',
      inEach(({ failures }) => failures),
    ),
    none('tasks that stopped or restarted', inEach(stoppedIn)),
    equal('most Pods admitted in the limited role', Math.max(...all.map(admittedIn)), LIMIT_PODS),
    none(
      'steps in which no Pod arrived there',
      steps.filter((step) => arrivalsIn(step) === 0).map(({ name }) => name),
    ),
    atMost('longest time without a leader', silence, LEASE_SECONDS, 's'),
  ];
}

/** CPU hours of one role in one term of a leader. */
export interface Usage {
  /** According to the journal. */
  readonly charged: number;
  /** According to the record of the Pods. */
  readonly held: number;
}

/** Adds up the errors of the terms, so that hours counted twice cannot make up for lost ones. */
export function judgeUsage(what: string, terms: readonly Usage[]): Finding {
  const sum = (figure: (usage: Usage) => number): number =>
    terms.reduce((total, usage) => total + figure(usage), 0);
  const [charged, held] = [sum((usage) => usage.charged), sum((usage) => usage.held)];
  const percent = (100 * sum((usage) => Math.abs(usage.charged - usage.held))) / held;
  return {
    what,
    seen: `${charged.toFixed(5)} of ${held.toFixed(5)} CPU hours, error ${percent.toFixed(2)} %`,
    right: `error at most ${MAX_USAGE_ERROR_PERCENT} %`,
    isRight: percent <= MAX_USAGE_ERROR_PERCENT,
  };
}
