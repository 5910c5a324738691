import { equalJson } from '../../../../../common/model/hash.ts';
import type { NodeRequirement } from '../../../../../common/model/podPlacement.ts';
import type { PoolObject } from '../../../../../common/schema/mezzoKinds.ts';
import { inPrecedence } from '../../../../../common/schema/poolTable.ts';
import { HOSTNAME_LABEL } from '../../../placement/nodeTerms.ts';
import { holds } from '../../../placement/podRules/nodeSelector.ts';
import type { PoolChoice } from '../../queue/decidePoolWait.ts';

type Term = readonly NodeRequirement[];

/** Each Pool with several labels multiplies the terms of the pools that it precedes. */
const MAX_TERMS_PER_POOL = 16;

/**
 * Returns the node selector terms for a new node in one of the pools, in their order. No node has a
 * label with the name of its pool. So the node must have the labels of the pool, and lack a label of
 * each Pool that would take it first.
 */
export const poolTerms = (
  objects: readonly PoolObject[],
  pools: readonly PoolChoice[],
): readonly Term[] =>
  pools
    .flatMap((pool) => termsOf(inPrecedence(objects), pool))
    .toSorted((left, right) => Number(shunsKarpenter(left)) - Number(shunsKarpenter(right)));

/** Karpenter ignores a Pod whose first term has this requirement. */
const shunsKarpenter = (term: Term): boolean =>
  term.some(({ key, operator }) => key === 'karpenter.sh/nodepool' && operator === 'DoesNotExist');

function termsOf(objects: readonly PoolObject[], pool: PoolChoice): readonly Term[] {
  const { name, selector, otherValues } = pool;
  if (Object.hasOwn(selector, HOSTNAME_LABEL)) return [];
  const own = requirementsOf(selector, 'In');
  if (otherValues) own.push({ key: otherValues.key, operator: 'Exists' });
  if (otherValues?.except.length)
    own.push({ key: otherValues.key, operator: 'NotIn', values: otherValues.except });
  let terms: readonly Term[] = [own];
  for (const { metadata, spec } of objects) {
    if (metadata.name === name.split('/')[0]) break;
    const escapes = requirementsOf(spec.selector ?? {}, 'NotIn');
    if (spec.byLabel !== undefined) escapes.push({ key: spec.byLabel, operator: 'DoesNotExist' });
    terms = terms.flatMap((term) => withAnyOf(term, escapes, pool));
    // The first and the last terms avoid all Pools by the same label, which a node is likely to do.
    terms = terms.toSpliced(MAX_TERMS_PER_POOL / 2, terms.length - MAX_TERMS_PER_POOL);
  }
  // A new node has a new name, and Karpenter ignores a Pod with a requirement on it.
  return terms.map((term) => term.filter(({ key }) => key !== HOSTNAME_LABEL));
}

const requirementsOf = (labels: PoolChoice['selector'], operator: 'In' | 'NotIn') =>
  Object.entries(labels).map(
    ([key, value]): NodeRequirement => ({ key, operator, values: [value] }),
  );

function withAnyOf(term: Term, escapes: Term, { selector }: PoolChoice): readonly Term[] {
  const isFixed = ({ key }: NodeRequirement): boolean => Object.hasOwn(selector, key);
  const isMet = (rule: NodeRequirement): boolean =>
    isFixed(rule) ? holds(rule, selector[rule.key]) : term.some((each) => equalJson(each, rule));
  if (escapes.some(isMet)) return [term];
  return escapes.filter((rule) => !isFixed(rule)).map((rule) => [...term, rule]);
}
