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

/** One sort of an agent's capacity: unreserved, revocable, a reservation, or a volume. */
export interface Bucket {
  readonly id: string;
  /** The reservation's roles, from the outermost role to the owner. Empty if unreserved. */
  readonly stack: readonly RolePath[];
  /** Set for a volume. */
  readonly volume?: { readonly id: string; readonly shared: boolean };
  total: Resources;
}

/** The amounts that a framework has in one bucket and role. */
export interface Holding {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly bucket: string;
  offered: Resources;
  /** The part of `offered` that came from a hold. */
  fromHold: Resources;
  held: Resources;
  readonly used: { [One in Tier]: Resources };
  offeredAtMs: number;
}

export const UNRESERVED = 'unreserved';
export const REVOCABLE = 'revocable';
/** Placeholder role for a separate disk that any role may use. Nothing can be reserved for it. */
const ANY_ROLE = '*' as RolePath;

export const reservedId = (stack: readonly RolePath[]): string =>
  `reserved to ${stack.join(' > ')}`;
export const volumeId = (id: string): string => `volume ${id}`;

type Client = Pick<Holder, 'framework' | 'role'>;

/**
 * The master's record of one agent's resources and allocations. It is kept as simple as possible,
 * and passed to the allocator as facts.
 */
export class AgentBook {
  readonly id: AgentId;
  readonly buckets = new Map<string, Bucket>([
    [UNRESERVED, { id: UNRESERVED, stack: [], total: NO_RESOURCES }],
  ]);
  readonly holdings = new Map<string, Holding>();
  fields: Omit<AgentFields, 'used'> = {};
  isListed = true;
  unavailability: Unavailability | undefined;

  constructor(id: AgentId) {
    this.id = id;
  }

  bucket(id: string): Bucket | undefined {
    return this.buckets.get(id);
  }

  /** Sets a bucket's total. An empty bucket is removed, unless it is the unreserved bucket. */
  resize(bucket: Omit<Bucket, 'total'>, total: Resources): void {
    const known = this.buckets.get(bucket.id);
    if (known !== undefined) known.total = total;
    else if (!isEmpty(total)) this.buckets.set(bucket.id, { ...bucket, total });
    this.#tidy(bucket.id);
  }

