import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import { isDevice } from '../../../../common/model/resources.ts';
import { BucketKind } from './agentTable.ts';
import type { VectorColumn } from './columns.ts';
import type { Ledger } from './ledger.ts';
import { Pieces } from './pieces.ts';
import { NONE } from './roleTree.ts';

/**
 * A candidate offer: the resources that one client could be offered on one agent, as one piece per
 * bucket. The same object is reused for every candidate.
 *
 * Amounts held for the client are already charged, so they are not capped by limits or by the
 * headroom.
 */
export class Draft {
  readonly pieces: Pieces;
  /** Sum of all pieces. */
  readonly sum: VectorColumn;
  /** The part that is neither reserved nor held. Only this part can be capped. */
  readonly open: VectorColumn;
  /** Whether the draft contains amounts that are held for the client. */
  #isHolder = false;
  /** Index of the unreserved piece. */
  #unreserved = NONE;
  readonly #cut: VectorColumn;
  readonly #left: VectorColumn;
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.pieces = new Pieces(ledger.space);
    this.sum = ledger.space.column();
    this.open = ledger.space.column();
    this.#cut = ledger.space.column();
    this.#left = ledger.space.column();
  }

  /**
   * Collects the resources that are visible to the client. If `reservations` is `own`, the
   * reservations of ancestor roles are excluded.
   */
  gather(client: number, agent: number, reservations: 'own' | 'own and ancestors'): void {
    const { agents, buckets } = this.#ledger;
    const bucket = agents.firstBucket[agent] as number;
    this.#isHolder = false;
    const isWhole =
      buckets.next[bucket] === NONE &&
      agents.overdrawn[agent] === 0 &&
      agents.holds[agent] === 0 &&
      agents.onlyForJobs[agent] === undefined;
    if (isWhole) this.#gatherWhole(bucket);
    else this.#gatherBuckets(client, agent, reservations);
  }

  /** Most agents have only their unreserved bucket, and every client sees all that is free in it. */
  #gatherWhole(bucket: number): void {
    const { buckets, space } = this.#ledger;
    const { pieces } = this;
    const { stride } = space;
    const free = buckets.free.data;
    const amounts = pieces.amounts.data;
    const sum = this.sum.data;
    const open = this.open.data;
    pieces.count = 1;
    pieces.bucket[0] = bucket;
    this.#unreserved = 0;
    for (let k = 0; k < stride; k++)
      amounts[k] = sum[k] = open[k] = free[bucket * stride + k] as number;
  }

  #gatherBuckets(client: number, agent: number, reservations: 'own' | 'own and ancestors'): void {
    const { agents, buckets, clients } = this.#ledger;
    this.sum.clear(0);
    this.open.clear(0);
    this.pieces.clear();
    this.#unreserved = NONE;
    const handles = clients.handles[client] as number;
    const role = clients.role[client] as number;
    const isOverdrawn = agents.overdrawn[agent] === 1;
    const hasHolds = (agents.holds[agent] as number) > 0;
    if (isOverdrawn) this.#sumFree(agent);
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      const next = buckets.next[bucket] as number;
      if (buckets.kind[bucket] === BucketKind.unreserved)
        this.#unreserved = this.#addUnreserved(bucket, hasHolds);
      else if (((buckets.needs[bucket] as number) & ~handles) === 0)
        this.#addBucket(bucket, role, reservations);
      bucket = next;
    }
    if (hasHolds) this.#withHolds(client, agent);
    if (isOverdrawn) this.#cutToPhysical(client, agent);
    const onlyForJobs = agents.onlyForJobs[agent];
    if (onlyForJobs && clients.framework[client]?.id !== JOBS_FRAMEWORK) {
      this.#omit(onlyForJobs);
      const { deviceFaults, total = {} } = agents.facts[agent] ?? {};
      if (deviceFaults?.rejectedFrameworks.includes(clients.framework[client]?.id ?? ''))
        this.#omit(Object.keys(total).filter(isDevice));
    }
    this.#sumUp();
  }

  #omit(resources: readonly string[]): void {
    const { names, stride } = this.#ledger.space;
    for (const [k, name] of names.entries())
      if (resources.includes(name))
        for (let at = 0; at < this.pieces.count; at++)
          this.pieces.amounts.data[at * stride + k] = 0;
  }

  /** Caps the `open` part at a maximum per resource; infinity means no cap. */
  cap(max: Float64Array): void {
    const { stride } = this.#ledger.space;
    const open = this.open.data;
    const sum = this.sum.data;
    const amounts = this.pieces.amounts.data;
    const base = this.#unreserved * stride;
    for (let k = 0; k < stride; k++) {
      const over = (open[k] as number) - (max[k] as number);
      if (over <= 0) continue;
      open[k] = (open[k] as number) - over;
      sum[k] = (sum[k] as number) - over;
      amounts[base + k] = (amounts[base + k] as number) - over;
    }
    if (this.pieces.count > 1) this.#dropVolumesOver(max);
  }

  /** Caps the revocable part at a maximum per resource. */
  capRevocable(max: Float64Array): void {
    const { buckets, space } = this.#ledger;
    const amounts = this.pieces.amounts.data;
    for (let at = 0; at < this.pieces.count; at++) {
      if (buckets.kind[this.pieces.bucket[at] as number] !== BucketKind.revocable) continue;
      for (let k = 0; k < space.stride; k++) {
        const over = (amounts[at * space.stride + k] as number) - (max[k] as number);
        if (over <= 0) continue;
        amounts[at * space.stride + k] = max[k] as number;
        this.sum.data[k] = (this.sum.data[k] as number) - over;
      }
    }
  }

  /**
   * Adds to `granted` each indivisible unreserved disk that still fits within both `guaranteeRoom`
   * and `room`. Returns true if any disk fits.
   */
  grantVolumes(guaranteeRoom: Float64Array, room: Float64Array, granted: Float64Array): boolean {
    const { space } = this.#ledger;
    let isAny = false;
    for (let at = 0; at < this.pieces.count; at++) {
      if (!this.#isWholeDisk(at) || !this.pieces.amounts.hasAny(at)) continue;
      const base = at * space.stride;
      const amounts = this.pieces.amounts.data;
      let fits = true;
      for (let k = 0; k < space.stride; k++) {
        const max =
          Math.min(guaranteeRoom[k] as number, room[k] as number) - (granted[k] as number);
        if ((amounts[base + k] as number) > Math.max(0, max)) fits = false;
      }
      if (!fits) continue;
      isAny = true;
      for (let k = 0; k < space.stride; k++)
        granted[k] = (granted[k] as number) + (amounts[base + k] as number);
    }
    return isAny;
  }

  #isWholeDisk(at: number): boolean {
    const { buckets } = this.#ledger;
    const bucket = this.pieces.bucket[at] as number;
    return buckets.kind[bucket] === BucketKind.volume && buckets.owner[bucket] === NONE;
  }

  #addUnreserved(bucket: number, hasHolds: boolean): number {
    const { buckets, space } = this.#ledger;
    const { stride } = space;
    const at = this.pieces.count;
    const to = this.pieces.add(bucket);
    const free = buckets.free.data;
    const held = buckets.held.data;
    const amounts = this.pieces.amounts.data;
    for (let k = 0; k < stride; k++) {
      let left = free[bucket * stride + k] as number;
      if (hasHolds) left -= held[bucket * stride + k] as number;
      if (left > 0) amounts[to + k] = left;
    }
    return at;
  }

  #addBucket(bucket: number, role: number, reservations: 'own' | 'own and ancestors'): void {
    const { buckets, space, run } = this.#ledger;
    const { stride } = space;
    const owner = buckets.owner[bucket] as number;
    if (owner !== NONE && owner !== role && !this.#isAncestor(owner, role, reservations)) return;
    if (buckets.isShared(bucket) && buckets.offeredInRun[bucket] === run) return;
    let isAny = false;
    const free = buckets.free.data;
    const held = buckets.held.data;
    for (let at = bucket * stride; at < (bucket + 1) * stride && !isAny; at++)
      if ((free[at] as number) - (held[at] as number) > 0) isAny = true;
    if (!isAny) return;
    const to = this.pieces.add(bucket);
    for (let k = 0; k < stride; k++) {
      const left = (free[bucket * stride + k] as number) - (held[bucket * stride + k] as number);
      this.pieces.amounts.data[to + k] = left > 0 ? left : 0;
    }
  }

  #isAncestor(owner: number, role: number, reservations: 'own' | 'own and ancestors'): boolean {
    if (reservations === 'own') return false;
    const { parent } = this.#ledger.roles;
    for (let row = parent[role] as number; row > 0; row = parent[row] as number)
      if (row === owner) return true;
    return false;
  }

  /** Adds the amounts held for the client, up to the agent's free capacity. */
  #withHolds(client: number, agent: number): void {
    const { agents, holdings, buckets, space } = this.#ledger;
    const { stride } = space;
    for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
      const next = holdings.next[row] as number;
      const bucket = holdings.bucket[row] as number;
      if (holdings.client[row] === client) {
        let piece = this.#pieceOf(bucket);
        for (let k = 0; k < stride; k++) {
          const mine = holdings.held.data[row * stride + k] as number;
          if (mine <= 0) continue;
          if (piece === NONE) {
            piece = this.pieces.count;
            this.pieces.add(bucket);
          }
          const others = (buckets.held.data[bucket * stride + k] as number) - mine;
          const visible = (buckets.free.data[bucket * stride + k] as number) - others;
          const part = Math.min(mine, visible);
          if (part <= 0) continue;
          this.#isHolder = true;
          const at = piece * stride + k;
          this.pieces.amounts.data[at] = (this.pieces.amounts.data[at] as number) + part;
        }
      }
      row = next;
    }
  }

  #pieceOf(bucket: number): number {
    for (let at = 0; at < this.pieces.count; at++) if (this.pieces.bucket[at] === bucket) return at;
    return NONE;
  }

  /** False for revocable buckets and volumes, which are never reduced to fit physical capacity. */
  #isPlain(bucket: number): boolean {
    const kind = this.#ledger.buckets.kind[bucket];
    return kind !== BucketKind.revocable && kind !== BucketKind.volume;
  }

  /** Sums the agent's free non-revocable capacity. */
  #sumFree(agent: number): void {
    const { agents, buckets, space } = this.#ledger;
    const { stride } = space;
    const left = this.#left.data;
    left.fill(0, 0, stride);
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      if (this.#isPlain(bucket))
        for (let k = 0; k < stride; k++)
          left[k] = (left[k] as number) + (buckets.free.data[bucket * stride + k] as number);
      bucket = buckets.next[bucket] as number;
    }
  }

  /**
   * Caps the draft on an agent whose capacity is less than the sum of its buckets. Held amounts take
   * priority, then reservations in order, then unreserved resources.
   */
  #cutToPhysical(client: number, agent: number): void {
    const { agents, buckets, space } = this.#ledger;
    for (let k = 0; k < space.stride; k++) {
      let left = Math.max(0, this.#left.data[k] as number);
      for (const isHeld of [true, false])
        for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
          if (this.#isPlain(bucket) && buckets.kind[bucket] !== BucketKind.unreserved)
            left -= this.#cutBucket(client, agent, { bucket, k, isHeld, left });
          bucket = buckets.next[bucket] as number;
        }
      if (this.#unreserved === NONE) continue;
      const at = this.#unreserved * space.stride + k;
      this.pieces.amounts.data[at] = Math.min(this.pieces.amounts.data[at] as number, left);
    }
  }

  /**
   * Caps either the held part or the unheld part of a bucket at the remaining capacity. Returns the
   * amount of capacity that the part uses.
   */
  #cutBucket(
    client: number,
    agent: number,
    cut: {
      readonly bucket: number;
      readonly k: number;
      readonly isHeld: boolean;
      readonly left: number;
    },
  ): number {
    const { buckets, holdings, space } = this.#ledger;
    const { bucket, k, isHeld, left } = cut;
    const at = bucket * space.stride + k;
    const held = buckets.held.data[at] as number;
    const part = isHeld ? held : Math.max(0, (buckets.free.data[at] as number) - held);
    const taken = Math.min(part, left);
    const piece = this.#pieceOf(bucket);
    if (piece === NONE || taken === part) return taken;
    const holding = isHeld ? this.#ledger.findHolding(agent, client, bucket) : NONE;
    const mine = holding === NONE ? 0 : (holdings.held.data[holding * space.stride + k] as number);
    const over = isHeld ? Math.max(0, mine - taken) : part - taken;
    const where = piece * space.stride + k;
    const amount = this.pieces.amounts.data[where] as number;
    this.pieces.amounts.data[where] = Math.max(0, amount - over);
    return taken;
  }

  /** Computes `sum` from the pieces, and `open` from the unreserved piece. */
  #sumUp(): void {
    const { buckets, space } = this.#ledger;
    const { stride } = space;
    const open = this.open.data;
    const amounts = this.pieces.amounts.data;
    for (let at = 0; at < this.pieces.count; at++) this.sum.add(0, amounts, at * stride, 1);
    if (this.#unreserved === NONE) return;
    this.open.add(0, amounts, this.#unreserved * stride, 1);
    if (!this.#isHolder) return;
    const bucket = this.pieces.bucket[this.#unreserved] as number;
    for (let k = 0, at = bucket * stride; k < stride; k++, at++) {
      const free = (buckets.free.data[at] as number) - (buckets.held.data[at] as number);
      open[k] = Math.min(open[k] as number, Math.max(0, free));
    }
  }

  /** Drops each unreserved disk that does not fit, because such disks cannot be split. */
  #dropVolumesOver(max: Float64Array): void {
    const { space } = this.#ledger;
    const { stride } = space;
    this.#cut.data.set(max.subarray(0, stride));
    const left = this.#cut.data;
    for (let k = 0; k < stride; k++) left[k] = (left[k] as number) - (this.open.data[k] as number);
    for (let at = 0; at < this.pieces.count; at++) {
      if (!this.#isWholeDisk(at)) continue;
      let fits = true;
      for (let k = 0; k < stride; k++)
        if ((this.pieces.amounts.data[at * stride + k] as number) > Math.max(0, left[k] as number))
          fits = false;
      for (let k = 0; k < stride; k++) {
        const amount = this.pieces.amounts.data[at * stride + k] as number;
        if (fits) left[k] = (left[k] as number) - amount;
        else {
          this.pieces.amounts.data[at * stride + k] = 0;
          this.sum.data[k] = (this.sum.data[k] as number) - amount;
        }
      }
    }
  }
}
