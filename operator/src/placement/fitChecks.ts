// Decides whether one more task fits on an agent. `FIT_CHECKS` lists the checks, and `failedCheck`
// runs them. A check that fails returns a *veto*, the reason for the refusal. Quotas are not checked.

import type { Veto, VetoCode } from '../../../common/model/causes/veto.ts';
import { closedVeto } from '../../../common/model/causes/veto.ts';
import { isPausedFor } from '../../../common/model/devicePause.ts';
import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import {
  amountOf,
  isHugePages,
  type Resources,
  shortfall,
} from '../../../common/model/resources.ts';
import { taintText, untolerated } from '../../../common/model/taints.ts';
import { meetsConstraints } from '../allocator/offerConstraints.ts';
import type { AllocatorAgent, QuotaScope } from '../allocator/types.ts';
import { brokenConstraint } from './constraints.ts';
import type { PlacementRules } from './podRules/placementRules.ts';
import type { Refusal } from './refusals.ts';

/** The resources that one role may use on an agent. */
export interface Host {
  readonly agent: Pick<
    AllocatorAgent,
    'id' | 'schedulable' | 'unschedulableReason' | 'taints' | 'pool'
  > &
    Partial<
      Pick<AllocatorAgent, 'total' | 'hasGpus' | 'onlyForJobs' | 'attributes' | 'deviceFaults'>
    >;
  readonly role: RolePath;
  readonly resources: Resources;
  /** The part of `resources` that is reserved. */
  readonly reserved?: Resources;
  readonly revocable: Resources;
}

/** A `Host` that covers all free resources of an agent. */
export interface AgentHost extends Host {
  readonly agent: AllocatorAgent;
  /**
   * The idle part of a suspended Reservation, for example on a node that was closed. Only the
   * forecast of a pass counts it in `resources`, and a task needs quota to use it.
   */
  readonly withheld?: {
    readonly resources: Resources;
    /** Returns all that is reserved under a limit. The role may use this much, even above the limit. */
    readonly reservedIn: (limit: QuotaScope) => Resources;
  };
}

/** The inputs, apart from the host, that the checks need for one more task of a group. */
export interface FitContext {
  readonly group: TaskGroup;
  /** The placement rules of the Pod template and of other Pods. If unset, they are not checked. */
  readonly rules: PlacementRules | undefined;
  readonly refusals: ReadonlyMap<AgentId, Refusal> | undefined;
  /** The workload's recent failures by agent. Read it with `failuresOn`. */
  readonly failures?: ReadonlyMap<string, number> | undefined;
  readonly attributesOf: (agent: AgentId) => AllocatorAgent['attributes'];
  /** Counts the job's tasks on agents with this attribute value. */
  readonly sameJobPerValue: (attribute: string, value: string) => number;
  /** Returns how many more Pods the agent accepts. */
  readonly podsLeft: (agent: Host['agent']) => number;
}

export interface FitCheck {
  readonly name: string;
  /** What the check depends on. Only `agent` stays the same when tasks are added or removed. */
  readonly reads: 'agent' | 'otherPods' | 'podCount' | 'resources';
  /** Returns undefined if the host passes the check. */
  readonly veto: (host: Host, context: FitContext) => Veto | undefined;
  /** Returns the resources that the host lacks for one task. Only resource checks have it. */
  readonly lacks?: (host: Host, group: TaskGroup) => Resources;
}

/**
 * The checks that decide whether a task may run on an agent. Placement, the pending report, updates
 * and preemption all use this list. The report counts an agent under the first check that the agent
 * fails, unless `whyNotSelected` applies.
 * Source: the order of Marathon's offer-match reasons.
 */
const FIT_CHECKS: readonly FitCheck[] = [
  {
    name: 'AgentSchedulable',
    reads: 'agent',
    veto: ({ agent }, { group }) => (agent.schedulable ? undefined : whyClosed(agent, group)),
  },
  {
    name: 'PodLimit',
    reads: 'podCount',
    veto: ({ agent }, { podsLeft }) => (podsLeft(agent) <= 0 ? { code: POD_LIMIT } : undefined),
  },
  {
    name: 'Constraints',
    reads: 'otherPods',
    veto: ({ agent }, { group: { constraints }, attributesOf, sameJobPerValue }) => {
      if (constraints.length === 0) return undefined;
      const broken = brokenConstraint(constraints, attributesOf(agent.id), sameJobPerValue);
      return broken && constraintVeto(broken);
    },
  },
  {
    name: 'OfferRules',
    reads: 'agent',
    veto: ({ agent }, { group }) => whyNotOffered(agent, group),
  },
  {
    name: 'NodeRules',
    reads: 'agent',
    veto: ({ agent }, { rules }) => rules?.nodeFault(agent.id),
  },
  {
    name: 'DevicesPaused',
    reads: 'agent',
    veto: ({ agent }, { group }) =>
      isPausedFor(agent.deviceFaults, group.resources) ? { code: 'DevicesPaused' } : undefined,
  },
  {
    name: 'PodRules',
    reads: 'otherPods',
    veto: ({ agent }, { rules }) => rules?.podFault(agent.id),
  },
  {
    name: 'RecentRefusal',
    reads: 'agent',
    veto: ({ agent }, { refusals }) => {
      const refusal = refusals?.get(agent.id);
      return refusal?.isFresh === true
        ? { code: 'TaskRefused', detail: refusal.reason }
        : undefined;
    },
  },
  {
    name: 'Resources',
    reads: 'resources',
    veto: (host, { group }) => resourceVeto('Insufficient', group.resources, host.resources),
    lacks: (host, group) => shortfall(group.resources, host.resources),
  },
  {
    name: 'RevocableResources',
    reads: 'resources',
    veto: (host, { group }) =>
      resourceVeto('InsufficientRevocable', group.revocable, host.revocable),
    lacks: (host, group) => shortfall(group.revocable, host.revocable),
  },
];