  #tidy(id: string): void {
    const isHeld = [...this.holdings.values()].some((row) => row.bucket === id);
    if (id !== UNRESERVED && !isHeld && isEmpty(this.buckets.get(id)?.total ?? {}))
      this.buckets.delete(id);
  }

  holding({ framework, role }: Client, bucket: string): Holding {
    const key = JSON.stringify([framework, role, bucket]);
    const known = this.holdings.get(key);
    if (known !== undefined) return known;
    const used = { production: {}, preemptible: {}, revocable: {} };
    const none = { offered: {}, fromHold: {}, held: {}, used, offeredAtMs: 0 };
    const made: Holding = { framework, role, bucket, ...none };
    this.holdings.set(key, made);
    return made;
  }

  /** Returns a client's holdings, or all holdings if no client is given. */
  rows(client?: Partial<Client>): readonly Holding[] {
    return [...this.holdings.values()].filter(
      (row) =>
        (client?.framework === undefined || row.framework === client.framework) &&
        (client?.role === undefined || row.role === client.role),
    );
  }

  /** Removes all holdings of a framework. Returns false if it has none. */
  drop(framework: FrameworkId): boolean {
    const rows = [...this.holdings].filter(([, row]) => row.framework === framework);
    for (const [key] of rows) this.holdings.delete(key);
    this.tidy();
    return rows.length > 0;
  }

  /** Whether the agent takes part in allocation runs. */
  get isOpen(): boolean {
    return this.isListed && (this.fields.schedulable ?? true);
  }

  /** Removes empty holdings. */
  tidy(): void {
    for (const [key, row] of this.holdings)
      if ([row.offered, row.held, usedOf(row)].every(isEmpty)) this.holdings.delete(key);
    for (const id of this.buckets.keys()) this.#tidy(id);
  }

  /** Returns the sum of a bucket's offered and used amounts. */
  taken(bucket: string): Resources {
    return sumOf(
      this.rows().flatMap((row) => (row.bucket === bucket ? [row.offered, usedOf(row)] : [])),
    );
  }

  /**
   * Returns the amounts that are neither offered, used nor held. A shared volume is always free.
   */
  free(id: string): Resources {
    const bucket = this.buckets.get(id);
    if (bucket?.volume?.shared === true) return bucket.total;
    const holds = this.rows().flatMap((row) =>
      row.bucket === id ? [subtract(row.held, row.fromHold)] : [],
    );
    return subtract(bucket?.total ?? {}, sumOf([this.taken(id), ...holds]));
  }

  /** Clients with an outstanding offer. */
  offeredClients(): readonly Client[] {
    const all = new Map<string, Client>();
    for (const { framework, role, offered } of this.holdings.values())
      if (!isEmpty(offered)) all.set(JSON.stringify([framework, role]), { framework, role });
    return [...all.values()];
  }

  /** Rescinds the resources offered to a client. */
  withdraw(client: Client): void {
    for (const row of this.rows(client)) {
      row.offered = {};
      row.fromHold = {};
    }
    this.tidy();
  }

  enterOffer(offer: PlannedOffer, nowMs: number): MesosOffer {
    const parts: { readonly bucket: string; readonly amounts: Resources }[] = [
      { bucket: UNRESERVED, amounts: subtract(offer.resources, offer.reserved) },
      { bucket: REVOCABLE, amounts: offer.revocable },
      ...offer.reservedBy.map((part) => ({ bucket: part.reservationId, amounts: part.resources })),
    ];
    let held = offer.fromHold;
    const given = parts.flatMap(({ bucket, amounts: planned }) => {
      if (isEmpty(planned)) return [];
      const amounts = uncounted(planned, this.free(bucket));
      const row = this.holding(offer, bucket);
      if (isEmpty(row.offered)) row.offeredAtMs = nowMs;
      row.offered = add(row.offered, amounts);
      const fromHold = min(min(held, amounts), subtract(row.held, row.fromHold));
      row.fromHold = add(row.fromHold, fromHold);
      held = subtract(held, fromHold);
      return [{ bucket, amounts }];
    });
    const { framework, role, agent } = offer;
    return { framework, role, agent, ...this.parts(given) };
  }

  /** Converts amounts by bucket to the `Parts` format of events. */
  parts(
    given: readonly { readonly bucket: string; readonly amounts: Resources }[],
  ): Required<Parts> {
    const plain = splitPorts(
      sumOf(given.filter((piece) => piece.bucket === UNRESERVED).map(amountsOf)),
    );
    const parts = given.flatMap(({ bucket: id, amounts }) => {
      const bucket = this.buckets.get(id);
      return bucket === undefined || isEmpty(amounts) ? [] : [{ bucket, amounts }];
    });
    return {
      ...plain,
      revocable: sumOf(given.filter((piece) => piece.bucket === REVOCABLE).map(amountsOf)),
      reserved: parts
        .filter(({ bucket }) => bucket.stack.length > 0 && bucket.volume === undefined)
        .map(({ bucket, amounts }) => ({ stack: bucket.stack, ...splitPorts(amounts) })),
      volumes: parts.flatMap(({ bucket: { volume }, amounts }) =>
        volume === undefined ? [] : [{ id: volume.id, sizeBytes: amounts['disk'] ?? 0 }],
      ),
    };
  }

  facts(): AgentFacts {
    const lent = this.buckets.get(REVOCABLE)?.total ?? {};
    const own = [...this.buckets.values()].filter((bucket) => bucket.id !== REVOCABLE);
    const { attributes = {}, notText, region, zone } = this.fields;
    return {
      agent: {
        id: this.id,
        total: sumOf(own.map((bucket) => counted(bucket.total))),
        revocable: counted(lent),
        reservations: own
          .filter((bucket) => bucket.id !== UNRESERVED)
          .map((bucket) => ({
            role: bucket.stack.at(-1) ?? ANY_ROLE,
            resources: counted(bucket.total),
            reservationId: bucket.id,
            volume: { shared: bucket.volume?.shared ?? false },
          })),
        attributes: {
          ...attributes,
          ...marks(notText),
          hostname: this.id,
          ...(region === undefined ? {} : { 'topology.kubernetes.io/region': region }),
          ...(zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone }),
        },
        schedulable: this.isOpen,
        hasGpus: own.some((bucket) => (bucket.total['gpus'] ?? 0) > 0),
      },
      allocations: this.rows().flatMap((row) => this.#allocations(row)),
    };
  }

  #allocations(row: Holding): readonly Allocation[] {
    const { framework, role, bucket: id, offered, fromHold, held, used } = row;
    const bucket = this.buckets.get(id);
    const isShared = bucket?.volume?.shared === true;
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

const amountsOf = (piece: { readonly amounts: Resources }): Resources => piece.amounts;

export const usedOf = ({ used }: Holding): Resources => sumOf(Object.values(used));
