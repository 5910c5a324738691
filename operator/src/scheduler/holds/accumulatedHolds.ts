import { entryOf, memoizePair } from '../../../../common/model/memo.ts';
import { min } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { holdKey, PURPOSES } from '../../capacity/hold.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { holdAllocation, taskAllocation } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { placesOf } from '../records/accumulationRecords.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import {
  type PreemptionRecords,
  roleOfInstance,
  type StoredAccumulation,
  type Workload,
} from '../workload.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

interface Options extends WorkloadSources {
  readonly allocation: () => Pick<AllocationState, 'agent' | 'unspent' | 'launches'>;
}

/**
 * A workload for which room is being accumulated as other tasks end. Each of its hold requests
 * states the full size of one instance, even if less room has been accumulated so far.
 */
export interface Accumulation {
  readonly workload: Workload;
  readonly record: StoredAccumulation;
  /** The requests of the instances that have neither a task nor a hold from another source. */
  readonly places: readonly HoldRequest[];
  /** The requests of the instances that have another hold, such as the hold of a preemption. */
  readonly superseded: readonly HoldRequest[];
}

/**
 * Provides the holds of accumulations. Their agents are stored in the workload's `status.gathering`,
 * so a new leader restores them before it makes any offer. Each hold takes whatever room on its
 * agent is not used by tasks or other holds, up to the size of one instance.
 */
export class AccumulatedHolds implements HoldSource {
  readonly #options: Options;
  /** The records being written, by workload key. Their room is held, or others could take it. */
  readonly #beingSaved = new Map<string, StoredAccumulation>();

  constructor(options: Options) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#beingSaved.size === 0 && this.#options.workloads.accumulating().length === 0;
  }

  /** Stores a workload's records. The room in `records.gathering` is held before the write ends. */
  async save(workload: Workload, records: Partial<PreemptionRecords>): Promise<void> {
    if (records.gathering !== undefined) this.#beingSaved.set(workload.key, records.gathering);
    try {
      await workload.saveRecords(records);
    } finally {
      this.#beingSaved.delete(workload.key);
    }
  }

  /** Returns the accumulations in the order in which they get room: starting gangs, then the oldest. */
  accumulations(hasOtherHold: (request: HoldRequest) => boolean): readonly Accumulation[] {
    if (this.isEmpty) return [];
    const { workloads, allocation } = this.#options;
    const keys = new Set([
      ...workloads.accumulating().map(({ key }) => key),
      ...this.#beingSaved.keys(),
    ]);
    const accumulations = [...keys].flatMap((jobKey) => {
      const workload = workloads.get(jobKey);
      const record = this.#beingSaved.get(jobKey) ?? workload?.records.gathering;
      if (workload === undefined || record === undefined) return [];
      return { workload, record, places: cachedRequestsOf(workload, record) };
    });
    const withoutTask = new Set(
      allocation().unspent(accumulations.flatMap(({ places }) => places)),
    );
    return accumulations
      .map((accumulation) => {
        const { places = [], superseded = [] } = Object.groupBy(
          accumulation.places.filter((request) => withoutTask.has(request)),
          (request) => (hasOtherHold(request) ? 'superseded' : 'places'),
        );
        return { ...accumulation, places, superseded };
      })
      .sort(
        (left, right) =>
          Number(right.record.phase === 'Starting') - Number(left.record.phase === 'Starting') ||
          comparePaths(left.record.since, right.record.since) ||
          comparePaths(left.workload.key, right.workload.key),
      );
  }

  /** Returns the `holdKey` of each waiting member of the gangs that have found room. */
  startingKeys(): ReadonlySet<string> {
    const places = this.accumulations(() => false).flatMap((accumulation) => accumulation.places);
    return new Set(places.filter(({ purpose }) => purpose.startsGang).map(holdKey));
  }

  /**
   * Requests, for each place, the room that the agent's tasks and all earlier holds leave.
   *
   * `table` caches the result, and must learn what it depends on. `poll` reads a list and watches it.
   * `row` computes a value again only if its inputs change, or a workload or agent in its `topics`.
   */
  addTo(book: HoldBook): void {
    const { world, workloads, allocation } = this.#options;
    const { table } = book;
    const beingSaved = () =>
      [...this.#beingSaved].flatMap(([key, record]) => [workloads.get(key), record]);
    const sources = table.poll(() => [...workloads.accumulating(), ...beingSaved()]);
    if (sources.length === 0) return;
    table.poll(() => allocation().launches());
    const accumulations = this.accumulations((request) => book.has(request));
    // A place is left out while its instance has a task, so depend on all Pods of the workload.
    for (const { workload } of accumulations)
      table.row(workload.key, [], (on) => on.topics.push(workload.key));
    const holdsOn = Map.groupBy(allocation().unspent(book.holds), ({ agent }) => agent);
    const placesByAgent = Map.groupBy(
      accumulations.flatMap((each) => each.places),
      ({ agent }) => agent,
    );
    for (const place of [...placesByAgent.values()].flat()) {
      const earlier = entryOf(holdsOn, place.agent, () => []);
      const request = table.row(holdKey(place), [place, ...earlier], ({ topics }) => {
        topics.push(place.agent);
        const node = world.nodes.get({ name: place.agent });
        if (node === undefined) return undefined;
        const { agent, ledger } = allocation().agent(node);
        const taken = [...ledger.tasks.map(taskAllocation), ...earlier.map(holdAllocation)];
        const resources = min(place.resources, roomFor(agent, place.role, taken).resources);
        return { ...place, resources, needs: place.resources };
      });
      const hold = book.add(request);
      if (hold !== undefined) earlier.push(hold);
    }
  }
}

const cachedRequestsOf = memoizePair(requestsOf);

function requestsOf(workload: Workload, record: StoredAccumulation): readonly HoldRequest[] {
  const { key: jobKey, tier, framework } = workload;
  const pending = record.phase === 'Starting' ? workload.pending : [];
  const resources = parseResources(record.resources);
  // If a gang member's Pod does not exist yet, the Pod may never be created. So the member's hold
  // keeps the weaker purpose `accumulated`, which lets other holds take the room.
  const absent = new Set(pending.flatMap(({ task }) => (task.isExpected ? task.instance : [])));
  const purposeOf = (instance: number) =>
    record.phase === 'Starting' && !absent.has(instance)
      ? PURPOSES.startingGang
      : PURPOSES.accumulated;
  const shared = { tier, jobKey, victims: [], ...(framework && { framework: framework.id }) };
  return placesOf(record)
    .filter(({ instance }) => workload.needs(instance))
    .map(({ agent, instance, resources: own }) => ({
      ...shared,
      role: roleOfInstance(workload, instance),
      agent,
      instance,
      resources: own ? parseResources(own) : resources,
      purpose: purposeOf(instance),
    }));
}
