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
 * Returns the node selector terms with which a placeholder Pod asks an autoscaler for a node in one
 * of the pools, in their order. No node has a label with the name of its pool: it belongs to the
 * first Pool object that selects it. So the node must have the labels of the wanted pool, and lack a
 * label of each earlier Pool.
 *
 * Example: Pool `gpu` selects `gpu=a, zone=x`, and comes before Pool `spot`, which selects
 * `spot=true`. The terms for `spot` are `spot=true, gpu!=a` and `spot=true, zone!=x`.
 */
export const poolTerms = (
  objects: readonly PoolObject[],
  pools: readonly PoolChoice[],
): readonly Term[] =>
  pools
    .flatMap((pool) => termsOf(inPrecedence(objects), pool))
    .toSorted((left, right) => Number(excludesKarpenter(left)) - Number(excludesKarpenter(right)));

/** Karpenter ignores a Pod whose first term has this requirement, so such terms come last. */
const excludesKarpenter = (term: Term): boolean =>
  term.some(({ key, operator }) => key === 'karpenter.sh/nodepool' && operator === 'DoesNotExist');

function termsOf(objects: readonly PoolObject[], pool: PoolChoice): readonly Term[] {
  const { name, selector, otherValues } = pool;
  if (Object.hasOwn(selector, HOSTNAME_LABEL)) return [];
  const own = requirementsOf(selector, 'In');
  // `otherValues` stands for the pools of those values of a `byLabel` that are not seen yet.
  if (otherValues) own.push({ key: otherValues.key, operator: 'Exists' });
  if (otherValues?.except.length)
    own.push({ key: otherValues.key, operator: 'NotIn', values: otherValues.except });
  let terms: readonly Term[] = [own];
  for (const { metadata, spec } of objects) {
    // The pools of a Pool object with `byLabel` are named `<Pool>/<value>`.
    if (metadata.name === name.split('/')[0]) break;
    // A node escapes this earlier Pool if it meets any one of these requirements.
    const escapes = requirementsOf(spec.selector ?? {}, 'NotIn');
    if (spec.byLabel !== undefined) escapes.push({ key: spec.byLabel, operator: 'DoesNotExist' });
    terms = terms.flatMap((term) => withAnyOf(term, escapes, pool));
    // Drop surplus terms from the middle. The first and the last terms escape all Pools by the same
    // label, which a real node is likely to do.
    terms = terms.toSpliced(MAX_TERMS_PER_POOL / 2, terms.length - MAX_TERMS_PER_POOL);
  }
  // A new node has a new name, and Karpenter ignores a Pod with a requirement on it.
  return terms.map((term) => term.filter(({ key }) => key !== HOSTNAME_LABEL));
}

const requirementsOf = (labels: PoolChoice['selector'], operator: 'In' | 'NotIn') =>
  Object.entries(labels).map(
    ([key, value]): NodeRequirement => ({ key, operator, values: [value] }),
  );

/** Returns the term if it meets an escape, or else a copy for each escape that the pool's labels allow. */
function withAnyOf(term: Term, escapes: Term, { selector }: PoolChoice): readonly Term[] {
  const isFixed = ({ key }: NodeRequirement): boolean => Object.hasOwn(selector, key);
  const isMet = (rule: NodeRequirement): boolean =>
    isFixed(rule) ? holds(rule, selector[rule.key]) : term.some((each) => equalJson(each, rule));
  if (escapes.some(isMet)) return [term];
  return escapes.filter((rule) => !isFixed(rule)).map((rule) => [...term, rule]);
}
