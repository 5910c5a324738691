import type { Taint } from '../../../common/model/taints.ts';
import {
  type PodLike,
  readPlacement,
} from '../../../operator/src/placement/podRules/placementOf.ts';
import type { SeenCluster, SeenPod } from '../../../operator/src/placement/podRules/seen.ts';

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
  const seenPods = pods.map(seenOf);
  return {
    node: (name) => seenNodes.find((seen) => seen.name === name),
    nodes: () => seenNodes,
    pods: () => seenPods,
    podsOn: (name) => seenPods.filter(({ node }) => node === name),
    podsThatAvoid: () => seenPods.filter(({ placement }) => placement.podAntiAffinity.length > 0),
    labelsOfNamespace: (name) => namespaces[name] ?? {},
  };
}
