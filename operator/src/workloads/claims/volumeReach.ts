import type { PersistentVolume } from '../../../../common/schema/kubeObjects.ts';
import { matchesNode } from '../../placement/podRules/nodeSelector.ts';

interface Place {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Maps each topology label of a volume, including the deprecated labels, to its current name. */
const TOPOLOGY: { readonly [label: string]: string } = {
  'topology.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region': 'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
};
const SEPARATOR = '__';

const topologyOf = ({ metadata: { labels = {} } }: PersistentVolume): readonly [string, string][] =>
  Object.entries(labels).filter(([label]) => Object.hasOwn(TOPOLOGY, label));

const termsOf = ({ spec }: PersistentVolume) => spec.nodeAffinity?.required?.nodeSelectorTerms;

/** True for a volume without node affinity or topology labels. */
export const isReachedFromAll = (volume: PersistentVolume): boolean =>
  termsOf(volume) === undefined && topologyOf(volume).length === 0;

/**
 * Whether a node can mount a volume. Source: Kubernetes `plugins/volumebinding` and
 * `plugins/volumezone`.
 */
export function isReachedFrom(volume: PersistentVolume, node: Place): boolean {
  const terms = termsOf(volume);
  if (terms !== undefined && !matchesNode(terms, node)) return false;
  // In a single-zone cluster, the nodes may have no topology labels.
  const hasTopology = Object.keys(TOPOLOGY).some((label) => node.labels[label] !== undefined);
  return (
    !hasTopology ||
    topologyOf(volume).every(([label, values]) => {
      const value = node.labels[label] ?? node.labels[TOPOLOGY[label] ?? label];
      return value !== undefined && values.split(SEPARATOR).includes(value);
    })
  );
}
