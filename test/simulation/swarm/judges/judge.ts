import type { Finding } from '../../model/finding.ts';
import type { Stage } from '../../stage.ts';
import type { Event } from '../story.ts';

/** Judges one run. It may also listen to the API server, and add to `Run.findings` at any time. */
export interface Judge {
  /** `isAimed` is true if the event was triggered by a write of the operator. */
  readonly onEvent?: (event: Event, isAimed: boolean) => void;
  /** Called every second. */
  readonly onTick?: (hasLeader: boolean) => void;
  /**
   * Called while the story waits for rest, and no Pod or hold has changed for `quietMs`. Returns
   * whether the cluster is at rest in this judge's view.
   */
  readonly isAtRest?: (quietMs: number) => boolean;
  /** Called when all judges have seen the cluster at rest. */
  readonly onRest?: () => void;
  /** Called after the last action. It may let time pass. */
  readonly onEnd?: () => Promise<void>;
}

/** One case that a judge has looked at. Without a fault or an excuse, all is right. */
export interface Verdict {
  readonly subject: string;
  /** The kind of the finding. */
  readonly fault?: string | false | undefined;
  /** Why the fault may be none. */
  readonly excuse?: string | false | undefined;
}

/** Returns the name of the first excuse that applies. */
export const firstExcuse = (excuses: { readonly [name: string]: unknown }): string | undefined =>
  Object.keys(excuses).find((name) => excuses[name]);

export const isGuilty = ({ fault, excuse }: Omit<Verdict, 'subject'>): boolean =>
  Boolean(fault) && !excuse;

/** Counts the case, and reports its fault unless that is excused. */
export function pronounce(
  { stage, findings }: { readonly stage: Stage; readonly findings: Finding[] },
  judge: string,
  oracle: Finding['oracle'],
  { subject, fault, excuse }: Verdict,
): void {
  stage.facts.cases.note(judge, (fault && excuse) || undefined);
  if (fault && !excuse) findings.push({ oracle, kind: fault, message: `${fault}: ${subject}` });
}
