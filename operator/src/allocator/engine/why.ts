import type { AgentId } from '../../../../common/model/ids.ts';
import { type Resources, shortfall } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { type HeldBack, HOLD_BACK_CHECKS, type HoldBackCheck } from '../types.ts';
import { Need } from './agentTable.ts';
import type { FrameworkRecord } from './clientTable.ts';
import type { Core } from './core.ts';

interface Fault extends Pick<HeldBack, 'check' | 'pool'> {
  readonly missing?: Resources;
}

interface Cause extends Pick<HeldBack, 'check' | 'pool'> {
  agents: number;
  nearest?: { readonly agent: AgentId; readonly shortfall: Resources };
}

/**
 * Explains, for each agent, why a framework got no offer in a role. Uses the state after the last
 * run.
 *
 * Skips agents that the last run offered to the framework. This function visits every agent, so it
 * is called only on demand.
 */
export function whyNot(
  core: Core,
  id: string,
  path: string,
): readonly Omit<HeldBack, 'framework' | 'role'>[] {
  const { agents } = core.ledger;
  const client = core.findClient(id, path);
  if (client === undefined) return [];
  const causes = new Map<string, Cause>();
  for (const agent of agents.inOrder()) {
    if (core.cycle.book.has(client, agent)) continue;
    const { check, pool, missing } = faultOf(core, client, agent);
    const key = pool === undefined ? check : `${check} ${pool}`;
    const cause: Cause = causes.get(key) ?? {
      check,
      ...(pool !== undefined && { pool }),
      agents: 0,
    };
    causes.set(key, cause);
    cause.agents++;
    if (missing === undefined || Object.keys(missing).length === 0) continue;
    if (cause.nearest === undefined || isNearer(missing, cause.nearest.shortfall))
      cause.nearest = { agent: agents.ids[agent] as AgentId, shortfall: missing };
  }
  return [...causes.values()].sort(
    (left, right) => HOLD_BACK_CHECKS.indexOf(left.check) - HOLD_BACK_CHECKS.indexOf(right.check),
  );
}

function faultOf(core: Core, client: number, agent: number): Fault {
  const fault = clientFault(core, client) ?? agentFault(core, client, agent);
  return fault === undefined ? amountFault(core, client, agent) : { check: fault };
}

function clientFault(core: Core, client: number): HoldBackCheck | undefined {
  const { clients, roles } = core.ledger;
  const framework = clients.framework[client] as FrameworkRecord;
  if (!framework.active) return 'FrameworkInactive';
  if (framework.suppressed.has(roles.paths[clients.role[client] as number] as string))
    return 'RoleSuppressed';
  return undefined;
}

function agentFault(core: Core, client: number, agent: number): HoldBackCheck | undefined {
  const { agents, clients } = core.ledger;
  if (!core.cycle.isOpenTo(client, agent)) return 'AgentUnschedulable';
  const lacks = (agents.needs[agent] as number) & ~(clients.handles[client] as number);
  if ((lacks & Need.windows) !== 0) return 'AgentUnschedulable';
  if ((lacks & Need.gpu) !== 0) return 'GpuAgentHidden';
  return core.cycle.isVisible(client, agent) ? undefined : 'ConstraintNotMet';
}

function amountFault(core: Core, client: number, agent: number): Fault {
  const { cycle, ledger } = core;
  const { clients, pools } = ledger;
  const { draft, caps } = cycle;
  const pool = pools.of(agent);
  const minimum = clients.minimum[client] as number;
  draft.gather(client, agent, 'own and ancestors');
  if (draft.pieces.isEmpty()) return { check: 'NothingFree' };
  const missing = (): Resources => missingFor(core, minimum);
  if (!cycle.accepts(minimum)) return { check: 'BelowMinAllocatable', missing: missing() };
  caps.toLimits(ledger, client);
  caps.toTiers(client);
  caps.toPromises(client, undefined);
  if (!cycle.accepts(minimum)) return { check: 'LimitReached', missing: missing() };
  caps.toLimits(pool, client);
  caps.toPromises(client, pool);
  if (pool && !cycle.accepts(minimum))
    return { check: 'LimitReached', pool: pool.spec.name, missing: missing() };
  caps.toHeadroom(pool, client, agent);
  if (pool && !cycle.accepts(minimum))
    return { check: 'HeldForGuarantees', pool: pool.spec.name, missing: missing() };
  caps.toHeadroom(ledger, client, agent);
  caps.toPoolBounds(client, agent);
  if (!cycle.accepts(minimum)) return { check: 'HeldForGuarantees', missing: missing() };
  if (cycle.isRefused(client, agent)) return { check: 'RefusedByFilter' };
  // The agent could be offered now, but could not be when the last run visited it.
  return { check: 'NotInLastRun' };
}

/**
 * Returns the amounts that the draft lacks to satisfy the closest resource set in the minimum-offer
 * list.
 */
function missingFor(core: Core, minimum: number): Resources {
  const { space, minimums } = core.ledger;
  const have = space.write(core.cycle.draft.sum.data, 0);
  const [nearest] = minimums
    .sets(minimum)
    .toSorted((left, right) => shortfallPpm(left, have) - shortfallPpm(right, have));
  return nearest === undefined ? {} : shortfall(nearest, have);
}

/**
 * Measures how far `have` falls short of `want`. Each resource's shortfall is expressed in parts
 * per million of the wanted amount, and the results are summed.
 */
function shortfallPpm(want: Resources, have: Resources): number {
  let ppm = 0;
  for (const name in want) {
    const wanted = want[name] ?? 0;
    const missing = wanted - (have[name] ?? 0);
    if (missing > 0) ppm += Math.ceil((missing / wanted) * 1_000_000);
  }
  return ppm;
}

/**
 * Whether `missing` is a smaller shortfall than `than`. Agents are visited in ID order, so the
 * first agent wins a tie.
 */
function isNearer(missing: Resources, than: Resources): boolean {
  const names = [...new Set([...Object.keys(missing), ...Object.keys(than)])].sort(comparePaths);
  for (const name of names) {
    const difference = (missing[name] ?? 0) - (than[name] ?? 0);
    if (difference !== 0) return difference < 0;
  }
  return false;
}