/** Only the check of the node's taints and labels. It ignores whether the agent is closed at present. */
export const NODE_RULES = FIT_CHECKS.filter(({ name }) => name === 'NodeRules');

export const POD_LIMIT = 'PodLimitReached';

/**
 * Returns why an unschedulable agent rejects a task group. `taints` is set only if nothing else
 * closes the agent, so a task that tolerates them passes. An agent that is closed by its Pod limit
 * passes too, because the `PodLimit` check reports that case.
 */
function whyClosed(agent: Host['agent'], { placement }: TaskGroup): Veto | undefined {
  const { unschedulableReason: reason = 'AgentUnschedulable', taints } = agent;
  if (taints === undefined) return reason === POD_LIMIT ? undefined : closedVeto(reason);
  const taint = untolerated(placement?.tolerations ?? [], taints);
  if (taint === undefined) return undefined;
  return reason === 'NodeTainted' ? { code: reason, detail: taintText(taint) } : closedVeto(reason);
}

/** Returns why a framework is never offered what its task needs on the agent. */
function whyNotOffered(agent: Host['agent'], { offer, resources }: TaskGroup): Veto | undefined {
  if (offer === undefined) return undefined;
  const { attributes = {}, hasGpus, onlyForJobs: unofferedResources } = agent;
  const because = (detail: string) => ({ code: 'NotOffered', detail }) as const;
  if (offer.constraints && !meetsConstraints({ attributes }, offer.constraints))
    return because('its offer constraints');
  if (hasGpus && !offer.seesGpus) return because('its lack of GPU_RESOURCES');
  const omitted = unofferedResources?.find((name) => name in resources);
  if (omitted === undefined) return undefined;
  return because(isHugePages(omitted) ? 'huge pages' : 'devices that need a ResourceClaim');
}

/** Returns how many checks an agent has passed if it fails `check` first, or fails none. */
export const checksBefore = (check: FitCheck | undefined): number =>
  check === undefined ? FIT_CHECKS.length : FIT_CHECKS.indexOf(check);

const NOT_SELECTED = new Set<VetoCode>(['Constraint', 'PoolNotListed', 'Claim', 'OtherAgent']);

/**
 * Returns why the job itself rules out the agent, by its attributes or labels. Other obstacles on
 * such an agent do not matter, because removing them would not help.
 */
export function whyNotSelected({ agent }: Host, context: FitContext): Veto | undefined {
  const { group, attributesOf, rules } = context;
  const broken = brokenConstraint(group.constraints, attributesOf(agent.id));
  const veto = broken && constraintVeto(broken);
  return veto !== undefined && NOT_SELECTED.has(veto.code)
    ? veto
    : (whyNotOffered(agent, group) ?? rules?.labelFault(agent.id));
}

/**
 * Returns the veto for a broken constraint. Mezzo derives constraints from gangs, pools, failures
 * and claims, and marks each with its origin. One without a mark is from `spec.constraints`.
 */
export function constraintVeto(rule: PlacementConstraint): Veto {
  const { claim, devices, perAgent, operator, attribute } = rule;
  if (rule.ofGang === true)
    return { code: 'GangDomain', detail: `${attribute}=${rule.values?.join()}` };
  if (rule.isPoolWait === true) return { code: 'PoolNotOpenYet' };
  if (rule.isRetryWait === true) return { code: 'TaskFailed' };
  if (rule.isMissed === true)
    return { code: 'TaskRefused', detail: 'passed over by kube-scheduler' };
  if (perAgent === true) return { code: operator === 'In' ? 'OtherAgent' : 'HasInstance' };
  if (rule.isPoolList === true)
    return { code: 'PoolNotListed', detail: rule.values?.join(', ') ?? '' };
  if (claim !== undefined)
    return { code: operator === 'NotIn' ? 'VolumeLimit' : 'Claim', detail: claim };
  return devices === undefined
    ? { code: 'Constraint', detail: attribute }
    : { code: 'Devices', detail: devices };
}

function resourceVeto(code: VetoCode, needed: Resources, free: Resources): Veto | undefined {
  for (const name in needed)
    if (amountOf(needed, name) > amountOf(free, name)) return { code, detail: name };
  return undefined;
}

/** Returns the checks that read one of `inputs`, in the order of `inputs`. */
export const checksReading = (...inputs: readonly FitCheck['reads'][]): readonly FitCheck[] =>
  inputs.flatMap((input) => FIT_CHECKS.filter((check) => check.reads === input));

/** Returns the first of `checks` that the host fails, or undefined if one more task fits there. */
export function failedCheck(
  host: Host,
  context: FitContext,
  checks = FIT_CHECKS,
): FitCheck | undefined {
  for (const check of checks) if (check.veto(host, context) !== undefined) return check;
  return undefined;
}
