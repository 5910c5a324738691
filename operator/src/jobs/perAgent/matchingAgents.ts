import { describeRefusal } from '../../../../common/explain/vetoes.ts';
import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { closedVeto } from '../../../../common/model/causes/veto.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { isWritten, type TaskGroup } from '../../../../common/model/job.ts';
import { listedPools } from '../../../../common/model/pools.ts';
import { type Toleration, tolerates } from '../../../../common/model/taints.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { AgentObject, MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import { attributesOf, isNodeReady, nodeFault } from '../../capacity/agents.ts';
import { hardwareLabels } from '../../capacity/hardwareLabels.ts';
import { perAgentJobs } from '../../capacity/perAgentJobs.ts';
import { taintsOf } from '../../capacity/taintsOf.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { poolOfNode } from '../../placement/gather/possibleNodes.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import { type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import type { AgentMatches, MatchingAgent } from './decidePerAgent.ts';

/** Finds the agents that match a group's constraints and node selection. Reads every node. */
export function matchAgents(world: World, group: TaskGroup): AgentMatches {
  const placement = groupPlacement(group);
  const constraints = group.constraints.filter((rule) => isWritten(rule) && !rule.isPoolList);
  const pools = listedPools(group);
  const inMaintenance = new Set(world.maintenanceWindows.list().flatMap(closedBy));
  const matches = new Map<string, MatchingAgent>();
  for (const node of world.nodes.list()) {
    const { name, labels = {} } = node.metadata;
    const agent = world.agents.get({ name });
    const attributes = attributesOf(node, agent);
    // An unreadable Agent object may still match the constraints, so its task must not be stopped.
    const isUnknown = world.agents.isUnreadable({ name });
    if (!isUnknown && brokenConstraint(constraints, attributes, () => 0) !== undefined) continue;
    // A tainted agent still matches, but gets no new task. Kubernetes itself evicts the running Pod
    // if the taint has the effect NoExecute.
    if (nodeFaultFor(placement, { name, labels, taints: [] }) !== undefined) continue;
    const isUnlisted = pools?.includes(poolOfNode(node)) === false;
    const closure = inMaintenance.has(name)
      ? 'InMaintenance'
      : nodeFault(node, agent, placement.tolerations);
    const reason = isUnknown ? 'an unreadable Agent object' : closure;
    const whyClosed = reason && !isUnlisted && describeClosure(node, reason, placement.tolerations);
    const isOpen = !isUnlisted && reason === undefined;
    matches.set(name, {
      attributes,
      isOpen,
      ...(isUnlisted && { isUnlisted }),
      ...(whyClosed && { whyClosed }),
    });
  }
  return matches;
}

/** Kubernetes sets and removes the taints with this prefix as the state of a node changes. */
const STATE_TAINT = 'node.kubernetes.io/';

function describeClosure(
  node: Node,
  reason: string,
  tolerations: readonly Toleration[],
): string | undefined {
  const keys = taintsOf(node).flatMap((taint) =>
    tolerates(tolerations, [taint]) ? [] : taint.key,
  );
  if (keys.some((key) => !key.startsWith(STATE_TAINT))) return undefined;
  const veto = { detail: keys.join(' and '), ...closedVeto(reason) };
  return describeRefusal({ veto });
}

const closedBy = ({ status }: MaintenanceWindowObject): readonly string[] =>
  status?.phase === 'Active' ? (status.agents ?? []).map(({ name }) => name) : [];

const nodeFields = (node: Node): unknown => [
  node.metadata.labels ?? {},
  node.metadata.deletionTimestamp !== undefined,
  taintsOf(node),
  poolOfNode(node),
  isNodeReady(node),
];

const agentFields = ({ spec, status }: AgentObject): unknown => [
  spec ?? {},
  hardwareLabels(status?.hardware),
];

const MAX_CACHED_SELECTIONS = 256;

/** Caches `matchAgents` until a node, an Agent or a maintenance window changes the result. */
export class MatchingAgents {
  readonly #world: World;
  readonly #jobs: () => readonly string[];
  readonly #bySelection = new BoundedMap<string, AgentMatches>(MAX_CACHED_SELECTIONS);

  /**
   * `jobs` returns the keys of the jobs to reconcile when the agents change. The default is all
   * ServiceJobs with `perAgent`.
   */
  constructor(
    world: World,
    jobs = () => perAgentJobs(world).map(({ metadata }) => cacheKey(metadata)),
  ) {
    this.#jobs = jobs;
    this.#world = world;
  }

  /** Returns the agents that match the group. The result is current only while `watches` run. */
  of(group: TaskGroup): AgentMatches {
    const { nodeSelector, nodeAffinity, tolerations, os, labels } = groupPlacement(group);
    const selection = [nodeSelector, nodeAffinity, tolerations, os, labels['kubernetes.io/os']];
    const key = JSON.stringify([group.constraints.filter(isWritten), selection]);
    const matches = this.#bySelection.get(key) ?? matchAgents(this.#world, group);
    this.#bySelection.set(key, matches);
    return matches;
  }

  /** Empties the cache and enqueues the jobs with `perAgent` after each relevant change. */
  get watches(): readonly Watch[] {
    const { nodes, agents, maintenanceWindows } = this.#world;
    return [
      this.#watch(nodes, nodeFields),
      this.#watch(agents, agentFields),
      this.#watch(maintenanceWindows, closedBy),
    ];
  }

  #watch<T>(cache: CacheReader<T>, fields: (object: T) => unknown): Watch {
    return watch(cache, (event) => {
      const jobs = this.#jobs();
      const mayBeSame = jobs.length > 0 && event.kind === 'modified';
      if (mayBeSame && equalJson(fields(event.object), fields(event.previous))) return [];
      this.#bySelection.clear();
      return jobs;
    });
  }
}
