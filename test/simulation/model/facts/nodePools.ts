import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';

// The pool of a node, derived from the specs of Pools. It ignores the maximum number of pools.
// Source: docs/concepts/pools.md.

export interface NodePool {
  readonly name: string;
  readonly order: number;
  readonly fallbackMs: number;
}

export const DEFAULT_POOL: NodePool = { name: 'default', order: 0, fallbackMs: 0 };

/** A Pool without `byLabel` takes a node first, and then the oldest one. */
const precedence = ({ metadata, spec }: PoolObject): string =>
  `${spec.byLabel === undefined ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;

export function poolFor(
  objects: readonly PoolObject[],
  labels: { readonly [name: string]: string } = {},
): NodePool {
  const [first] = objects
    .filter(
      ({ metadata, spec: { selector = {}, byLabel } }) =>
        metadata.deletionTimestamp === undefined &&
        Object.entries(selector).every(([key, value]) => labels[key] === value) &&
        (byLabel === undefined || Boolean(labels[byLabel])),
    )
    .toSorted((left, right) => (precedence(left) < precedence(right) ? -1 : 1));
  if (first === undefined) return DEFAULT_POOL;
  const { byLabel, order = 0, fallbackSeconds = 0 } = first.spec;
  const suffix = byLabel === undefined ? '' : `/${labels[byLabel]}`;
  return { name: first.metadata.name + suffix, order, fallbackMs: 1000 * fallbackSeconds };
}

/** Returns the pools of the nodes that have only the labels which a Pod requires. */
export function poolsRequiredBy(objects: readonly PoolObject[], { spec }: Pod): readonly string[] {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return (required?.nodeSelectorTerms ?? [{}]).flatMap(({ matchExpressions = [] }) => {
    let nodes: Record<string, string>[] = [{}];
    for (const { key, operator, values = [] } of matchExpressions)
      if (operator === 'In')
        nodes = nodes.flatMap((labels) => values.map((value) => ({ ...labels, [key]: value })));
    return nodes.map((labels) => poolFor(objects, { ...labels, ...spec.nodeSelector }).name);
  });
}

/** Returns a guest's own list of pools, if it has one. */
export const listedPools = ({ metadata: { labels, annotations } }: Pod): string[] | undefined =>
  (labels?.['mezzo.dev/pools'] ?? annotations?.['mezzo.dev/pools'])
    ?.split(',')
    .map((name) => name.trim());
