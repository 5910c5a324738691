import type { PlacementConstraint, TaskGroup } from '../../../../../common/model/job.ts';
import type {
  NodeRequirement,
  NodeSelectorTerm,
} from '../../../../../common/model/podPlacement.ts';
import { groupPlacement } from '../../../placement/groupPlacement.ts';

export const HOSTNAME_LABEL = 'kubernetes.io/hostname';
/** Terms of several sources multiply. Further alternatives are left out. */
const MAX_TERMS = 16;

/** Returns the node label that stands for an agent attribute. */
export const labelFor = (attribute: string): string =>
  attribute === 'hostname' ? HOSTNAME_LABEL : attribute;

const isName = ({ key }: NodeRequirement): boolean =>
  key === HOSTNAME_LABEL || key === 'metadata.name';

function termsOfConstraint(rule: PlacementConstraint): readonly NodeSelectorTerm[] {
  if (rule.perAgent === true) return [];
  const { operator, values } = rule;
  const key = labelFor(rule.attribute);
  const requirement: NodeRequirement =
    operator === 'In' || operator === 'NotIn'
      ? { key, operator, values }
      : { key, operator: operator === 'MaxPerValue' ? 'Exists' : operator };
  return rule.volumeTerms ?? [{ matchExpressions: [requirement] }];
}

/**
 * Returns the alternative sets of requirements on the labels of a new node for a task. The result is
 * empty if no new node can help, because the task is tied to nodes by their names.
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
      .filter((term) => !term.some((it) => isName(it) && it.operator === 'In'))
      // Karpenter ignores a Pod that has any requirement on the name of its node.
      .map((term) => term.filter((it) => !isName(it)));
    terms = terms
      .flatMap((term) => alternatives.map((more) => [...term, ...more]))
      .slice(0, MAX_TERMS);
  }
  return terms;
}
