import type { VetoCode } from '../../../../common/model/causes/veto.ts';
import { plainVeto, vetoText } from '../../../../common/model/causes/veto.ts';
import type { LimitInTheWay, Refusal } from '../../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { checksReading, failedCheck } from '../fitChecks.ts';
import { type QuotaVeto, quotaVeto, requestOn } from '../quotaChecks.ts';
import { ifAllWereLent } from '../quotaUse.ts';
import { seenPodOf } from '../seenPod.ts';
import type { Forecast } from './forecast.ts';

/**
 * Why a waiting task does not fit on an agent: the first check that fails there. An obstacle also
 * tells which running tasks could be stopped so that the check passes.
 */
export interface AgentObstacle extends Refusal {
  /** A cache key: victims elsewhere that remove one obstacle remove all with the same id. */
  readonly id: string;
  /** The role whose limit is in the way. A victim on another agent helps only within this role's subtree. */
  readonly limitOf?: string | undefined;
  /** Whether the end of the task helps to remove the obstacle. */
  readonly isEasedBy: (task: TaskView) => boolean;
  /** Whether the task's end is useless, because its room would be kept for a guarantee. */
  readonly isFutile?: (task: TaskView) => boolean;
  /** The missing resources. The search prefers victims that free more of them. */
  readonly lacks: Resources;
  /** What further victims must free at least, if that is known. */
  readonly shortage?: { readonly name: string; readonly amount: number } | undefined;
  /**
   * Where to look for victims that can remove the obstacle: on this agent, in the whole cluster, or
   * on the agents that have the same value of `label` as this agent.
   */
  readonly reach: 'agent' | 'cluster' | { readonly label: string };
}

const CHECKS = checksReading('agent', 'resources', 'podCount', 'otherPods');

/**
 * Vetoes that a Pod anywhere in the agent's topology domain, such as its zone, can cause. The
 * `detail` field of these vetoes is the topology key.
 */
const IN_DOMAIN: ReadonlySet<VetoCode> = new Set([
  'PodAntiAffinity',
  'AvoidedByPods',
  'TopologySpread',
]);

/**
 * Returns the first obstacle for one more task of the group on the agent, or undefined if the task
 * fits. With `ignoresSpread`, a broken topology spread constraint is no obstacle.
 */
export function obstacleOn(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  { ignoresSpread = false } = {},
): AgentObstacle | undefined {
  const context = forecast.contextOf(group);
  const host = forecast.hostFor(agent, group);
  const check = failedCheck(host, context, CHECKS);
  const failed = check?.veto(host, context);
  const isIgnored = ignoresSpread && failed?.code === 'TopologySpread';
  const fitsOnAgent = check === undefined || failed === undefined || isIgnored;
  if (fitsOnAgent) {
    // Only a quota can be in the way. Preemptible tasks may borrow the unused guarantee of a role,
    // unless it `isUnlent`, as for a silent framework. A task that takes the room of leaving tasks
    // may borrow that too, or it would have to evict more tasks only to keep that guarantee free.
    // `withAllLent` is the use of quota under that rule, or undefined if no role `isUnlent`.
    const withAllLent = ifAllWereLent(forecast.quota);
    const mayBorrowAll = withAllLent !== undefined && forecast.leavingFrom(agent.id).length > 0;
    const quota = mayBorrowAll ? withAllLent : forecast.quota;
    const veto = quotaVeto(quota, requestOn(host, group));
    if (veto === undefined) return undefined;
    const isByLimit = veto.causes !== undefined; // A guarantee's veto lists no causes.
    // Room in a Reservation needs no further quota, so a victim also helps if it frees some here.
    const freesReserved = (task: TaskView): boolean =>
      task.agent === agent.id && amountOf(task.reserved, veto.resource) > 0;
    return {
      veto,
      limitOf: veto.limitOf,
      id: `${vetoText(veto)} ${veto.limitOf} ${veto.resource}`,
      limit: isByLimit ? limitInTheWay(veto, group) : undefined,
      isEasedBy: (task) => freesReserved(task) || veto.isEasedBy(forecast.charged(task)),
      isFutile: (task) => !freesReserved(task) && veto.isFutile?.(task) === true,
      lacks: { [veto.resource]: amountOf(group.resources, veto.resource) },
      // With reserved room, victims may have to free less than the excess over the limit.
      shortage: agent.reservations.length === 0 ? shortageOf(veto) : undefined,
      reach: 'cluster',
    };
  }
  const { code, detail = '' } = failed;
  const lacks = check.lacks?.(host, group) ?? {};
  // Which victims help depends on what the failed check reads.
  const isEasedBy = {
    agent: () => false,
    podCount: () => true,
    resources: (task: TaskView) => amountOf(task.resources, detail) > 0,
    otherPods: (task: TaskView) =>
      (code === 'HostPort' || IN_DOMAIN.has(code)) &&
      context.rules?.conflictsWith(seenPodOf(task.pod)) === true,
  }[check.reads];
  const reach = IN_DOMAIN.has(code) ? { label: detail } : 'agent';
  return {
    veto: failed,
    id: vetoText(failed),
    isEasedBy,
    lacks,
    shortage:
      code === 'Insufficient' ? { name: detail, amount: amountOf(lacks, detail) } : undefined,
    reach,
  };
}

function shortageOf({ code, excesses: [first] = [] }: QuotaVeto): AgentObstacle['shortage'] {
  if (code !== 'RoleLimit' || first === undefined) return undefined;
  return { name: first.resource, amount: first.consumed + first.requested - first.limit };
}

function limitInTheWay(veto: QuotaVeto, { tier }: TaskGroup): LimitInTheWay {
  const { code, limitOf: role = '', resource, pool } = veto;
  return code === 'TierLimit' ? { role, resource, tier } : { role, resource, pool };
}

/**
 * Whether a chosen victim may itself have caused the obstacle, so that other victims may succeed.
 * For example, the waiting task may have an affinity to the victim. Or the victim frees only room
 * that is reserved for others (`Insufficient`), and its role has no borrowed task left to evict.
 */
export const mayBeCausedByVictims = ({ veto: { code } }: AgentObstacle): boolean =>
  code === 'Insufficient' ||
  ['PodAffinity', 'TopologySpread', 'HeldForGuarantee', 'BreaksNeededGang'].includes(code);

/** Returns the part of an obstacle that is reported if no victims can remove it. */
export const refusalOf = ({ veto, limit, maxVictims }: Refusal): Refusal => ({
  veto: plainVeto(veto),
  limit,
  maxVictims,
});
