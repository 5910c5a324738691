/**
 * A gang can have several *parts*, such as workers and a launcher, each with its own size and rules.
 * This file says in which pools the parts may run. If the gang `choosesPool`, every part that can run
 * in the chosen pool must do so, except an *auxiliary* part: one without devices in a gang that
 * needs some. A *domain* is a set of agents on which a gang could run together, and a *batch* is a
 * number of equal members.
 */

import { isAuxiliary, type MemberBatch } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { roomWhenEmpty } from '../roomWhenEmpty.ts';
import { type Domain, inPoolOrder } from './draftFreeRoom.ts';
import type { Forecast, Placed } from './forecast.ts';

const canUse = (forecast: Forecast, group: TaskGroup, pool: string): boolean =>
  forecast.agentsFor(group).some((agent) => poolOf(agent).name === pool);

const followsGang = ({ gang }: TaskGroup): boolean =>
  gang?.choosesPool === true && !isAuxiliary(gang);

/** True if these members must run in the pool once their gang has chosen it. */
export const mustJoin = (forecast: Forecast, group: TaskGroup, pool: string): boolean =>
  followsGang(group) && canUse(forecast, group, pool);

/**
 * Keeps the domains whose pool every part that follows the gang can use, and that could run the
 * first batch if they were empty. If there is no such domain, keeps all.
 */
export function inSharedPools(
  forecast: Forecast,
  [first, ...others]: readonly MemberBatch[],
  domains: readonly Domain[],
): readonly Domain[] {
  const followers = others.filter(({ group }) => followsGang(group));
  if (first === undefined || followers.length === 0) return domains;
  const counting = { cluster: forecast.cluster, enough: first.count };
  const shared = domains.filter(
    (agents) =>
      followers.every(({ group }) => canUse(forecast, group, poolOf(agents[0]).name)) &&
      roomWhenEmpty(agents, first.group, counting) >= first.count,
  );
  return shared.length > 0 ? shared : domains;
}

/**
 * Returns the sets of agents to try for further members of a gang that starts on `anchor`. All are in
 * its topology domain. Its pool comes first. Other pools follow for members that cannot run there, and
 * for an auxiliary part. A part that has `placed` members stays in their pool.
 */
export function domainsBeside(
  forecast: Forecast,
  group: TaskGroup,
  {
    anchor,
    placed,
  }: { anchor: AllocatorAgent; placed: readonly Pick<Placed, 'group' | 'agent'>[] },
): readonly Domain[] {
  const { topologyKey: key, choosesPool, part } = group.gang ?? {};
  const agents = forecast
    .agentsFor(group)
    .filter(({ attributes }) => key === undefined || attributes[key] === anchor.attributes[key]);
  if (!choosesPool) return [agents];
  const peer = placed.find((member) => member.group.gang?.part === part);
  const pool = poolOf(peer?.agent ?? anchor).name;
  const byPool = Map.groupBy(agents, (agent) => poolOf(agent).name);
  const own = byPool.get(pool) ?? [];
  const mustStay = peer ? canUse(forecast, group, pool) : mustJoin(forecast, group, pool);
  if (mustStay) return [own];
  byPool.delete(pool);
  return [own, ...inPoolOrder(forecast, group, [...byPool.values()])];
}
