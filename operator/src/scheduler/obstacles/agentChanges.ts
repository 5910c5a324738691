import { equalJson } from '../../../../common/model/hash.ts';
import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import type { AgentRoom, AllocatorAgent, AllocatorSnapshot } from '../../allocator/types.ts';
import { isNodeChange } from '../../capacity/changes.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { agentsById, clusterFigures } from '../../placement/clusterFigures.ts';
import type { Stock, TaskIndex } from '../../placement/preemption/taskIndex.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { ChangeLog } from './changeLog.ts';

export interface WithRoom {
  readonly agent: AllocatorAgent;
  readonly room: AgentRoom;
}

/** `stock` has the tasks that run on the agent. */
export interface WithStock {
  readonly agent: AllocatorAgent;
  readonly stock: Stock;
}

/**
 * Records which agents have changed, so that the search for a waiting task's obstacle tests only
 * those again. Each of three logs has one kind of change. A change in `agents` is in the other two as
 * well.
 */
export class AgentChanges {
  /** An agent came or went, or changed its size, labels, taints or state. */
  readonly agents = new ChangeLog<AllocatorAgent>();
  /** The Pods, holds or revocable capacity of an agent changed. */
  readonly rooms = new ChangeLog<WithRoom>();
  /** The tasks of an agent changed, or their ranks. */
  readonly tasks = new ChangeLog<WithStock>();
  readonly #unread = new Set<AgentId>();
  /** The placement rules read Nodes and Pods directly, so no snapshot shows these changes. */
  readonly #withChangedNode = new Set<AgentId>();
  readonly #withChangedPod = new Set<AgentId>();

  constructor({ nodes, pods }: World, allocation: Pick<AllocationState, 'followAgents'>) {
    allocation.followAgents((id) => this.#unread.add(id));
    nodes.subscribeToChanges((event) => {
      if (isNodeChange(event)) this.#note(this.#withChangedNode, event.object.metadata.name);
    });
    pods.subscribeToChanges((event) => {
      this.#note(this.#withChangedPod, agentOfPod(event.object));
      if (event.kind === 'modified') this.#note(this.#withChangedPod, agentOfPod(event.previous));
    });
  }

  /** Brings `agents` and `rooms` up to date. Assumes: the snapshot is current. */
  read(snapshot: AllocatorSnapshot): void {
    const { roomOn } = clusterFigures(snapshot);
    for (const id of this.#unread) {
      const agent = agentsById(snapshot.agents).get(id);
      const before = this.rooms.get(id);
      const now = agent && { agent, room: roomOn(agent) };
      const isNodeChanged = this.#withChangedNode.delete(id);
      const isPodChanged = this.#withChangedPod.delete(id);
      const isAgentChanged = isNodeChanged || !isAlike(before?.agent, agent);
      if (isAgentChanged) this.agents.set(id, agent);
      // Drop the agent from `tasks`, so that `readTasks` enters it again as changed.
      if (isAgentChanged) this.tasks.set(id, undefined);
      if (isPodChanged || isAgentChanged || !equalJson(before?.room, now?.room))
        this.rooms.set(id, now);
    }
    this.#unread.clear();
  }

  /** Brings `tasks` up to date. It compares one reference per agent, because ranks have no event. */
  readTasks({ agents }: AllocatorSnapshot, index: TaskIndex): void {
    for (const agent of agents) {
      const stock = index.stockOn(agent.id);
      if (this.tasks.get(agent.id)?.stock !== stock) this.tasks.set(agent.id, { agent, stock });
    }
  }

  /** Only agents in the logs are noted, which bounds the sets. `followAgents` reports new ones. */
  #note(changed: Set<AgentId>, name = ''): void {
    const id = agentId(name);
    if (this.agents.get(id) === undefined) return;
    changed.add(id);
    this.#unread.add(id);
  }
}

/** The revocable estimate changes all the time, and matters only as room. */
const isAlike = (left?: AllocatorAgent, right?: AllocatorAgent): boolean =>
  left === right || equalJson({ ...left, revocable: {} }, { ...right, revocable: {} });
