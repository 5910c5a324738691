import { parseInteger } from '../inventory/hostText.ts';

/** Actuator statistics, which the node agent exposes as metrics. */
export interface ActuatorFigures {
  /** Revocable Pods whose CPU is limited now. */
  readonly limitedPods: number;
  /** Limits that something else, such as systemd, has lifted. */
  readonly lostLimits: number;
  /** The longest time between two readings since the last report. */
  readonly longestGapMs: number;
}

export const textOfFigures = ({ limitedPods, lostLimits, longestGapMs }: ActuatorFigures): string =>
  [limitedPods, lostLimits, Math.round(longestGapMs)].join(' ');

/** Parses the output of `textOfFigures`. Returns undefined if a value is missing or invalid. */
export function figuresOf(text: string): ActuatorFigures | undefined {
  const [limitedPods, lostLimits, longestGapMs] = text.split(' ').map((part) => parseInteger(part));
  if (limitedPods === undefined || lostLimits === undefined || longestGapMs === undefined)
    return undefined;
  return { limitedPods, lostLimits, longestGapMs };
}
