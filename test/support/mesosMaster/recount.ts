import { TIERS } from '../../../common/model/job.ts';
import { BucketKind } from '../../../operator/src/allocator/engine/agentTable.ts';
import type { Core } from '../../../operator/src/allocator/engine/core.ts';
import { NONE, ROOT } from '../../../operator/src/allocator/engine/roleTree.ts';

/**
 * Recomputes every derived value from the buckets and holdings, and reports where the ledger differs.
 * Any difference is a bug.
 *
 * Cost: reads every bucket and holding once.
 */
export function recount(core: Core): readonly string[] {
  core.ledger.refreshHeadroom();
  const again = countAgain(core);
  return [
    ...bucketFaults(core, again.taken, again.held),
    ...vectorFaults(core, again),
    ...unmetFaults(core),
    ...tierFaults(core),
  ];
}

interface Recount {
  /** Per bucket: `taken` is the offered and used amounts, `held` the held amounts. */
  readonly taken: Map<number, Float64Array>;
  readonly held: Map<number, Float64Array>;
  /** Allocations per client and per role, and each role's consumption against its quota. */
  readonly byClient: Map<number, Float64Array>;
  readonly byRole: Map<number, Float64Array>;
  readonly consumed: Map<number, Float64Array>;
  /** Resources used by tasks, per tier and then per role. */
  readonly byTier: readonly Map<number, Float64Array>[];
  /** Revocable amounts in offers, per role. */
  readonly offeredLent: Map<number, Float64Array>;
  readonly totals: Float64Array;
  readonly headroom: Float64Array;
}

function countAgain(core: Core): Recount {
  const { agents, buckets, space, options } = core.ledger;
  const again: Recount = {
    taken: new Map(),
    held: new Map(),
    byClient: new Map(),
    byRole: new Map(),
    consumed: new Map(),
    byTier: TIERS.map(() => new Map()),
    offeredLent: new Map(),
    totals: new Float64Array(space.stride),
    headroom: new Float64Array(space.stride),
  };
  for (const agent of agents.rows()) {
    countHoldings(core, agent, again);
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      const base = bucket * space.stride;
      for (let k = 0; k < space.stride; k++) {
        const total = buckets.total.data[base + k] as number;
        again.totals[k] = (again.totals[k] as number) + total;
        const free =
          (buckets.free.data[base + k] as number) - (buckets.held.data[base + k] as number);
        const counts = agents.open[agent] === 1 || options.mode === 'mesos';
        const isOpen =
          buckets.owner[bucket] === NONE && buckets.kind[bucket] !== BucketKind.revocable;
        if (counts && isOpen && free > 0) again.headroom[k] = (again.headroom[k] as number) + free;
      }
      const owner = buckets.owner[bucket] as number;
      if (owner !== NONE) addUp(core, again.consumed, owner, buckets.total.data, base);
      bucket = buckets.next[bucket] as number;
    }
  }
  return again;
}

function countHoldings(core: Core, agent: number, again: Recount): void {
  const { agents, holdings, buckets, clients, space } = core.ledger;
  for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
    const base = row * space.stride;
    const bucket = holdings.bucket[row] as number;
    const client = holdings.client[row] as number;
    const role = clients.role[client] as number;
    for (const column of [holdings.offered.data, holdings.used.data, holdings.held.data]) {
      const where = column === holdings.held.data ? again.held : again.taken;
      addTo(space.stride, where, bucket, column, base);
      addTo(space.stride, again.byClient, client, column, base);
      addUp(core, again.byRole, role, column, base);
      if (buckets.owner[bucket] === NONE && buckets.kind[bucket] !== BucketKind.revocable)
        addUp(core, again.consumed, role, column, base);
    }
    countTiers(core, again, row, role);
    if (buckets.kind[bucket] === BucketKind.revocable)
      addUp(core, again.offeredLent, role, holdings.offered.data, base);
    row = holdings.next[row] as number;
  }
}

function countTiers(core: Core, again: Recount, holding: number, role: number): void {
  const { space, tiers } = core.ledger;
  again.byTier.forEach((sums, tier) => {
    const used = new Float64Array(space.stride);
    for (let k = 0; k < space.stride; k++) used[k] = tiers.usedOf(holding, tier, k);
    addUp(core, sums, role, used, 0);
  });
}

function addTo(
  stride: number,
  sums: Map<number, Float64Array>,
  row: number,
  from: Float64Array,
  base: number,
): void {
  const sum = sums.get(row) ?? new Float64Array(stride);
  sums.set(row, sum);
  for (let k = 0; k < stride; k++) sum[k] = (sum[k] as number) + (from[base + k] as number);
}

