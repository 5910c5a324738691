import type { Fault } from './observation.ts';

export const STEP_MS = 45_000;

/** Both lengths are odd, so that each fault meets the work of even and of odd steps. */
const ALL = ['operator', 'apiServer', 'agent', 'operator', 'kubelet'] as const;
const NODES_ONLY = ['agent', 'kubelet', undefined] as const;

/** Short and long outages alternate. A long one outlasts the leader's or the node's lease. */
const DOWN_SECONDS = {
  operator: [0, 10],
  apiServer: [0, 20],
  agent: [5, 30],
  kubelet: [15, 60],
} as const satisfies Record<Fault, readonly [number, number]>;

export interface Outage {
  readonly fault: Fault;
  /** Time since the step's submissions. It varies, to hit different parts of Mezzo's reaction. */
  readonly afterMs: number;
  readonly downMs: number;
}

/**
 * The outage of a step. Between the first quarter and the last five steps, the operator and the API
 * server are spared, so that one leader lives long enough to show a leak.
 */
export function outageOf(step: number, steps: number): Outage | undefined {
  const turns = step < steps / 4 || step >= steps - ALL.length ? ALL : NODES_ONLY;
  const fault = turns[step % turns.length];
  if (fault === undefined) return undefined;
  const [short, long] = DOWN_SECONDS[fault];
  return { fault, afterMs: (step * 370) % 2_500, downMs: (step % 2 === 0 ? short : long) * 1000 };
}
