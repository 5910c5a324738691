// Builds the `PodCounter`s for Pod affinity and anti-affinity. A Pod counts once in its node's
// domain for each key that `topologyKeysOf` returns. Any one of the `lookups` finds all such Pods
// in an index. Counters of equal `shape` share their counts. *Lost* Pods are those of dead nodes.

import { selects } from '../../../../common/model/labelSelector.ts';
import type {
  LabelSelector,
  PodPlacement,
  PodTerm,
} from '../../../../common/model/podPlacement.ts';
import type { Namespaces, PodCounter, PodLookup } from './seen.ts';

type Neighbour = Pick<PodPlacement, 'namespace' | 'labels' | 'countsLostPods'>;
type Selection = Omit<PodTerm, 'topologyKey'>;

/** True if the affinity term selects the Pod. Source: Kubernetes `AffinityTerm.Matches`. */
export function termMatchesPod(term: Selection, pod: Neighbour, cluster: Namespaces): boolean {
  const isInNamespaces =
    term.namespaces.includes(pod.namespace) ||
    (term.namespaceSelector !== undefined &&
      selects(term.namespaceSelector, cluster.labelsOfNamespace(pod.namespace)));
  return isInNamespaces && selects(term.selector, pod.labels);
}

/** Stands for every namespace or label in the values of an index. */
export const ANY = '*';

/** One label is enough to find all selected Pods. More may find fewer others, but each needs an index. */
const MAX_LOOKUP_LABELS = 4;

/** Returns some labels that a selected Pod must have, each with its allowed values. */
const requiredLabels = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}) =>
  [
    ...Object.entries(matchLabels).map(([key, value]) => ({ key, values: [value] })),
    ...matchExpressions.flatMap(({ key, operator, values }) =>
      operator === 'In' ? { key, values: [...new Set(values)] } : [],
    ),
  ].slice(0, MAX_LOOKUP_LABELS);

/** Returns at least one lookup. Each finds all Pods that the term selects, and maybe others. */
export function lookupsFor(term: Selection): readonly PodLookup[] {
  const byLabel = requiredLabels(term.selector).map(
    ({ key, values }): PodLookup => ({ index: `label ${key}`, values }),
  );
  if (term.namespaceSelector === undefined)
    return [...byLabel, { index: 'namespace', values: [...new Set(term.namespaces)] }];
  return byLabel.length > 0 ? byLabel : [{ index: 'all', values: [ANY] }];
}

/** Counts the Pods that match all terms, under the topology key of each term. */
export function matchingAll(terms: readonly PodTerm[], countsLostPods = false): PodCounter {
  const keys = terms.map(({ topologyKey }) => topologyKey);
  return {
    shape: ['matching', terms, countsLostPods],
    countsLostPods,
    lookups: terms.flatMap(lookupsFor),
    topologyKeysOf: ({ placement }, _node, cluster) =>
      terms.every((term) => termMatchesPod(term, placement, cluster)) ? keys : [],
  };
}

/**
 * Returns the values under which the index `avoids` lists a Pod with these anti-affinity terms.
 * `ANY` alone finds every such Pod. Each term adds its namespace and one label that it requires, as
 * in `shop app=web`. A term for several namespaces has `* app=web`, to limit the number of values.
 */
export const avoidedValues = (terms: readonly PodTerm[]): readonly string[] => [
  ANY,
  ...terms.flatMap(({ selector, namespaces, namespaceSelector }) => {
    const [label] = requiredLabels(selector);
    const labels = label?.values.map((value) => `${label.key}=${value}`) ?? [ANY];
    const hasOne = namespaceSelector === undefined && namespaces.length === 1;
    return pairs(hasOne ? namespaces : [ANY], labels);
  }),
];

/** Counts the anti-affinity terms of other Pods that select this Pod. */
export function avoiding({ namespace, labels, countsLostPods = false }: Neighbour): PodCounter {
  const own = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return {
    shape: ['avoiding', namespace, labels, countsLostPods],
    countsLostPods,
    lookups: [{ index: 'avoids', values: pairs([namespace, ANY], [...own, ANY]) }],
    topologyKeysOf: ({ placement }, _node, cluster) =>
      placement.podAntiAffinity
        .filter((term) => termMatchesPod(term, { namespace, labels }, cluster))
        .map(({ topologyKey }) => topologyKey),
  };
}

const pairs = (namespaces: readonly string[], labels: readonly string[]): readonly string[] =>
  namespaces.flatMap((namespace) => labels.map((label) => `${namespace} ${label}`));
