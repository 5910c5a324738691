/**
 * Reason codes that explain why a node's CPU lending is limited or off. The node agent and its
 * actuator report them.
 */
const LENDING_LIMITS = [
  // Reported by the node agent's estimator.
  'noData',
  'staleData',
  'missedSample',
  'warmingUp',
  'machine',
  'newPods',
  'full',
  'ceiling',
  'growth',
  'pressure',
  'actuator',
  // Reported by a node agent that cannot measure.
  'procUnreadable',
  'noPodCgroups',
  'cgroupsUnreadable',
  // Reported by the actuator, if the node has one.
  'noActuator',
  'noCgroups',
  'noSignal',
  'noOperator',
  'secondAgent',
  'cannotLimit',
  'memoryShort',
  'ownersNeedCpu',
  'stopped',
  // Reported for a node whose actuator was removed.
  'limitsLeft',
] as const;

export type LendingLimit = (typeof LENDING_LIMITS)[number];

const KNOWN: ReadonlySet<string> = new Set(LENDING_LIMITS);

/** Whether this version knows the reason code. A newer version may report other codes. */
export const isLendingLimit = (text: string): text is LendingLimit => KNOWN.has(text);
