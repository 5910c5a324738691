import type { EvictionRuleName } from '../model/causes/evictionRule.ts';

/** The title of each rule, as the manual has it, and the sentence that a victim's owner reads. */
export const EVICTION_RULE_WORDS: Record<EvictionRuleName, { title: string; sentence: string }> = {
  HigherTier: { title: 'higher tier', sentence: 'production goes before the lower tiers' },
  Guarantee: {
    title: 'guarantee',
    sentence:
      "a task within its role's guarantee goes before a task whose capacity is not guaranteed",
  },
  FairShare: {
    title: 'fair share',
    sentence: "a task within its role's fair share goes before a task whose capacity is borrowed",
  },
  BaseShare: {
    title: 'base share',
    sentence:
      'the free capacity is too scattered, so a role gives up what it has beyond its base share',
  },
  HigherPriority: {
    title: 'higher priority',
    sentence: 'within a role, a higher priority goes first',
  },
  EssentialTask: {
    title: 'essential task',
    sentence: 'a spare task gives way to an essential one',
  },
  LargerReplacement: {
    title: 'larger replacement',
    sentence: 'a spare task gives way to a rollout',
  },
};

/** Names rules in a message, such as `eviction rule "fair share"`. */
export const nameRules = (rules: readonly EvictionRuleName[]): string =>
  `eviction rule ${rules.map((rule) => `"${EVICTION_RULE_WORDS[rule].title}"`).join(' or ')}`;