/** Adds amounts to a role and its ancestors. */
function addUp(
  core: Core,
  sums: Map<number, Float64Array>,
  role: number,
  from: Float64Array,
  base: number,
): void {
  const { roles, space } = core.ledger;
  for (let row = role; row !== NONE; row = roles.parent[row] as number)
    addTo(space.stride, sums, row, from, base);
}

function bucketFaults(
  core: Core,
  taken: ReadonlyMap<number, Float64Array>,
  held: ReadonlyMap<number, Float64Array>,
): readonly string[] {
  const { agents, buckets, space } = core.ledger;
  const faults: string[] = [];
  for (const agent of agents.rows())
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      const isShared = buckets.spec[bucket]?.isShared === true;
      for (let k = 0; k < space.stride; k++) {
        const at = bucket * space.stride + k;
        const where = `${agents.ids[agent]}, bucket ${bucket}, ${space.names[k] ?? k}`;
        const used = isShared ? 0 : (taken.get(bucket)?.[k] ?? 0);
        const free = (buckets.total.data[at] as number) - used;
        if (free !== buckets.free.data[at])
          faults.push(`${where}: free is ${buckets.free.data[at]}, not ${free}`);
        const heldHere = held.get(bucket)?.[k] ?? 0;
        if (heldHere !== buckets.held.data[at])
          faults.push(`${where}: held is ${buckets.held.data[at]}, not ${heldHere}`);
      }
      bucket = buckets.next[bucket] as number;
    }
  return faults;
}

function vectorFaults(core: Core, again: Recount): readonly string[] {
  const { roles, clients, quota, frameworks, totals, headroom, space, tiers } = core.ledger;
  const faults: string[] = [];
  const compare = (what: string, is: Float64Array, base: number, be?: Float64Array): void => {
    for (let k = 0; k < space.stride; k++)
      if (is[base + k] !== (be?.[k] ?? 0))
        faults.push(`${what}, ${space.names[k] ?? k}: ${is[base + k]}, not ${be?.[k] ?? 0}`);
  };
  compare('cluster total', totals.column.data, 0, again.totals);
  compare('headroom', headroom.free.data, 0, again.headroom);
  for (const role of [ROOT, ...roles.roles()]) {
    const name = `role ${JSON.stringify(roles.paths[role])}`;
    const base = role * space.stride;
    for (const [tier, sums] of again.byTier.entries())
      compare(`${name} ${TIERS[tier]}`, tierUse(core, tier), base, sums.get(role));
    const lent = again.offeredLent.get(role);
    compare(`${name} offered of what is lent`, tiers.offeredLent.data, base, lent);
    // The root has no quota and no share.
    if (role === ROOT) continue;
    compare(`${name} consumed`, quota.consumed.data, base, again.consumed.get(role));
    compare(`${name} allocated`, roles.shares.allocated.data, base, again.byRole.get(role));
  }
  for (const framework of frameworks.values())
    for (const [path, client] of framework.clients)
      compare(
        `${framework.id} in ${path}`,
        clients.shares.allocated.data,
        client * space.stride,
        again.byClient.get(client),
      );
  return faults;
}

/** Checks that no tier's usage in a holding is negative. */
function tierFaults(core: Core): readonly string[] {
  const { agents, holdings, space, tiers } = core.ledger;
  const faults: string[] = [];
  for (const agent of agents.rows())
    for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
      for (let at = 0; at < TIERS.length * space.stride; at++) {
        const used = tiers.usedOf(row, Math.floor(at / space.stride), at % space.stride);
        if (used < 0) faults.push(`${agents.ids[agent]}: a tier uses ${used}`);
      }
      row = holdings.next[row] as number;
    }
  return faults;
}

const tierUse = (core: Core, tier: number): Float64Array =>
  core.ledger.tiers.used[tier]?.data ?? new Float64Array(0);

/** Checks each role's `unmet` against its definition, from the leaves up. */
function unmetFaults(core: Core): readonly string[] {
  const { roles, quota, space } = core.ledger;
  const faults: string[] = [];
  const unmetOf = (role: number, k: number): number => {
    let below = 0;
    for (const child of roles.children[role] ?? []) below += unmetOf(child, k);
    if (role === ROOT) return below;
    const at = role * space.stride + k;
    const own = (quota.guarantee.data[at] as number) - (quota.consumed.data[at] as number);
    const unmet = Math.max(0, Math.min(Math.max(own, below), quota.limitLeft(role, k)));
    if (quota.guaranteed.size > 0 && unmet !== quota.unmet.data[at])
      faults.push(`role ${roles.paths[role]}: unmet is ${quota.unmet.data[at]}, not ${unmet}`);
    return unmet;
  };
  for (let k = 0; k < space.names.length; k++) unmetOf(ROOT, k);
  return faults;
}
