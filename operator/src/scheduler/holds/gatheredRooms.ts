import type { AgentId } from '../../../../common/model/ids.ts';
import { fits, min } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { Allocation, AllocatorAgent } from '../../allocator/types.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { holdAllocation, taskAllocation } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { placesOf } from '../records/gatheringRecords.ts';
import type { Gathering, PreemptionRecords, Workload, Workloads } from '../workload.ts';

interface Options {
  readonly world: World;
  readonly workloads: Workloads;
  readonly allocation: () => Pick<AllocationState, 'agent' | 'unspent'>;
}

/** A workload for which room is gathered. */
export interface Gatherer {
  readonly workload: Workload;
  readonly record: Gathering;
  /** All that each instance needs, for the instances that have no task and no other hold. */
  readonly places: readonly CapacityHold[];
  /** The places of the instances that have another hold, such as that of a preemption. */
  readonly superseded: readonly CapacityHold[];
}

/**
 * Holds the room of the places that workloads have stored, so a new leader holds it before its
 * first offer. Each hold takes what is free on its agent, up to the instance's size, and yields to
 * all other holds.
 */
export class GatheredRooms {
  /**
   * The places, by `placeKey`, in which the last pass saw their instance pass all checks. A task
   * that starts in held room passes no quota check, so no other place may be used.
   */
  usable: ReadonlySet<string> = new Set();
  readonly #options: Options;
  /** Records that are being written. Other work would take their room in the meantime. */
  readonly #assumed = new Map<string, Gathering>();

  constructor(options: Options) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#assumed.size === 0 && this.#options.workloads.gathering().length === 0;
  }

  async save(workload: Workload, records: Partial<PreemptionRecords>): Promise<void> {
    if (records.gathering !== undefined) this.#assumed.set(workload.key, records.gathering);
    try {
      await workload.saveRecords(records);
    } finally {
      this.#assumed.delete(workload.key);
    }
  }

  /** Returns the gatherers in the order in which they get room: whole gangs, then the oldest. */
  gatherers(others: readonly CapacityHold[]): readonly Gatherer[] {
    if (this.isEmpty) return [];
    const { workloads, allocation } = this.#options;
    const claimed = new Set(others.map(holdKey));
    const keys = new Set([...workloads.gathering().map(({ key }) => key), ...this.#assumed.keys()]);
    const gatherers = [...keys].flatMap((jobKey) => {
      const workload = workloads.get(jobKey);
      const record = this.#assumed.get(jobKey) ?? workload?.records.gathering;
      if (workload === undefined || record === undefined) return [];
      const { role, tier } = workload;
      const resources = parseResources(record.resources);
      const places = placesOf(record)
        .map((place) => ({ ...place, role, tier, jobKey, resources }))
        .filter((place) => workload.needs(place.instance));
      return { workload, record, places };
    });
    const unspent = new Set(allocation().unspent(gatherers.flatMap(({ places }) => places)));
    return gatherers
      .map((gatherer) => {
        const { places = [], superseded = [] } = Object.groupBy(
          gatherer.places.filter((place) => unspent.has(place)),
          (place) => (claimed.has(holdKey(place)) ? 'superseded' : 'places'),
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

  /** Returns the holds beside `others`. */
  holds(others: readonly CapacityHold[]): readonly CapacityHold[] {
    const places = this.gatherers(others).flatMap((gatherer) => gatherer.places);
    if (places.length === 0) return [];
    const othersOn = Map.groupBy(this.#options.allocation().unspent(others), ({ agent }) => agent);
    return [...Map.groupBy(places, ({ agent }) => agent)].flatMap(([id, here]) => {
      const { agent, taken = [] } = this.#read(id) ?? {};
      if (agent === undefined) return [];
      taken.push(...(othersOn.get(id) ?? []).map(holdAllocation));
      return here.map((place) => {
        const resources = min(place.resources, roomFor(agent, place.role, taken).resources);
        const isUsable = fits(place.resources, resources) && this.usable.has(placeKey(place));
        const hold = { ...place, resources, isPremature: !isUsable, isGathered: true };
        taken.push(holdAllocation(hold));
        return hold;
      });
    });
  }

  #read(name: AgentId): { agent: AllocatorAgent; taken: Allocation[] } | undefined {
    const node = this.#options.world.nodes.get({ name });
    if (node === undefined) return undefined;
    const { agent, ledger } = this.#options.allocation().agent(node);
    return { agent, taken: ledger.tasks.map(taskAllocation) };
  }
}

export const placeKey = (place: CapacityHold): string => `${holdKey(place)}@${place.agent}`;
