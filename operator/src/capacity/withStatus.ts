import { equalJson } from '../../../common/model/hash.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';

type Status = NonNullable<Node['status']>;

/** Sets or removes a field that Mezzo adds to a cached node. Keeps the node if nothing changes. */
export function withStatus<Key extends keyof Status>(
  node: Node,
  key: Key,
  value: Status[Key],
): Node {
  if (equalJson(value, node.status?.[key])) return node;
  const { [key]: _former, ...status } = node.status ?? {};
  return { ...node, status: value === undefined ? status : { ...status, [key]: value } };
}
