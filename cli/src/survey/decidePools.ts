import { groupBy } from '../../../common/model/groupBy.ts';
import { MAX_POOLS } from '../../../common/model/pools.ts';
import type { NodeRecord, PlanFacts } from './facts.ts';
import { decideTeams, podsOf } from './teams.ts';

export interface PlannedPool {
  readonly name: string;
  readonly byLabel: string;
  readonly why: string;
}

/** The labels with which vendors and clouds name the model of a node's GPUs. */
const GPU_MODEL_LABELS = [
  'nvidia.com/gpu.product',
  'amd.com/gpu.product-name',
  'cloud.google.com/gke-accelerator',
  'karpenter.k8s.aws/instance-gpu-name',
  'k8s.amazonaws.com/accelerator',
  'karpenter.azure.com/sku-gpu-name',
];

/** These labels say where a node is, and not of which kind it is. */
const PLACE_LABEL = /(^|[/.])(hostname|zone|region|rack)$/;

/** Groups nodes by the value of a label. Nodes without it are under the empty value. */
const kindsBy = (label: string, nodes: readonly NodeRecord[]) =>
  groupBy(nodes, ({ labels }) => (Object.hasOwn(labels, label) ? (labels[label] ?? '') : ''));

/** Each of the two Pools gets half of the limit. */
function divides(label: string, nodes: readonly NodeRecord[]): boolean {
  const { size } = kindsBy(label, nodes);
  return size > 1 && size <= MAX_POOLS / 2;
}

const describeKinds = (label: string, nodes: readonly NodeRecord[]): string =>
  Array.from(kindsBy(label, nodes), ([value, { length }]) => `${value || 'no value'} (${length})`)
    .sort()
    .join(', ');

/** Returns the node labels that the Pods of several teams select, the most widely used first. */
function sharedLabels(facts: PlanFacts): readonly string[] {
  const uses = decideTeams(facts).teams.flatMap(({ members }) => [
    ...new Set(podsOf(members).flatMap((pod) => (pod.isSystem ? [] : (pod.nodeLabels ?? [])))),
  ]);
  return [...groupBy(uses.sort(), (label) => label)]
    .filter(([label, teams]) => teams.length > 1 && !PLACE_LABEL.test(label))
    .sort(([, left], [, right]) => right.length - left.length)
    .map(([label]) => label);
}

/**
 * Proposes a Pool for the GPU models if there are several, and one for the label by which most teams
 * choose among the other nodes. A cluster that has or may have Pools gets none.
 * Output: in the order of their precedence, whether they are created together or in turn.
 */
export function decidePools(facts: PlanFacts): readonly PlannedPool[] {
  const { items, unread } = facts.pools;
  if (items.length > 0 || (unread !== undefined && unread.reason !== 'NoSuchApi')) return [];
  if (facts.only !== undefined) return [];
  const nodes = facts.nodes.items.filter(({ isOpen }) => isOpen);
  const having = (label: string) => nodes.filter(({ labels }) => labels[label]);
  const model = GPU_MODEL_LABELS.find((label) => divides(label, having(label)));
  const others = nodes.filter(({ labels }) => model === undefined || !labels[model]);
  const shared = sharedLabels(facts).find((label) => divides(label, others));
  const pools: PlannedPool[] = [];
  if (model !== undefined) {
    const why = `The nodes have several GPU models: ${describeKinds(model, having(model))}.`;
    pools.push({ name: 'gpu', byLabel: model, why });
  }
  if (shared !== undefined) {
    const why = `Several teams choose nodes by this label: ${describeKinds(shared, others)}.`;
    pools.push({ name: 'nodes', byLabel: shared, why });
  }
  return pools;
}
