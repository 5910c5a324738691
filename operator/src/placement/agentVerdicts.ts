/** Finds, for a pending report, the first reason why each agent does not take a task. */

import type { Veto } from '../../../common/model/causes/veto.ts';
import { plainVeto } from '../../../common/model/causes/veto.ts';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { add, isEmpty, type Resources } from '../../../common/model/resources.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import { type AgentHost, checksBefore, failedCheck, whyNotSelected } from './fitChecks.ts';
import { countedReservations } from './limitCauses.ts';
import { poolVeto, type QuotaVeto, quotaVeto, requestOn } from './quotaChecks.ts';
import { ifAllWereLent } from './quotaUse.ts';
import { copiesIn } from './roomWhenEmpty.ts';
import { capacityOf, type Shortage, shortageOn } from './shortages.ts';
import type { Simulation } from './simulation.ts';

export interface Verdict extends Shortage {
  readonly host: AgentHost;
  readonly veto: Veto;
  /** The number of checks that the agent passes, or `NOT_SELECTED`. */
  readonly passed: number;
  /** The general reason, such as `Insufficient`, if `veto` is a more precise one, such as `ReservedForRole`. */
  readonly check?: Veto;
  /** The missing amounts, if resources are the reason. */
  readonly lacks?: Resources | undefined;
}

/** An agent that the job itself rules out is further from fitting than one that passes no check. */
const NOT_SELECTED = -1;

interface VerdictScope {
  readonly hosts: readonly AgentHost[];
  /** True if a limit of the whole cluster refuses the task on all agents. */
  readonly isAtLimit: boolean;
  /** The keys are the pools whose limit refuses the task on all their agents. */
  readonly poolLimits: ReadonlyMap<string, unknown>;
}

export function verdictsOn(
  simulation: Simulation,
  group: TaskGroup,
  { hosts, isAtLimit, poolLimits }: VerdictScope,
): Verdict[] {
  const context = simulation.contextOf(group);
  const { occupancy } = simulation;
  const quotaVetoOn = quotaVetoes(simulation, group);
  const verdicts: Verdict[] = [];
  for (const host of hosts) {
    const failed = failedCheck(host, context);
    const passed = checksBefore(failed);
    const veto = failed?.veto(host, context);
    const pool = poolOf(host.agent).name;
    const lacksAtMostRoom = failed === undefined || failed.reads === 'resources';
    if (lacksAtMostRoom && poolLimits.has(pool)) {
      // More room would not help in a pool at its limit.
      verdicts.push({ host, passed, veto: { code: 'PoolLimit', detail: pool } });
    } else if (veto === undefined) {
      // The task fits on the agent, so only a quota can refuse it. A limit of the whole cluster is
      // no fault of this agent, and gives no verdict.
      const byQuota = isAtLimit ? undefined : quotaVetoOn(host);
      if (byQuota === undefined) continue;
      const details = () => quotaDetails(simulation, group, host, byQuota);
      verdicts.push({ host, passed, veto: byQuota, details });
    } else if (failed?.name === 'Resources' && occupancy !== undefined) {
      // Check again with the job's held room counted as free, so that the veto names a resource that
      // is really missing. If the task then fits, the first veto stands: it cannot use that room now.
      const { own } = occupancy.heldOn(host.agent, group.jobKey);
      const withOwn = isEmpty(own) ? host : { ...host, resources: add(host.resources, own) };
      const vetoWithOwn = withOwn === host ? veto : failed.veto(withOwn, context);
      const lacks = vetoWithOwn && failed.lacks?.(withOwn, group);
      const generalVeto = vetoWithOwn ?? veto;
      // A shortage may have a more precise veto, which then replaces the general one.
      const shortage = shortageOn(host, group, occupancy);
      const verdict = { host, passed, lacks, veto: generalVeto, ...shortage };
      verdicts.push(shortage?.veto ? { ...verdict, check: generalVeto } : verdict);
    } else {
      const excluded = whyNotSelected(host, context);
      if (excluded) verdicts.push({ host, passed: NOT_SELECTED, veto: excluded });
      else verdicts.push({ host, passed, veto, lacks: failed?.lacks?.(host, group) });
    }
  }
  return withSmallPools(verdicts, poolsTooSmall(simulation.hosts, group));
}

