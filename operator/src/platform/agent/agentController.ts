import { AGENT_FAULTS, type AgentFault } from '../../../../common/model/agentMessages.ts';
import { agentId } from '../../../../common/model/ids.ts';
import { amountOf, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { MAX_DEVICE_PAUSES } from '../../../../common/schema/crd/agent.ts';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { AGENTS, type AgentObject, API_VERSION } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources, parseCount } from '../../../../common/schema/quantity.ts';
import {
  nodeFault,
  notReadySinceMs,
  REVOCABLE_MAX_AGE_MS,
  type SilentReason,
} from '../../capacity/agents.ts';
import { isCapacityChange, isNodeChange } from '../../capacity/changes.ts';
import { hardwareLabels } from '../../capacity/hardwareLabels.ts';
import type { AgentFigures } from '../../capacity/snapshot.ts';
import { countSums, type Sums } from '../../capacity/sums.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import { type Controller, ownKey, type Source, watch } from '../../runtime/controller.ts';
import { type ConditionValue, withCondition } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY } from '../../tasks/taskView.ts';
import { ChangedAgents } from './changedAgents.ts';
import { decideLending, type Lending } from './decideLending.ts';
import { decideNodeLabels } from './decideNodeLabels.ts';
import { type LostOptions, maybeDeclareLost } from './declareLost.ts';
import { DEVICES_READY, devicesCondition } from './devicesCondition.ts';
import { FigurePace } from './figurePace.ts';
import { otherPodsOn } from './otherPods.ts';

export interface AgentControllerOptions extends LostOptions {
  /**
   * Returns the resource totals of one node. This is called for every agent, so all calls together
   * must cost no more than one pass over the cluster.
   */
  readonly figuresOf: (node: Node) => AgentFigures;
  /** Returns true while Pods wait for their creation. */
  readonly isLaunching: () => boolean;
  /** Names of the agents that became suspect or are no longer suspect. */
  readonly suspectChanges: Source<string>;
  /** Whether to write each node's hardware as node labels. */
  readonly labelNodes: boolean;
  /**
   * Usage reports from node agents, used to detect missing reports. Undefined if node agents are
   * not installed.
   */
  readonly usage: Pick<UsageBoard, 'ageMs'> | undefined;
}

/** Interval between status updates. The status is not meant for telemetry. */
const REFRESH_MS = 15_000;
/** Maximum number of healthy agents that are refreshed per second. With more, the interval grows. */
const REFRESHES_PER_SECOND = 100;

/** A node that is not ready keeps the short interval, so that its tasks are declared lost in time. */
const refreshMs = ({ world }: LostOptions, node: Node): number =>
  notReadySinceMs(node) === undefined
    ? Math.max(REFRESH_MS, (world.nodes.size / REFRESHES_PER_SECOND) * 1000)
    : REFRESH_MS;

/**
 * Creates one Agent object per Node. Updates the Agent's status and the revocable capacity that the
 * node publishes. Keys are node names.
 */
export function createAgentController(options: AgentControllerOptions): Controller {
  const { nodes, agents } = options.world;
  const pace = new FigurePace();
  const changed = new ChangedAgents(options.world, options.clock);
  let leadsSinceMs: number | undefined;
  return {
    name: 'agent',
    watches: [
      watch(nodes, (event) => (isNodeChange(event) ? ownKey(event) : [])),
      watch(agents, (event) => (isCapacityChange(event) ? ownKey(event) : [])),
      watch(options.suspectChanges, (agent) => [agent]),
      changed.watch,
    ],
    async reconcile(name) {
      leadsSinceMs ??= options.clock.monotonicMs();
      changed.forget(name);
      const node = options.world.nodes.get({ name });
      if (node === undefined) {
        pace.forget(name);
        await reportMissingNode(options, name);
        return { kind: 'awaitChange' };
      }
      // The cached object is a placeholder. Writing a status based on it would erase what the node
      // agent reported.
      if (options.world.agents.isUnreadable({ name }))
        return await reconcileNodeOnly(options, node);
      const agent = options.world.agents.get({ name }) ?? (await ensureAgent(options.kube, node));
      await maybeDeclareLost(options, node);
      const figures = options.figuresOf(node);
      const sums = countSums(figures.ledger.tasks, figures.offers);
      const lent = decideLending({
        node,
        agent,
        borrowed: sums.revocable,
        nowMs: options.clock.nowMs(),
      });
      await publishRevocable(options.kube, node, lent.published);
      await labelNode(options, node, agent);
      const observed = { node, agent, figures, sums, lent };
      const status = agentStatus(options, observed, silence(options, agent, leadsSinceMs));
      const [nowMs, isLaunching] = [options.clock.monotonicMs(), options.isLaunching()];
      if (!pace.mustWait(agent, status, { nodes: nodes.size, nowMs, isLaunching }))
        await writeStatus<AgentObject>(options.kube, AGENTS, agent, status);
      return { kind: 'requeueAfter', delayMs: refreshMs(options, node) };
    },
  };
}

