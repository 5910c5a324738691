import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { reasonAgainst } from '../../../sandbox/controllers/nodeFilters.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { isMezzo, isTerminal } from '../podFacts.ts';
import { guestRoleOf, isOfDaemonSet } from './guestFacts.ts';
import { isOnlyCounted } from './isOnlyCounted.ts';

/**
 * Whether kube-scheduler could give the Pod no room that Mezzo divides: it fits no empty node, or only
 * in place of lower Pods that are pause Pods, counted Pods of negative priority, or have no role.
 * A node that is not ready has no such room, unless another role waits. A DaemonSet's Pod has its
 * node.
 */
export function needsNoGate(api: FakeApiServer, pod: Pod): boolean {
  if (isOfDaemonSet(pod) && pod.spec.affinity?.nodeAffinity) return true;
  const nodes: readonly Node[] = [...api.all(NODES)];
  const live = ([...api.all(PODS)] as Pod[]).filter((other) => !isTerminal(other));
  const hasRival = live.some(
    (other) => !other.spec.nodeName && guestRoleOf(api, other) !== guestRoleOf(api, pod),
  );
  const divided = nodes.filter(
    (node) =>
      hasRival ||
      !node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'False'),
  );
  const fitsBeside = (others: readonly Pod[]): boolean => {
    const podsOn = ({ metadata }: Node) =>
      others.filter(
        ({ spec, status }) => (spec.nodeName ?? status?.nominatedNodeName) === metadata.name,
      );
    return divided.some((node) => !reasonAgainst({ api, pod, node, nodes, podsOn }, []));
  };
  const isExpendable = (other: Pod): boolean =>
    (other.spec.priority ?? 0) < (pod.spec.priority ?? 0) &&
    (other.spec.containers[0]?.image?.startsWith('pause') === true ||
      (isOnlyCounted(api, other) && (other.spec.priority ?? 0) < 0) ||
      (!isMezzo(other) && guestRoleOf(api, other) === undefined));
  // Even an empty node has these.
  const daemons = live.filter(
    ({ metadata }) =>
      metadata.ownerReferences?.[0]?.kind === 'DaemonSet' || metadata.namespace === 'kube-system',
  );
  return (
    !fitsBeside(live) &&
    (!fitsBeside(daemons) || fitsBeside(live.filter((other) => !isExpendable(other))))
  );
}
