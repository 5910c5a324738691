import { entryOf, memoizePair } from '../../../../common/model/memo.ts';
import { min } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { holdKey, PURPOSES } from '../../capacity/hold.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { holdAllocation, taskAllocation } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { placesOf } from '../records/gatheringRecords.ts';
import type { WorkloadSources } from '../records/preemptionRecords.ts';
import {
  type Gathering,
  type PreemptionRecords,
  roleOfInstance,
  type Workload,
} from '../workload.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

interface Options extends WorkloadSources {
  readonly allocation: () => Pick<AllocationState, 'agent' | 'unspent' | 'launches'>;
}

/**
 * A workload for which room is being gathered as other tasks end. Each of its hold requests states
 * the full size of one instance, even if less room has been gathered so far.
 */
export interface Gatherer {
  readonly workload: Workload;
  readonly record: Gathering;
  /**
   * The hold requests for the instances that have neither a task nor a hold from another source.
   */
  readonly places: readonly HoldRequest[];
  /** The requests of the instances that have another hold, such as the hold of a preemption. */
  readonly superseded: readonly HoldRequest[];
}

/**
 * Holds the room that is being gathered for large tasks and gangs. The agents are stored in the
 * workload's `status.gathering`, so a new leader restores these holds before it makes any offer.
 * Each hold takes whatever room on its agent is not used by tasks or other holds, up to the size of
 * one instance.
 */
export class GatheredHolds implements HoldSource {
  readonly #options: Options;
  /**
   * The `status.gathering` values that are still being written, by workload key. The room that they
   * describe is already held, because other work could otherwise take it during the write.
   */
  readonly #assumed = new Map<string, Gathering>();

  constructor(options: Options) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#assumed.size === 0 && this.#options.workloads.gathering().length === 0;
  }

  /** Stores a workload's records. The room in `records.gathering` is held before the write ends. */
  async save(workload: Workload, records: Partial<PreemptionRecords>): Promise<void> {
    if (records.gathering !== undefined) this.#assumed.set(workload.key, records.gathering);
    try {
      await workload.saveRecords(records);
    } finally {
      this.#assumed.delete(workload.key);
    }
  }

  /**
   * Returns the workloads that gather room, in the order in which they get it. Gangs in the phase
   * `Starting` come first. Otherwise, the workload that began to gather earlier comes first.
   */
  gatherers(hasOtherHold: (request: HoldRequest) => boolean): readonly Gatherer[] {
    if (this.isEmpty) return [];
    const { workloads, allocation } = this.#options;
    const keys = new Set([...workloads.gathering().map(({ key }) => key), ...this.#assumed.keys()]);
    const gatherers = [...keys].flatMap((jobKey) => {
      const workload = workloads.get(jobKey);
      const record = this.#assumed.get(jobKey) ?? workload?.records.gathering;
      if (workload === undefined || record === undefined) return [];
      return { workload, record, places: keptRequestsOf(workload, record) };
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

  /** Returns the `holdKey` of each waiting member of the gangs that have found room. */
  startingKeys(): ReadonlySet<string> {
    const places = this.gatherers(() => false).flatMap((gatherer) => gatherer.places);
    return new Set(places.filter(({ purpose }) => purpose === PURPOSES.startingGang).map(holdKey));
  }

  addTo(book: HoldBook): void {
    const { world, workloads, allocation } = this.#options;
    const assumed = () =>
      [...this.#assumed].flatMap(([key, record]) => [workloads.get(key), record]);
    if (book.table.poll(() => [...workloads.gathering(), ...assumed()]).length === 0) return;
    book.table.poll(() => allocation().launches());
    const gatherers = this.gatherers((request) => book.has(request));
    // A place is left out while its instance has a task, so any Pod of the workload may change it.
    for (const { workload } of gatherers)
      book.table.row(workload.key, [], (on) => on.topics.push(workload.key));
    const holdsOn = Map.groupBy(allocation().unspent(book.holds), ({ agent }) => agent);
    const places = Map.groupBy(
      gatherers.flatMap((each) => each.places),
      ({ agent }) => agent,
    );
    for (const place of [...places.values()].flat()) {
      const others = entryOf(holdsOn, place.agent, () => []);
      const request = book.table.row(holdKey(place), [place, ...others], ({ topics }) => {
        topics.push(place.agent);
        const node = world.nodes.get({ name: place.agent });
        if (node === undefined) return undefined;
        const { agent, ledger } = allocation().agent(node);
        const taken = [...ledger.tasks.map(taskAllocation), ...others.map(holdAllocation)];
        const resources = min(place.resources, roomFor(agent, place.role, taken).resources);
        return { ...place, resources, needs: place.resources };
      });
      const hold = book.add(request);
      if (hold !== undefined) others.push(hold);
    }
  }
}

const keptRequestsOf = memoizePair(requestsOf);

function requestsOf(workload: Workload, record: Gathering): readonly HoldRequest[] {
  const { key: jobKey, tier, framework } = workload;
  const pending = record.phase === 'Starting' ? workload.pending : [];
  const resources = parseResources(record.resources);
  // If a gang member's Pod does not exist yet, the Pod may never be created. So the member's hold
  // keeps the weaker purpose `gathered`, which lets other holds take the room.
  const absent = new Set(pending.flatMap(({ task }) => (task.isExpected ? task.instance : [])));
  const purposeOf = (instance: number) =>
    record.phase === 'Starting' && !absent.has(instance)
      ? PURPOSES.startingGang
      : PURPOSES.gathered;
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
