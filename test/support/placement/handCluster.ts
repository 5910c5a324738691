import type { Taint } from '../../../common/model/taints.ts';
import {
  type PodLike,
  readPlacement,
} from '../../../operator/src/placement/podRules/placementOf.ts';
import { termMatchesPod } from '../../../operator/src/placement/podRules/podCounter.ts';
import type {
  DomainCounts,
  SeenCluster,
  SeenNode,
  SeenPod,
} from '../../../operator/src/placement/podRules/seen.ts';
import { countDomainsAmong } from '../../../operator/src/placement/podRules/spreading.ts';
import { addToDomains } from '../../../operator/src/placement/podRules/topologyCounts.ts';

type Labels = Readonly<Record<string, string>>;

export interface HandNode {
  readonly name: string;
  readonly labels?: Labels;
  readonly taints?: readonly Taint[];
}

export interface HandPod {
  readonly on: string;
  readonly labels?: Labels;
  readonly spec?: PodLike['spec'];
  readonly namespace?: string;
  readonly leaving?: boolean;
}

export interface HandNamespaces {
  readonly [name: string]: Labels;
}

export const seenOf = ({
  on,
  labels,
  spec = {},
  namespace = 'shop',
  leaving,
}: HandPod): SeenPod => ({
  node: on,
  leaving: leaving === true,
  placement: readPlacement({ metadata: { labels }, spec }, namespace),
});

/** Builds a cluster from hand-written nodes and Pods. */
export function handCluster(
  nodes: readonly HandNode[],
  pods: readonly HandPod[],
  namespaces: HandNamespaces = {},
): SeenCluster {
  const seenNodes = nodes.map(({ name, labels = {}, taints = [] }) => ({ name, labels, taints }));
  return recountingCluster(seenNodes, pods.map(seenOf), (name) => namespaces[name] ?? {});
}

/** A cluster that answers each question by reading all nodes and Pods. It uses no index. */
export function recountingCluster(
  nodes: readonly SeenNode[],
  pods: readonly SeenPod[],
  labelsOfNamespace: SeenCluster['labelsOfNamespace'] = () => ({}),
): SeenCluster {
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const cluster: SeenCluster = {
    node: (name) => byName.get(name),
    countDomains: (topology) => countDomainsAmong(nodes, topology),
    countPods(counter) {
      const counts: DomainCounts = new Map();
      for (const pod of pods) {
        const node = byName.get(pod.node);
        if (node === undefined) continue;
        addToDomains(counts, { node, topologyKeys: counter.topologyKeysOf(pod, node, cluster) }, 1);
      }
      return counts;
    },
    hasPodMatching: (term) =>
      pods.some(({ placement }) => termMatchesPod(term, placement, cluster)),
    podsOn: (name) => pods.filter(({ node }) => node === name),
    hasPodThatAvoids: () => pods.some(({ placement }) => placement.podAntiAffinity.length > 0),
    labelsOfNamespace,
  };
  return cluster;
}
