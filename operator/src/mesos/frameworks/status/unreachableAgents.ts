import type { AgentId } from '../../../../../common/model/ids.ts';
import type { Node } from '../../../../../common/schema/kubeObjects.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import { timeOf } from '../../../tasks/podTimes.ts';

/** Tracks nodes whose Ready condition is Unknown because their kubelet has stopped reporting. */
export class UnreachableAgents {
  readonly #sinceMs = new Map<AgentId, number>();

  /** Processes a node change. Returns true if the node's reachability changed. */
  observe(agent: AgentId, { kind, object }: Pick<CacheEvent<Node>, 'kind' | 'object'>): boolean {
    const sinceMs = kind === 'deleted' ? undefined : unreachableSince(object);
    const changed = this.#sinceMs.has(agent) !== (sinceMs !== undefined);
    if (sinceMs === undefined) this.#sinceMs.delete(agent);
    else if (changed) this.#sinceMs.set(agent, sinceMs);
    return changed;
  }

  sinceMs(agent: AgentId): number | undefined {
    return this.#sinceMs.get(agent);
  }
}

function unreachableSince(node: Node): number | undefined {
  const ready = node.status?.conditions?.find((condition) => condition.type === 'Ready');
  return ready?.status === 'Unknown' ? (timeOf(ready.lastTransitionTime) ?? 0) : undefined;
}
