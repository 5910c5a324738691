import { poolOf } from '../../../common/model/pools.ts';
import { amountOf, type Resources, sumOf } from '../../../common/model/resources.ts';
import { BucketKind } from './engine/agentTable.ts';
import type { Core } from './engine/core.ts';
import { NONE } from './engine/roleTree.ts';
import type { Shares } from './engine/shareTable.ts';
import type { AgentFacts } from './types.ts';

/**
 * Compares the ledger's sums for an agent with the input facts. Describes the first mismatch, or
 * returns undefined if they agree.
 */
export function faultOnAgent(core: Core, { agent, allocations }: AgentFacts): string | undefined {
  if (agent === undefined) return undefined;
  const { agents, buckets, space } = core.ledger;
  const row = agents.find(agent.id);
  if (row === undefined) return `node ${agent.id} is not in the ledger`;
  const pool = poolOf({ pool: core.ledger.pools.of(row)?.spec }).name;
  if (pool !== poolOf(agent).name)
    return `node ${agent.id} is in pool ${pool}, not ${poolOf(agent).name}`;
  const sums = { total: {}, taken: {}, lent: {} } as Record<'total' | 'taken' | 'lent', Sum>;
  for (let bucket = agents.firstBucket[row] as number; bucket !== NONE; ) {
    const isLent = buckets.kind[bucket] === BucketKind.revocable;
    for (let k = 0; k < space.names.length; k++) {
      const name = space.names[k] as string;
      const total = buckets.total.data[bucket * space.stride + k] as number;
      const taken = total - (buckets.free.data[bucket * space.stride + k] as number);
      if (!isLent) credit(sums.total, name, total);
      if (!buckets.isShared(bucket)) credit(isLent ? sums.lent : sums.taken, name, taken);
    }
    bucket = buckets.next[bucket] as number;
  }
  const taking = allocations.filter(({ kind }) => kind !== 'hold');
  const taken = sumOf(taking.map((allocation) => allocation.resources));
  const lent = sumOf(taking.map((allocation) => allocation.revocable));
  return (
    difference(`node ${agent.id}: its total`, sums.total, agent.total) ??
    difference(`node ${agent.id}: what is taken`, sums.taken, taken) ??
    difference(`node ${agent.id}: what is lent`, sums.lent, lent)
  );
}

/**
 * Describes each framework whose amounts in the sorters do not match the sum of the framework's
 * allocations, in the cluster or in a pool.
 */
export function faultsOfClients(core: Core, all: readonly AgentFacts[]): readonly string[] {
  const { clients, pools } = core.ledger;
  const byPool = Map.groupBy(all, ({ agent }) => pools.find(agent?.pool?.name));
  const inPools = pools.all.flatMap((pool) =>
    faultsIn(core, pool.clients, byPool.get(pool) ?? []).map(
      (fault) => `pool ${pool.spec.name}: ${fault}`,
    ),
  );
  return [...faultsIn(core, clients.shares, all), ...inPools];
}

function faultsIn(core: Core, shares: Shares, all: readonly AgentFacts[]): readonly string[] {
  const { ledger } = core;
  const expected = new Map<number, Sum>();
  // Holds and shared volumes cannot be checked by sums.
  const uncheckable = new Set<number>();
  for (const { allocations } of all)
    for (const allocation of allocations) {
      const client = core.findClient(allocation.framework, allocation.role);
      if (client === undefined) continue;
      if (allocation.kind === 'hold' || allocation.volumes !== undefined) uncheckable.add(client);
      const sum = expected.get(client) ?? {};
      expected.set(client, sum);
      for (const amounts of [allocation.resources, allocation.revocable])
        for (const name in amounts) credit(sum, name, amountOf(amounts, name));
    }
  const faults: string[] = [];
  for (const framework of ledger.frameworks.values())
    for (const [path, client] of framework.clients) {
      if (uncheckable.has(client)) continue;
      const at = client * ledger.space.stride;
      const actual = ledger.space.write(shares.allocated.data, at);
      const fault = difference(`${framework.id} in ${path}`, actual, expected.get(client) ?? {});
      if (fault !== undefined) faults.push(fault);
    }
  return faults;
}

type Sum = { [name: string]: number };

function credit(sum: Sum, name: string, amount: number): void {
  sum[name] = (sum[name] ?? 0) + amount;
}

function difference(what: string, actual: Resources, wanted: Resources): string | undefined {
  for (const name of new Set([...Object.keys(actual), ...Object.keys(wanted)]))
    if (amountOf(actual, name) !== amountOf(wanted, name))
      return `${what}, ${name}: ${amountOf(actual, name)}, not ${amountOf(wanted, name)}`;
  return undefined;
}
