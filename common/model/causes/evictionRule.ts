/** The rows of the table that says who can evict whom, which is in `operator/src/sharing/rank.ts`. */
export const EVICTION_RULE_NAMES = [
  'HigherTier',
  'Guarantee',
  'FairShare',
  'BaseShare',
  'HigherPriority',
  'EssentialTask',
  'LargerReplacement',
] as const;

export type EvictionRuleName = (typeof EVICTION_RULE_NAMES)[number];
