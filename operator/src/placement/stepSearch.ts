import type { TaskGroup } from '../../../common/model/job.ts';
import type { Need, RoomSearch, Rooms } from '../allocator/rooms.ts';
import { poolSteps } from './poolSteps.ts';
import { needOf } from './sampleHosts.ts';

/**
 * Searches the allocator's ledger for the room of one task. A task tries its pools in *steps*, each a
 * set of equally good pools, and `steps` yields one search for each. It is valid until the ledger changes.
 */
export class StepSearch {
  /** The search in all pools. */
  readonly whole: RoomSearch;
  readonly #rooms: Rooms;
  readonly #group: TaskGroup;
  readonly #need: Need;
  readonly #begun: RoomSearch[];

  /** `paidIn` is a pool in which the task needs no quota, because its role already pays for a hold. */
  constructor(rooms: Rooms, group: TaskGroup, paidIn?: Need['paidIn']) {
    this.#need = paidIn === undefined ? needOf(group) : { ...needOf(group), paidIn };
    this.whole = rooms.search(this.#need);
    this.#rooms = rooms;
    this.#group = group;
    this.#begun = [this.whole];
  }

  get scanned(): number {
    return this.#begun.reduce((sum, { scanned }) => sum + scanned, 0);
  }

  /** True once a quota has kept the task from an agent. */
  get isOverQuota(): boolean {
    return this.#begun.some(({ isOverQuota }) => isOverQuota);
  }

  *steps(): Generator<RoomSearch, void> {
    const all = this.#rooms.pools;
    for (const step of poolSteps(all, this.#group))
      yield step.length === all.length ? this.whole : this.#begin(step.map(({ name }) => name));
  }

  #begin(pools: readonly string[]): RoomSearch {
    const search = this.#rooms.search({ ...this.#need, pools: new Set(pools) });
    this.#begun.push(search);
    return search;
  }
}
