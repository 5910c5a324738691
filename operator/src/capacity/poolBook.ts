import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { addCount } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { poolForLabels, poolsWithinLimit } from '../../../common/schema/poolTable.ts';
import { type Cache, type CacheReader, versionsIn } from '../runtime/cache.ts';
import { withStatus } from './withStatus.ts';

interface Sources {
  readonly nodes: Cache<Node>;
  readonly pools: CacheReader<PoolObject>;
}

/**
 * Records each node's pool in the cached Node, so that every reader sees a change of Pools as a
 * change of nodes. One Pool object can define many pools, one for each value of a label. Only
 * `MAX_POOLS` pools are accepted, and the nodes of further ones stay in the default pool.
 */
export class PoolBook {
  readonly #sources: Sources;
  /** The number of nodes that each pool selects, whether or not the pool is within the limit. */
  readonly #sizes = new Map<string, number>();
  #objects: readonly PoolObject[] = [];
  #accepted: ReadonlySet<string> = new Set();
  /** True if a pool has got its first node, or lost its last, since `#accepted` was computed. */
  #hasPoolComeOrGone = false;

  constructor(sources: Sources) {
    this.#sources = sources;
    sources.nodes.track((before, now) => {
      this.#count(now, 1);
      this.#count(before, -1);
    });
    sources.nodes.subscribe(() => {
      if (this.#hasPoolComeOrGone && this.#updateAccepted()) this.#reviseAll();
    });
    sources.pools.subscribe((event) => {
      const [before, now] = versionsIn(event).map(definitionOf);
      if (equalJson(before, now)) return;
      this.#objects = sources.pools.list();
      this.#sizes.clear();
      for (const node of sources.nodes.list()) this.#count(node, 1);
      this.#updateAccepted();
      this.#reviseAll();
    });
  }

  /** Returns the node with a current `status.pool`; the same object if nothing changed. */
  readonly withPool = (node: Node): Node => {
    const selecting = poolForLabels(this.#objects, node.metadata.labels);
    const isAccepted = selecting && this.#accepted.has(selecting.name);
    return withStatus(node, 'pool', isAccepted ? selecting : undefined);
  };

  #count(node: Node | undefined, by: 1 | -1): void {
    const name = node && poolForLabels(this.#objects, node.metadata.labels)?.name;
    if (name === undefined) return;
    const before = this.#sizes.get(name) ?? 0;
    addCount(this.#sizes, name, by);
    this.#hasPoolComeOrGone ||= before === 0 || before + by === 0;
  }

  /** Computes which pools are within `MAX_POOLS`. Returns true if the result has changed. */
  #updateAccepted(): boolean {
    const before = [...this.#accepted];
    this.#hasPoolComeOrGone = false;
    this.#accepted = new Set(poolsWithinLimit(this.#objects, this.#sizes.keys()));
    return !equalJson(before, [...this.#accepted]);
  }

  #reviseAll(): void {
    const { nodes } = this.#sources;
    for (const node of nodes.list()) nodes.revise(keyOf(node), this.withPool);
  }
}

/** Returns the name of an agent's pool. An agent without a node is in the default pool. */
export const poolOfAgentOrDefault = (
  nodes: Pick<CacheReader<Node>, 'get'>,
  agent: string,
): string => poolOf(nodes.get({ name: agent })?.status).name;

export const isInOtherPool = (before: Node | undefined, now: Node | undefined): boolean =>
  poolOf(before?.status).name !== poolOf(now?.status).name;

const definitionOf = (pool: PoolObject | undefined) =>
  pool && [pool.metadata.uid, pool.metadata.deletionTimestamp, pool.spec];
