import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { KubeObject } from '../objects.ts';
import type { Inventory, Kind, Listed, ListScope } from './inventory.ts';

/** A program that adds nodes for unschedulable Pods. */
export interface Autoscaler {
  readonly name: string;
  /** The object by which it was recognised. */
  readonly sign: string;
}

interface Sign {
  readonly name: string;
  readonly kind: Kind & { readonly kind: string };
  readonly scope?: ListScope;
}

/** The kind counts as not namespaced, so that a refused list is not tried in each namespace. */
const kindOf = (group: string, kind: string): Sign['kind'] => ({
  group,
  version: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: false,
});

/** Clouds run their autoscalers outside the cluster, so no sign is a Pod. */
const SIGNS: readonly Sign[] = [
  { name: 'Karpenter', kind: kindOf('karpenter.sh', 'NodePool') },
  { name: 'Karpenter', kind: NODES, scope: { labelSelector: 'karpenter.sh/nodepool' } },
  {
    name: 'Cluster Autoscaler',
    kind: kindOf('', 'ConfigMap'),
    scope: { fieldSelector: 'metadata.name=cluster-autoscaler-status' },
  },
  {
    name: 'Cluster Autoscaler',
    kind: kindOf('coordination.k8s.io', 'Lease'),
    scope: { fieldSelector: 'metadata.name=cluster-autoscaler' },
  },
];

/** Returns the first sign of a node autoscaler. Without one, `unread` says if one may be hidden. */
export async function gatherAutoscalers(
  inventory: Pick<Inventory, 'list'>,
): Promise<Listed<Autoscaler>> {
  const read = ({ name, kind, scope }: Sign) =>
    inventory.list(
      kind,
      ({ metadata }: KubeObject) => ({
        name,
        sign: `${kind.kind} ${metadata.namespace ? `${metadata.namespace}/` : ''}${metadata.name}`,
      }),
      scope,
    );
  const lists = await Promise.all(SIGNS.map(read));
  const [found] = lists.flatMap(({ items }) => items);
  if (found !== undefined) return { items: [found] };
  return lists.find(({ unread }) => unread && unread.reason !== 'NoSuchApi') ?? { items: [] };
}
