import { JOBS_FRAMEWORK, type RolePath } from '../../../../common/model/ids.ts';
import type { RoleDemand, RoleDemands } from '../types.ts';
import type { VectorColumn } from './columns.ts';
import type { Ledger } from './ledger.ts';

type Only = NonNullable<RoleDemand['only']>;

interface Entry {
  readonly only: Only | undefined;
  /** The offers made in this run, for each sample. */
  readonly offered: number[];
  readonly isAtLimit: boolean;
}

/** For a role in which the scheduler has no pending task. */
const NO_DEMAND: RoleDemand = { smallest: {}, only: { anyOf: [], samples: [] } };

const wantsAny = ({ only }: RoleDemand): boolean =>
  only === undefined || only.anyOf.length + only.samples.length > 0;

/**
 * What the clients of Mezzo's own scheduler can use in the current run. Without it, a freed agent
 * would spend one cycle with each role whose tasks do not fit, and one task would be offered every agent.
 */
export class DemandTable {
  /** One bit for each client that has all the offers that it can use. */
  servedBits = new Int32Array(0);
  readonly #ledger: Ledger;
  readonly #smallest: VectorColumn;
  readonly #room: VectorColumn;
  /** By client. External frameworks have no entry, and may use anything. */
  #entries: (Entry | undefined)[] = [];
  #demands: RoleDemands | undefined;
  #wasCutShort = false;
  /** By role: 1 if its only eligible client has all the offers that it can use. */
  #served = new Uint8Array(0);

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.#smallest = ledger.space.column();
    this.#room = ledger.space.column();
  }

  /** Begins a run. Returns true if a client may now want an agent that an earlier run passed over. */
  start(demands: RoleDemands | undefined): boolean {
    const { frameworks, clients, roles } = this.#ledger;
    const [former, framework] = [this.#demands, demands && frameworks.get(JOBS_FRAMEWORK)];
    let mayWantMore = this.#wasCutShort;
    this.#wasCutShort = false;
    this.#demands = demands;
    this.#entries = framework ? Array<undefined>(clients.rowCount).fill(undefined) : [];
    this.#served = new Uint8Array(framework ? roles.paths.length : 0);
    this.servedBits = new Int32Array(framework ? clients.eligibleBits.length : 0);
    for (let word = 0; word < this.servedBits.length; word++)
      for (let bits = clients.eligibleBits[word] as number; bits !== 0; bits &= bits - 1) {
        const client = word * 32 + 31 - Math.clz32(bits & -bits);
        if (clients.framework[client] !== framework) continue;
        const role = roles.paths[clients.role[client] as number] as RolePath;
        const demand = demands?.get(role) ?? NO_DEMAND;
        mayWantMore ||= wantsAny(demand) && demand !== former?.get(role);
        this.#enter(client, demand);
      }
    return mayWantMore;
  }

  #enter(client: number, { smallest, only }: RoleDemand): void {
    const { space, clients, quota } = this.#ledger;
    this.#smallest.ensure(client);
    // A resource that no agent has must not widen the vectors.
    for (let k = 0; k < space.stride; k++)
      this.#smallest.data[client * space.stride + k] = smallest[space.names[k] ?? ''] ?? 0;
    quota.hardRoom(clients.role[client] as number, this.#room.data);
    const isAtLimit = !this.#fitsSmallest(client, this.#room.data);
    this.#entries[client] = { only, offered: [], isAtLimit };
    this.#noteServed(client);
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** True if `wants` is false for every client of the role, on every agent. */
  isServed(role: number): boolean {
    return this.#served[role] === 1;
  }

  /** True if the limits of the client's role leave too little for each of its tasks. */
  isAtLimit(client: number): boolean {
    return this.#entries[client]?.isAtLimit === true;
  }

  /** Whether the client may have a use for an agent on which the vector `free` is free. */
  wants(client: number, agent: number, free: Float64Array): boolean {
    const entry = this.#entries[client];
    return (
      entry === undefined || (this.#fitsSmallest(client, free) && this.#asksFor(entry, agent, free))
    );
  }

  #fitsSmallest(client: number, room: Float64Array): boolean {
    const { stride } = this.#ledger.space;
    const smallest = this.#smallest.data;
    for (let k = 0; k < stride; k++)
      if ((smallest[client * stride + k] as number) > (room[k] as number)) return false;
    return true;
  }

  #asksFor({ only, offered }: Entry, agent: number, free: Float64Array): boolean {
    const { agents } = this.#ledger;
    return (
      only === undefined ||
      only.samples.some(
        ({ size, count }, at) => (offered[at] ?? 0) < count && this.#fits(size, free),
      ) ||
      (only.anyOf.length > 0 && hasAny(agents.facts[agent]?.attributes ?? {}, only.anyOf))
    );
  }

  countOffer(client: number, free: Float64Array): void {
    const { only, offered = [] } = this.#entries[client] ?? {};
    for (const [at, { size, count }] of only?.samples.entries() ?? []) {
      if (!this.#fits(size, free)) continue;
      offered[at] = (offered[at] ?? 0) + 1;
      if (offered[at] === count) this.#wasCutShort = true;
    }
    this.#noteServed(client);
  }

  #noteServed(client: number): void {
    const { only, offered = [] } = this.#entries[client] ?? {};
    if (only === undefined || only.anyOf.length > 0) return;
    if (only.samples.some(({ count }, at) => (offered[at] ?? 0) < count)) return;
    this.servedBits[client >> 5] = (this.servedBits[client >> 5] as number) | (1 << client);
    const { clients } = this.#ledger;
    const role = clients.role[client] as number;
    const group = clients.groups[role];
    if (group?.size === 1 && group.at(0) === client) this.#served[role] = 1;
  }

  #fits(size: RoleDemand['smallest'], free: Float64Array): boolean {
    return this.#ledger.space.names.every((name, k) => (size[name] ?? 0) <= (free[k] as number));
  }
}

const hasAny = (attributes: Readonly<Record<string, string>>, rules: Only['anyOf']): boolean =>
  rules.some(({ attribute, values }) => values.includes(attributes[attribute] as string));