/**
 * Reports that an Agent object has no node. Such an Agent has no effect, and its name may be
 * misspelt.
 */
async function reportMissingNode(
  { world, kube, clock }: AgentControllerOptions,
  name: string,
): Promise<void> {
  const agent = world.agents.get({ name });
  if (agent === undefined || world.agents.isUnreadable({ name })) return;
  const { metadata, status } = agent;
  // If the Agent's node was deleted, the Agent is deleted too.
  if (metadata.deletionTimestamp !== undefined || metadata.ownerReferences !== undefined) return;
  const message = `no node is named ${name}, so this Agent has no effect until that node joins; delete the Agent if the name is misspelt`;
  const fault = { type: 'Ready', status: 'False', reason: 'NodeNotFound', message } as const;
  const { generation = 0 } = metadata;
  await writeStatus<AgentObject>(kube, AGENTS, agent, {
    ...status,
    observedGeneration: generation,
    conditions: withMainCondition(status?.conditions, fault, {
      kind: 'Agent',
      generation,
      nowIso: isoTime(clock.nowMs()),
    }),
  });
}

async function reconcileNodeOnly(options: AgentControllerOptions, node: Node): Promise<WorkResult> {
  await maybeDeclareLost(options, node);
  return { kind: 'requeueAfter', delayMs: REFRESH_MS };
}

/**
 * Creates the Agent for a Node. The Node owns the Agent, so deleting the Node deletes the Agent.
 */
async function ensureAgent(kube: KubeApi, node: Node): Promise<AgentObject> {
  const object: AgentObject = {
    apiVersion: API_VERSION,
    kind: 'Agent',
    metadata: {
      name: node.metadata.name,
      ownerReferences: [
        { apiVersion: 'v1', kind: 'Node', name: node.metadata.name, uid: node.metadata.uid ?? '' },
      ],
    },
    spec: {},
  };
  try {
    return await kube.create<AgentObject>(AGENTS, object);
  } catch (error) {
    if (!isKubeError(error, 'alreadyExists')) throw error;
    return await kube.get<AgentObject>(AGENTS, { name: node.metadata.name });
  }
}

interface Observed {
  readonly node: Node;
  readonly agent: AgentObject;
  readonly figures: AgentFigures;
  readonly sums: Sums;
  readonly lent: Lending;
}

function agentStatus(
  options: AgentControllerOptions,
  { node, agent, figures, sums, lent }: Observed,
  silent: SilentReason | undefined,
): NonNullable<AgentObject['status']> {
  const id = agentId(node.metadata.name);
  const { agent: known, ledger } = figures;
  const generation = agent.metadata.generation ?? 0;
  const nowIso = isoTime(options.clock.nowMs());
  // The allocator keeps the AgentFault from `capacity/agents.ts` as plain text.
  const fault = nodeFault(node, agent) ?? (known.unschedulableReason as AgentFault | undefined);
  const ready = readyCondition(fault ?? silent);
  const { tasks, allocated, offered } = sums;
  const faults = node.status?.deviceFaults;
  const pauses = faults ? [...faults.paused, ...faults.onTrial].slice(0, MAX_DEVICE_PAUSES) : [];
  const devices = devicesCondition(faults);
  const withDevices = devices
    ? withCondition(agent.status?.conditions, devices, generation, nowIso)
    : agent.status?.conditions?.filter(({ type }) => type !== DEVICES_READY);
  const conditions = withMainCondition(
    withCondition(withDevices, lent.condition, generation, nowIso),
    ready,
    { kind: 'Agent', generation, nowIso },
  );
  const { pool: _former, devicePauses: _pauses, ...stored } = agent.status ?? {};
  return {
    ...stored,
    ...(pauses.length > 0 && { devicePauses: pauses }),
    ...(known.pool && { pool: known.pool.name }),
    observedGeneration: generation,
    capacity: formatResources(known.total),
    foreign: formatResources(ledger.foreign.get(id) ?? NO_RESOURCES),
    allocated: formatResources(allocated),
    offered: formatResources(offered),
    revocablePublished: formatResources(lent.published),
    tasks,
    conditions:
      agent.spec?.mode === 'Dedicated'
        ? withCondition(
            conditions,
            dedicatedCondition(otherPodsOn(options.world, node.metadata.name)),
            generation,
            nowIso,
          )
        : conditions.filter((condition) => condition.type !== 'Dedicated'),
  };
}

