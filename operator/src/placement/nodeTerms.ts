// Describes the node that an autoscaler would have to add for a waiting task. `newNodeTerms` gives the
// node affinity of the task's placeholder.

import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import type { NodeRequirement, NodeSelectorTerm } from '../../../common/model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import { groupPlacement } from './groupPlacement.ts';

export const HOSTNAME_LABEL = 'kubernetes.io/hostname';
/** Each combination of the rules' alternatives is one term. A placeholder drops further ones. */
const MAX_TERMS = 16;

export const labelFor = (attribute: string): string =>
  attribute === 'hostname' ? HOSTNAME_LABEL : attribute;

const isOnNodeName = ({ key }: NodeRequirement): boolean =>
  key === HOSTNAME_LABEL || key === 'metadata.name';

/** Returns alternative terms. `[]` means that no new node meets the rule, and `[{}]` that any does. */
function termsOfConstraint(rule: PlacementConstraint): readonly NodeSelectorTerm[] {
  if (rule.perAgent === true) return [];
  // A pool is no node label. `poolTerms` adds the selectors of the task's pools.
  if (rule.attribute === POOL_ATTRIBUTE) return [{}];
  const { operator, values } = rule;
  const key = labelFor(rule.attribute);
  const requirement: NodeRequirement =
    operator === 'In' || operator === 'NotIn'
      ? { key, operator, values }
      : { key, operator: operator === 'MaxPerValue' ? 'Exists' : operator };
  return rule.volumeTerms ?? [{ matchExpressions: [requirement] }];
}

/**
 * Returns the node selector terms for a new node that can run a task of the group. The node must
 * meet all requirements of at least one term. An empty list means that no new node can help,
 * because the task is tied to existing nodes by name.
 */
export function newNodeTerms(group: TaskGroup): readonly (readonly NodeRequirement[])[] {
  const placement = groupPlacement(group);
  const selected = {
    ...placement.nodeSelector,
    ...(placement.os && { 'kubernetes.io/os': placement.os }),
  };
  const matchExpressions = Object.entries(selected).map(
    ([key, value]): NodeRequirement => ({ key, operator: 'In', values: [value] }),
  );
  const sources: readonly (readonly NodeSelectorTerm[])[] = [
    [{ matchExpressions }],
    placement.nodeAffinity ?? [{}],
    ...group.constraints.map(termsOfConstraint),
  ];
  let terms: (readonly NodeRequirement[])[] = [[]];
  for (const source of sources) {
    const alternatives = source
      .map((term) => [...(term.matchExpressions ?? []), ...(term.matchFields ?? [])])
      .filter(
        (term) =>
          !term.some((requirement) => isOnNodeName(requirement) && requirement.operator === 'In'),
      )
      // In the remaining terms, drop every requirement on node names, such as `NotIn`. The
      // autoscaler Karpenter ignores a Pod that has any requirement on node names.
      .map((term) => term.filter((requirement) => !isOnNodeName(requirement)));
    terms = terms
      .flatMap((term) => alternatives.map((more) => [...term, ...more]))
      .slice(0, MAX_TERMS);
  }
  return terms;
}

export const canUseNewNode = (group: TaskGroup): boolean =>
  group.tier !== 'revocable' && group.devices === undefined && newNodeTerms(group).length > 0;
