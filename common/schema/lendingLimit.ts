/** What limits the CPU that a node lends, or why it lends none, in the words of its agent and its actuator. */
const LENDING_LIMITS = [
  // The estimator of the node agent.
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
  // The actuator, where there is one.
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
  // A node whose actuator was removed.
  'limitsLeft',
] as const;

export type LendingLimit = (typeof LENDING_LIMITS)[number];

const KNOWN: ReadonlySet<string> = new Set(LENDING_LIMITS);

/** False for a word of a newer version. */
export const isLendingLimit = (text: string): text is LendingLimit => KNOWN.has(text);
