import type { AgentId } from '../../../../common/model/ids.ts';
import { min } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { Allocation, AllocatorAgent } from '../../allocator/types.ts';
import { PURPOSES } from '../../capacity/hold.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { holdAllocation, taskAllocation } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { placesOf } from '../records/gatheringRecords.ts';
import type { Gathering, PreemptionRecords, Workload, Workloads } from '../workload.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

interface Options {
  readonly world: World;
  readonly workloads: Workloads;
  readonly allocation: () => Pick<AllocationState, 'agent' | 'unspent'>;
}

/** A workload for which room is gathered. Each request names the full size of its instance. */
export interface Gatherer {
  readonly workload: Workload;
  readonly record: Gathering;
  /** The requests of the instances that have no task and no other hold. */
  readonly places: readonly HoldRequest[];
  /** The requests of the instances that have another hold, such as the hold of a preemption. */
  readonly superseded: readonly HoldRequest[];
}

/**
 * Holds room on the agents that `status.gathering` names, so a new leader holds it before its first
 * offer. Each hold takes the room that tasks and all other holds leave on its agent, up to the size
 * of its instance.
 */
export class GatheredHolds implements HoldSource {
  readonly #options: Options;
  /** The records that are being written. They count already, or other work would take the room. */
  readonly #assumed = new Map<string, Gathering>();

  constructor(options: Options) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#assumed.size === 0 && this.#options.workloads.gathering().length === 0;
  }

  /** Stores the records of a workload. The gathered room is held from the start of the write. */
  async save(workload: Workload, records: Partial<PreemptionRecords>): Promise<void> {
    if (records.gathering !== undefined) this.#assumed.set(workload.key, records.gathering);
    try {
      await workload.saveRecords(records);
    } finally {
      this.#assumed.delete(workload.key);
    }
  }

  /** Returns the gatherers in the order in which they get room: starting gangs, then the oldest. */
  gatherers(hasOtherHold: (request: HoldRequest) => boolean): readonly Gatherer[] {
    if (this.isEmpty) return [];
    const { workloads, allocation } = this.#options;
    const keys = new Set([...workloads.gathering().map(({ key }) => key), ...this.#assumed.keys()]);
    const gatherers = [...keys].flatMap((jobKey) => {
      const workload = workloads.get(jobKey);
      const record = this.#assumed.get(jobKey) ?? workload?.records.gathering;
      if (workload === undefined || record === undefined) return [];
      return { workload, record, places: requestsOf(workload, record) };
    });
    const unspent = new Set(allocation().unspent(gatherers.flatMap(({ places }) => places)));
    return gatherers
      .map((gatherer) => {
        const { places = [], superseded = [] } = Object.groupBy(
          gatherer.places.filter((request) => unspent.has(request)),
          (request) => (hasOtherHold(request) ? 'superseded' : 'places'),
        );
        return { ...gatherer, places, superseded };
      })
      .sort(
        (left, right) =>
          Number(right.record.phase === 'Starting') - Number(left.record.phase === 'Starting') ||
          comparePaths(left.record.since, right.record.since) ||
          comparePaths(left.workload.key, right.workload.key),
      );
  }

  addTo(book: HoldBook): void {
    const requests = this.gatherers((request) => book.has(request)).flatMap(({ places }) => places);
    if (requests.length === 0) return;
    const others = this.#options.allocation().unspent(book.holds);
    const othersOn = Map.groupBy(others, ({ agent }) => agent);
    for (const [id, here] of Map.groupBy(requests, ({ agent }) => agent)) {
      const { agent, taken = [] } = this.#read(id) ?? {};
      if (agent === undefined) continue;
      taken.push(...(othersOn.get(id) ?? []).map(holdAllocation));
      for (const request of here) {
        const needs = request.resources;
        const resources = min(needs, roomFor(agent, request.role, taken).resources);
        const hold = book.add({ ...request, resources, needs });
        if (hold !== undefined) taken.push(holdAllocation(hold));
      }
    }
  }

  #read(name: AgentId): { agent: AllocatorAgent; taken: Allocation[] } | undefined {
    const node = this.#options.world.nodes.get({ name });
    if (node === undefined) return undefined;
    const { agent, ledger } = this.#options.allocation().agent(node);
    return { agent, taken: ledger.tasks.map(taskAllocation) };
  }
}

function requestsOf(workload: Workload, record: Gathering): readonly HoldRequest[] {
  const { key: jobKey, role, tier } = workload;
  const resources = parseResources(record.resources);
  const shared = { purpose: PURPOSES.gathered, role, tier, jobKey, resources, victims: [] };
  return placesOf(record)
    .filter(({ instance }) => workload.needs(instance))
    .map((place) => ({ ...place, ...shared }));
}
