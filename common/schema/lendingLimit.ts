/**
 * Reason codes, reported by the node agent and its actuator, for why a node's CPU lending is
 * limited or off.
 */
const LENDING_LIMITS = [
  // Reported by the node agent's estimator.
  'noData',
  'staleData',
  'missedSample',
  'warmingUp',
  'slack',
  'machine',
  'ceiling',
  'growth',
  'pressure',
  'actuator',
  // Reported by the actuator, if the node has one.
  'noActuator',
  'noCgroups',
  'notBestEffort',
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

/** Returns false for a reason code that only a newer version knows. */
export const isLendingLimit = (text: string): text is LendingLimit => KNOWN.has(text);
