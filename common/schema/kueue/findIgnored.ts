import { isKueueKey, KUEUE_PREFIX, type Marked } from '../../model/queues.ts';
import { KUEUE_RULES, type KueueRule, type KueueRuleName, type Place } from './kueueRules.ts';
import type { KueueWork } from './kueueWork.ts';

/** A key or a default of Kueue that Mezzo does not follow for one object. */
interface Ignored {
  readonly what: string;
  readonly why: string;
}

const RULES: Readonly<Record<KueueRuleName, KueueRule>> = KUEUE_RULES;

/** An event's note may have 1,024 bytes. */
const MAX_MESSAGE = 1000;

const MISPLACED: Readonly<Record<Place, string>> = {
  label: 'it must be a label',
  annotation: 'it must be an annotation of the object, not of its Pods',
  template: 'it must be in the Pod template',
};

function ruleOf(key: string): KueueRule {
  if (key.startsWith('provreq.')) return RULES['any key of provreq.kueue.x-k8s.io'];
  const name = key.slice(KUEUE_PREFIX.length);
  const isKnown = key.startsWith(KUEUE_PREFIX) && Object.hasOwn(RULES, name);
  return RULES[isKnown ? (name as KueueRuleName) : 'any other key'];
}

const keysOf = ({ labels, annotations }: Marked = {}): readonly string[] =>
  [...Object.keys(labels ?? {}), ...Object.keys(annotations ?? {})].filter(isKueueKey);

function isIn(place: Place, key: string, { metadata, templates }: KueueWork): boolean {
  const ofPods = templates.map((template) => template.metadata);
  if (place === 'template') return ofPods.some((each) => keysOf(each).includes(key));
  if (place === 'annotation') return metadata.annotations?.[key] !== undefined;
  return [metadata, ...ofPods].some((each) => each?.labels?.[key] !== undefined);
}

function whyIgnored(key: string, work: KueueWork) {
  const rule = ruleOf(key);
  if (rule.kind !== 'honoured') return rule.kind === 'reported' && rule.why;
  return isIn(rule.place, key, work) ? rule.unless?.(work) : MISPLACED[rule.place];
}

function findIgnored(work: KueueWork): readonly Ignored[] {
  const keys = new Set([work, ...work.templates].flatMap(({ metadata }) => keysOf(metadata)));
  const ofKeys = [...keys].sort().map((what) => ({ what, why: whyIgnored(what, work) }));
  const ofDefaults = Object.entries(RULES).map(([what, rule]) => ({
    what,
    why: rule.kind === 'default' && rule.unless?.(work),
  }));
  return [...ofDefaults, ...ofKeys].flatMap(({ what, why }) => (why ? { what, why } : []));
}

/**
 * Says which of Kueue's keys and defaults Mezzo does not follow for an object, and what to do.
 * Output: undefined if it follows all. If the reasons do not fit in an event, only the names remain.
 */
export function describeIgnored(work: KueueWork): string | undefined {
  const ignored = findIgnored(work);
  if (ignored.length === 0) return undefined;
  const listOf = (some: readonly Ignored[]) => some.map(({ what }) => what).join(', ');
  const reasons = [...new Set(ignored.map(({ why }) => why))].map(
    (why) => `${listOf(ignored.filter((each) => each.why === why))} (${why})`,
  );
  const whole = `Mezzo does not honour ${reasons.join(', nor ')}`;
  const short = `Mezzo does not honour these settings of Kueue, for the reasons in docs/reference/kueue.md: ${listOf(ignored)}`;
  return whole.length <= MAX_MESSAGE ? whole : short.slice(0, MAX_MESSAGE);
}