/**
 * Returns a function that computes the quota veto for a host and caches the result. Without
 * reservations, the veto depends only on the pool, and on how the host's free room counts towards
 * guarantees (`freeBackingOf`). So hosts without reservations share cache entries.
 */
function quotaVetoes({ quota }: Simulation, group: TaskGroup) {
  const known = new Map<AgentHost | string, ReturnType<typeof quotaVeto>>();
  return (host: AgentHost) => {
    const key =
      host.reserved === undefined
        ? freeBackingOf(host.agent) + (host.agent.pool?.name ?? '')
        : host;
    if (!known.has(key)) known.set(key, quotaVeto(quota, requestOn(host, group)));
    return known.get(key);
  };
}

/** Returns the further causes that explain a quota's veto on one agent to the user. */
function quotaDetails(
  simulation: Simulation,
  group: TaskGroup,
  host: AgentHost,
  veto: QuotaVeto,
): readonly WaitCause[] {
  const reservations = countedReservations(simulation.hosts, veto);
  if (reservations.length > 0) return reservations;
  const notLent = whyNotLent(simulation, group, host);
  if (notLent !== undefined) return [notLent];
  // The guarantee of the host's pool may refuse the task as well as one of the cluster.
  const ofPool =
    veto.pool === undefined ? poolVeto(simulation.quota, requestOn(host, group)) : undefined;
  if (ofPool?.code !== 'HeldForGuarantee') return [];
  return [{ code: 'AlsoGuaranteed', veto: plainVeto(ofPool) }];
}

/**
 * Says why the task may not borrow room that is guaranteed to another role, if that is the only
 * obstacle: the guarantee is kept for a framework, or the task is protected.
 */
function whyNotLent(
  { quota }: Simulation,
  group: TaskGroup,
  host: AgentHost,
): WaitCause | undefined {
  // Undefined if no unused guarantee is kept for a framework, so that lending would change nothing.
  const ifLent = ifAllWereLent(quota);
  if (ifLent && !quotaVeto(ifLent, requestOn(host, group)))
    return { code: 'GuaranteeKeptForFramework' };
  const { protectedBy, ...unprotected } = group;
  if (protectedBy === undefined || quotaVeto(quota, requestOn(host, unprotected))) return undefined;
  return { code: 'NotLentToProtectedTasks', role: group.role, protectedBy };
}

/** Returns the pools in which a gang could not start even if their nodes ran no Pod at all. */
function poolsTooSmall(
  hosts: readonly AgentHost[],
  { gang, resources }: TaskGroup,
): ReadonlySet<string> {
  if (!gang?.choosesPool) return new Set();
  const roomOn = (inPool: readonly AgentHost[]): number =>
    inPool.reduce((sum, { agent }) => sum + copiesIn(capacityOf(agent), resources), 0);
  const pools = [...Map.groupBy(hosts, ({ agent }) => poolOf(agent).name)];
  return new Set(
    pools.filter(([, inPool]) => roomOn(inPool) < gang.minCount).map(([name]) => name),
  );
}

/** Replaces each shortage in a pool that is too small by `PoolTooSmall`: free room would not help. */
const withSmallPools = (verdicts: readonly Verdict[], tooSmall: ReadonlySet<string>) =>
  verdicts.map((verdict): Verdict => {
    const { host, passed, lacks, veto, check = veto } = verdict;
    return lacks && tooSmall.has(poolOf(host.agent).name)
      ? { host, passed, check, veto: { code: 'PoolTooSmall' } }
      : verdict;
  });
