import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import type { RoleDemand, RoleDemands } from '../types.ts';
import type { VectorColumn } from './columns.ts';
import type { Ledger } from './ledger.ts';

type Only = NonNullable<RoleDemand['only']>;

interface Entry {
  readonly only: Only | undefined;
  /** The offers made in this run, for each sample. */
  readonly offered: number[];
}

/**
 * What the clients of Mezzo's own scheduler can use in the current run. Without it, a freed agent
 * would spend one cycle with each role whose tasks do not fit, and one task would be offered every agent.
 */
export class DemandTable {
  readonly #ledger: Ledger;
  readonly #smallest: VectorColumn;
  /** By client. A client without an entry can use anything. */
  #entries: (Entry | undefined)[] = [];
  #demands: RoleDemands | undefined;
  #wasCutShort = false;
  /** By role: 1 if its only eligible client has all the offers that it can use. */
  #served = new Uint8Array(0);

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.#smallest = ledger.space.column();
  }

  /** Begins a run. Returns true if a client may now want an agent that an earlier run passed over. */
  start(demands: RoleDemands | undefined): boolean {
    const { space, frameworks, clients, roles } = this.#ledger;
    let mayWantMore = this.#wasCutShort;
    this.#wasCutShort = false;
    this.#entries = demands?.size ? Array<undefined>(clients.rowCount).fill(undefined) : [];
    this.#served = new Uint8Array(demands?.size ? roles.paths.length : 0);
    for (const [role, demand] of demands ?? []) {
      const client = frameworks.get(JOBS_FRAMEWORK)?.clients.get(role);
      if (client === undefined) continue;
      const { smallest, only } = demand;
      const wantsAny = only === undefined || only.anyOf.length + only.samples.length > 0;
      mayWantMore ||= wantsAny && demand !== this.#demands?.get(role);
      this.#smallest.ensure(client);
      // A resource that no agent has must not widen the vectors.
      for (let k = 0; k < space.stride; k++)
        this.#smallest.data[client * space.stride + k] = smallest[space.names[k] ?? ''] ?? 0;
      this.#entries[client] = { only, offered: [] };
      this.#noteServed(client);
    }
    this.#demands = demands;
    return mayWantMore;
  }

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** True if `wants` is false for every client of the role, on every agent. */
  isServed(role: number): boolean {
    return this.#served[role] === 1;
  }

  /** Whether the client may have a use for an agent on which the vector `free` is free. */
  wants(client: number, agent: number, free: Float64Array): boolean {
    const entry = this.#entries[client];
    if (entry === undefined) return true;
    const { space, agents } = this.#ledger;
    const smallest = this.#smallest.data;
    for (let k = 0; k < space.stride; k++)
      if ((smallest[client * space.stride + k] as number) > (free[k] as number)) return false;
    const { only, offered } = entry;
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
