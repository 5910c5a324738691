import { meets } from '../../../../common/model/labelSelector.ts';
import { ownValue } from '../../../../common/model/ownKeys.ts';
import type {
  NodeRequirement,
  NodeSelectorTerm,
  PodPlacement,
} from '../../../../common/model/podPlacement.ts';
import type { SeenNode } from './seen.ts';

type Selected = Pick<SeenNode, 'name' | 'labels'>;

/** True if the node matches the Pod's node selector and required node affinity. */
export function selectsNode(
  { nodeSelector, nodeAffinity }: Pick<PodPlacement, 'nodeSelector' | 'nodeAffinity'>,
  node: Selected,
): boolean {
  for (const key in nodeSelector) if (node.labels[key] !== nodeSelector[key]) return false;
  return nodeAffinity === undefined || matchesNode(nodeAffinity, node);
}

/**
 * True if a node meets all conditions of at least one term. A term without conditions matches no
 * node.
 * Source: Kubernetes `component-helpers/scheduling/corev1/nodeaffinity`.
 */
export function matchesNode(
  terms: readonly NodeSelectorTerm[],
  { name, labels }: Selected,
): boolean {
  return terms.some(({ matchExpressions, matchFields }) => {
    const ofLabels = matchExpressions ?? [];
    const ofFields = matchFields ?? [];
    return (
      ofLabels.length + ofFields.length > 0 &&
      ofLabels.every((requirement) => holds(requirement, ownValue(labels, requirement.key))) &&
      // Kubernetes supports only the field `metadata.name` in `matchFields`.
      ofFields.every((requirement) => holds(requirement, name))
    );
  });
}

/** True if a label with this value, or a missing one, meets the requirement. */
export function holds({ operator, values }: NodeRequirement, value: string | undefined): boolean {
  const given = values ?? [];
  if (operator === 'Gt') return compare(value, given[0], (have, bound) => have > bound);
  if (operator === 'Lt') return compare(value, given[0], (have, bound) => have < bound);
  return meets(value, operator, given);
}

const WHOLE_NUMBER = /^[+-]?\d+$/;

/** Compares a label's value with a bound as integers. Returns false if either is not an integer. */
function compare(
  value: string | undefined,
  bound: string | undefined,
  isMet: (value: bigint, bound: bigint) => boolean,
): boolean {
  if (value === undefined || bound === undefined) return false;
  if (!WHOLE_NUMBER.test(value) || !WHOLE_NUMBER.test(bound)) return false;
  return isMet(BigInt(value), BigInt(bound));
}