/**
 * Detects which of the node agent's reports are missing. The node agent writes its heartbeat to the
 * API server and sends its usage to the leader. Right after an election, the leader has no usage
 * data. A node agent with no heartbeat may not have started yet.
 */
function silence(
  { usage, clock }: AgentControllerOptions,
  { metadata: { name }, status }: AgentObject,
  leadsSinceMs: number,
): SilentReason | undefined {
  const heartbeatMs = timeOf(status?.agentHeartbeat);
  if (usage === undefined || heartbeatMs === undefined) return undefined;
  if (clock.nowMs() - heartbeatMs > REVOCABLE_MAX_AGE_MS) return 'NodeAgentSilent';
  const ageMs = usage.ageMs(name) ?? clock.monotonicMs() - leadsSinceMs;
  return ageMs > REVOCABLE_MAX_AGE_MS ? 'UsageNotReported' : undefined;
}

/** Maximum number of Pods named in one message. */
const MAX_PODS_IN_MESSAGE = 5;

function dedicatedCondition(others: readonly Pod[]): ConditionValue {
  const type = 'Dedicated';
  if (others.length === 0)
    return {
      type,
      status: 'True',
      reason: 'OnlyDaemons',
      message: 'only tasks and daemons run on the node',
    };
  const named = others
    .slice(0, MAX_PODS_IN_MESSAGE)
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
    .join(', ');
  const message = `${others.length} Pod(s) that are neither tasks nor daemons run here, such as ${named}; move them, or set spec.mode to Shared`;
  return { type, status: 'False', reason: 'OtherPods', message };
}

function readyCondition(fault: AgentFault | undefined): ConditionValue {
  if (fault === undefined) {
    return {
      type: 'Ready',
      status: 'True',
      reason: 'Offering',
      message: 'free capacity is offered to frameworks',
    };
  }
  return {
    type: 'Ready',
    status: 'False',
    reason: fault,
    message: AGENT_FAULTS[fault],
  };
}

/**
 * Publishes the revocable capacity as extended resources, which kubelets and kube-scheduler
 * understand.
 */
async function publishRevocable(kube: KubeApi, node: Node, revocable: Resources): Promise<void> {
  const wanted = {
    [REVOCABLE_CPU]: String(amountOf(revocable, 'cpus')),
    [REVOCABLE_MEMORY]: String(amountOf(revocable, 'mem')),
  };
  const published = node.status?.capacity ?? {};
  const changed = Object.entries(wanted).filter(
    ([name, amount]) => (parseCount(published[name]) ?? 0) !== Number(amount),
  );
  if (changed.length === 0) return;
  await kube.patch(
    NODES,
    { name: node.metadata.name },
    'merge',
    { status: { capacity: Object.fromEntries(changed) } },
    { subresource: 'status' },
  );
}

async function labelNode(
  { kube, labelNodes }: AgentControllerOptions,
  node: Node,
  { status }: AgentObject,
): Promise<void> {
  // Keep the labels while there is no inventory: the node agent may only have restarted.
  if (!labelNodes || status?.hardware === undefined) return;
  const patch = decideNodeLabels(node, hardwareLabels(status.hardware));
  if (patch !== undefined) await kube.patch(NODES, { name: node.metadata.name }, 'merge', patch);
}
