import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { TIERS, type Tier } from '../../../common/model/job.ts';
import {
  add,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import type {
  AgentFacts,
  Allocation,
  PlannedOffer,
} from '../../../operator/src/allocator/types.ts';
import { counted, splitPorts, uncounted } from './amounts.ts';
import type { AgentFields, Holder, MesosOffer, Parts, Unavailability } from './events.ts';
import { marks } from './notText.ts';

/** One sort of capacity of an agent: unreserved, revocable, a reservation, or a volume. */
export interface Pool {
  readonly id: string;
  /** Whose it is, as a refinement from the outermost role; empty: everybody's. */
  readonly stack: readonly RolePath[];
  /** Set for a volume. */
  readonly volume?: { readonly id: string; readonly shared: boolean };
  total: Resources;
}

/** What one framework has of one pool in one role. */
export interface Holding {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly pool: string;
  offered: Resources;
  /** The part of `offered` that was held for it. */
  fromHold: Resources;
  held: Resources;
  readonly used: { [One in Tier]: Resources };
  offeredAtMs: number;
}

export const UNRESERVED = 'unreserved';
export const REVOCABLE = 'revocable';
/** A role to which nothing can be reserved: a disk of its own that is there for everybody. */
const EVERYBODY = '*' as RolePath;

export const reservedId = (stack: readonly RolePath[]): string =>
  `reserved to ${stack.join(' > ')}`;
export const volumeId = (id: string): string => `volume ${id}`;

type Client = Pick<Holder, 'framework' | 'role'>;

/** What stands on one agent, as its master knows it: kept as plainly as possible, and passed to the allocator as facts. */
export class AgentBook {
  readonly id: AgentId;
  readonly pools = new Map<string, Pool>([
    [UNRESERVED, { id: UNRESERVED, stack: [], total: NO_RESOURCES }],
  ]);
  readonly holdings = new Map<string, Holding>();
  fields: Omit<AgentFields, 'used'> = {};
  isListed = true;
  unavailability: Unavailability | undefined;

  constructor(id: AgentId) {
    this.id = id;
  }

  pool(id: string): Pool | undefined {
    return this.pools.get(id);
  }

  /** A pool with as much in it; one without anything is forgotten, but for the unreserved one. */
  resize(pool: Omit<Pool, 'total'>, total: Resources): void {
    const known = this.pools.get(pool.id);
    if (known !== undefined) known.total = total;
    else if (!isEmpty(total)) this.pools.set(pool.id, { ...pool, total });
    this.#tidy(pool.id);
  }

  #tidy(id: string): void {
    const isHeld = [...this.holdings.values()].some((one) => one.pool === id);
    if (id !== UNRESERVED && !isHeld && isEmpty(this.pools.get(id)?.total ?? {}))
      this.pools.delete(id);
  }

  holding({ framework, role }: Client, pool: string): Holding {
    const key = JSON.stringify([framework, role, pool]);
    const known = this.holdings.get(key);
    if (known !== undefined) return known;
    const used = { production: {}, preemptible: {}, revocable: {} };
    const none = { offered: {}, fromHold: {}, held: {}, used, offeredAtMs: 0 };
    const made: Holding = { framework, role, pool, ...none };
    this.holdings.set(key, made);
    return made;
  }

  /** Rows of a client; of all without one. */
  rows(client?: Partial<Client>): readonly Holding[] {
    return [...this.holdings.values()].filter(
      (one) =>
        (client?.framework === undefined || one.framework === client.framework) &&
        (client?.role === undefined || one.role === client.role),
    );
  }

  /** Ends all that a framework has; false when it has nothing. */
  drop(framework: FrameworkId): boolean {
    const rows = [...this.holdings].filter(([, one]) => one.framework === framework);
    for (const [key] of rows) this.holdings.delete(key);
    this.tidy();
    return rows.length > 0;
  }

  /** True when it takes part in runs. */
  get isOpen(): boolean {
    return this.isListed && (this.fields.schedulable ?? true);
  }

  /** Forgets rows that say nothing any more. */
  tidy(): void {
    for (const [key, one] of this.holdings)
      if ([one.offered, one.held, usedOf(one)].every(isEmpty)) this.holdings.delete(key);
    for (const id of this.pools.keys()) this.#tidy(id);
  }

  /** Offered and used of a pool. */
  taken(pool: string): Resources {
    return sumOf(
      this.rows().flatMap((one) => (one.pool === pool ? [one.offered, usedOf(one)] : [])),
    );
  }

  /** Neither offered, used nor held. A shared volume is always there. */
  free(id: string): Resources {
    const pool = this.pools.get(id);
    if (pool?.volume?.shared === true) return pool.total;
    const holds = this.rows().flatMap((one) =>
      one.pool === id ? [subtract(one.held, one.fromHold)] : [],
    );
    return subtract(pool?.total ?? {}, sumOf([this.taken(id), ...holds]));
  }

  /** Clients with an outstanding offer. */
  offeredClients(): readonly Client[] {
    const all = new Map<string, Client>();
    for (const { framework, role, offered } of this.holdings.values())
      if (!isEmpty(offered)) all.set(JSON.stringify([framework, role]), { framework, role });
    return [...all.values()];
  }

  /** Takes back what is offered to a client. */
  withdraw(client: Client): void {
    for (const one of this.rows(client)) {
      one.offered = {};
      one.fromHold = {};
    }
    this.tidy();
  }

  enterOffer(offer: PlannedOffer, nowMs: number): MesosOffer {
    const parts: { readonly pool: string; readonly amounts: Resources }[] = [
      { pool: UNRESERVED, amounts: subtract(offer.resources, offer.reserved) },
      { pool: REVOCABLE, amounts: offer.revocable },
      ...offer.reservedBy.map((one) => ({ pool: one.reservationId, amounts: one.resources })),
    ];
    let held = offer.fromHold;
    const given = parts.flatMap(({ pool, amounts: planned }) => {
      if (isEmpty(planned)) return [];
      const amounts = uncounted(planned, this.free(pool));
      const one = this.holding(offer, pool);
      if (isEmpty(one.offered)) one.offeredAtMs = nowMs;
      one.offered = add(one.offered, amounts);
      const fromHold = min(min(held, amounts), subtract(one.held, one.fromHold));
      one.fromHold = add(one.fromHold, fromHold);
      held = subtract(held, fromHold);
      return [{ pool, amounts }];
    });
    const { framework, role, agent } = offer;
    return { framework, role, agent, ...this.parts(given) };
  }

  /** Amounts by pool in the words of an event. */
  parts(given: readonly { readonly pool: string; readonly amounts: Resources }[]): Required<Parts> {
    const plain = splitPorts(sumOf(given.filter((one) => one.pool === UNRESERVED).map(amountsOf)));
    const parts = given.flatMap(({ pool: id, amounts }) => {
      const pool = this.pools.get(id);
      return pool === undefined || isEmpty(amounts) ? [] : [{ pool, amounts }];
    });
    return {
      ...plain,
      revocable: sumOf(given.filter((one) => one.pool === REVOCABLE).map(amountsOf)),
      reserved: parts
        .filter(({ pool }) => pool.stack.length > 0 && pool.volume === undefined)
        .map(({ pool, amounts }) => ({ stack: pool.stack, ...splitPorts(amounts) })),
      volumes: parts.flatMap(({ pool: { volume }, amounts }) =>
        volume === undefined ? [] : [{ id: volume.id, sizeBytes: amounts['disk'] ?? 0 }],
      ),
    };
  }

  facts(): AgentFacts {
    const lent = this.pools.get(REVOCABLE)?.total ?? {};
    const own = [...this.pools.values()].filter((pool) => pool.id !== REVOCABLE);
    const { attributes = {}, notText, region, zone } = this.fields;
    return {
      agent: {
        id: this.id,
        total: sumOf(own.map((pool) => counted(pool.total))),
        revocable: counted(lent),
        reservations: own
          .filter((pool) => pool.id !== UNRESERVED)
          .map((pool) => ({
            role: pool.stack.at(-1) ?? EVERYBODY,
            resources: counted(pool.total),
            reservationId: pool.id,
            volume: { shared: pool.volume?.shared ?? false },
          })),
        attributes: {
          ...attributes,
          ...marks(notText),
          hostname: this.id,
          ...(region === undefined ? {} : { 'topology.kubernetes.io/region': region }),
          ...(zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone }),
        },
        schedulable: this.isOpen,
        hasGpus: own.some((pool) => (pool.total['gpus'] ?? 0) > 0),
      },
      allocations: this.rows().flatMap((one) => this.#allocations(one)),
    };
  }

  #allocations(one: Holding): readonly Allocation[] {
    const { framework, role, pool: id, offered, fromHold, held, used } = one;
    const pool = this.pools.get(id);
    const isShared = pool?.volume?.shared === true;
    const allocation = (exact: Resources): Omit<Allocation, 'kind'> => {
      const amounts = counted(exact);
      const who = { agent: this.id, framework, role };
      if (id === REVOCABLE) return { ...who, resources: {}, revocable: amounts };
      if (id === UNRESERVED) return { ...who, resources: amounts, revocable: {} };
      const resources = isShared ? {} : amounts;
      return { ...who, resources, revocable: {}, reserved: resources, volumes: [id] };
    };
    const tasks = TIERS.flatMap((tier): readonly Allocation[] =>
      isEmpty(used[tier]) ? [] : [{ ...allocation(used[tier]), tier, kind: 'task' }],
    );
    const offers: readonly Allocation[] = isEmpty(offered)
      ? []
      : [{ ...allocation(offered), fromHold: counted(fromHold), kind: 'offer' }];
    const holds: readonly Allocation[] = isEmpty(held)
      ? []
      : [{ ...allocation(held), kind: 'hold' }];
    return [...tasks, ...offers, ...holds];
  }
}

const amountsOf = (one: { readonly amounts: Resources }): Resources => one.amounts;

export const usedOf = ({ used }: Holding): Resources => sumOf(Object.values(used));
