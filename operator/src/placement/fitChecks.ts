import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { amountOf, type Resources, shortfall } from '../../../common/model/resources.ts';
import { taintText, untolerated } from '../../../common/model/taints.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { brokenConstraint } from './constraints.ts';
import type { PlacementRules } from './podRules/placementRules.ts';
import type { Refusal } from './refusals.ts';

/** The resources that one role may use on an agent: an offer, or everything that is free. */
export interface Host {
  readonly agent: Pick<AllocatorAgent, 'id' | 'schedulable' | 'unschedulableReason' | 'taints'>;
  readonly role: RolePath;
  readonly resources: Resources;
  /** The part of `resources` that is reserved. Offers omit it. */
  readonly reserved?: Resources;
  readonly revocable: Resources;
  /** True for free room that is compared with offers. A task would have to wait for it. */
  readonly isUnoffered?: boolean;
}

/** A host with all the free resources of an agent. */
export interface AgentHost extends Host {
  readonly agent: AllocatorAgent;
}

/**
 * All inputs, other than the host, that the checks need to decide whether one more task of a group
 * fits.
 */
export interface FitContext {
  readonly group: TaskGroup;
  /** Rules of the Pod template and of other Pods. If unset, none apply. */
  readonly rules: PlacementRules | undefined;
  readonly refusals: ReadonlyMap<AgentId, Refusal> | undefined;
  readonly attributesOf: (agent: AgentId) => AllocatorAgent['attributes'];
  /** Counts the job's tasks on agents with this attribute value. */
  readonly sameJobPerValue: (attribute: string, value: string) => number;
  /** Returns how many more Pods the agent accepts. */
  readonly podsLeft: (agent: Host['agent']) => number;
}

/**
 * The verb phrase that describes a veto: the singular form, and the plural form if it differs. `%`
 * is replaced by the veto's detail.
 */
export type Sentence = readonly [singular: string, plural?: string];

export interface FitCheck {
  readonly name: string;
  /**
   * The input that the result depends on. Only `agent` stays constant while tasks are added and
   * removed.
   */
  readonly reads: 'agent' | 'otherPods' | 'podCount' | 'resources';
  /** Returns `Code` or `Code:detail` if the check fails. A check that passes builds no text. */
  readonly veto: (host: Host, context: FitContext) => string | undefined;
  /** The sentence for each code that `veto` returns. */
  readonly sentences: { readonly [code: string]: Sentence };
  /** Returns the missing amounts. Only resource checks define it. */
  readonly lacks?: (host: Host, group: TaskGroup) => Resources;
}

/**
 * The checks that decide whether a task may run on an agent. Placement, the pending report, updates
 * and preemption all use this list. The report counts an agent under the first check that the agent
 * fails.
 * Source: the order of Marathon's offer-match reasons.
 */
const FIT_CHECKS: readonly FitCheck[] = [
  {
    name: 'AgentSchedulable',
    reads: 'agent',
    veto: ({ agent }, { group }) => (agent.schedulable ? undefined : whyClosed(agent, group)),
    sentences: {
      NodeDeleting: ['is being deleted', 'are being deleted'],
      NodeNotReady: ['is not ready', 'are not ready'],
      NodeCordoned: ['is cordoned', 'are cordoned'],
      AgentFrozen: ['is frozen (spec.freeze)', 'are frozen (spec.freeze)'],
      InMaintenance: ['is in a maintenance window', 'are in a maintenance window'],
      AgentSuspect: [
        'may be down, since its node agent has stopped reporting',
        'may be down, since their node agents have stopped reporting',
      ],
    },
  },
  {
    name: 'PodLimit',
    reads: 'podCount',
    veto: ({ agent }, { podsLeft }) => (podsLeft(agent) <= 0 ? POD_LIMIT : undefined),
    sentences: { PodLimitReached: ['is at its Pod limit', 'are at their Pod limit'] },
  },
  {
    name: 'Constraints',
    reads: 'otherPods',
    veto: ({ agent }, { group: { constraints }, attributesOf, sameJobPerValue }) => {
      if (constraints.length === 0) return undefined;
      const broken = brokenConstraint(constraints, attributesOf(agent.id), sameJobPerValue);
      return broken && constraintVeto(broken);
    },
    sentences: {
      Constraint: ['breaks the constraint on %', 'break the constraint on %'],
      GangDomain: ["is outside the gang's domain %", "are outside the gang's domain %"],
      HasInstance: ['already has an instance of the job', 'already have an instance of the job'],
      Claim: ['cannot mount PersistentVolumeClaim %, whose volume is elsewhere'],
      VolumeLimit: [
        'is at its volume limit and cannot attach PersistentVolumeClaim %',
        'are at their volume limit and cannot attach PersistentVolumeClaim %',
      ],
      Devices: ['has no free devices for %', 'have no free devices for %'],
    },
  },
  {
    name: 'NodeRules',
    reads: 'agent',
    veto: ({ agent }, { rules }) => rules?.nodeFault(agent.id),
    sentences: {
      NodeTainted: [
        'has the taint %, which the job does not tolerate',
        'have the taint %, which the job does not tolerate',
      ],
      NodeSelector: [
        'is not selected by nodeSelector or nodeAffinity of the template',
        'are not selected by nodeSelector or nodeAffinity of the template',
      ],
      OperatingSystem: ['does not run %', 'do not run %'],
    },
  },
  {
    name: 'PodRules',
    reads: 'otherPods',
    veto: ({ agent }, { rules }) => rules?.podFault(agent.id),
    sentences: {
      HostPort: ['has port % taken', 'have port % taken'],
      TopologySpread: ['would break topologySpreadConstraints on %'],
      PodAffinity: [
        'has no Pod that matches podAffinity in its %',
        'have no Pod that matches podAffinity in their %',
      ],
      PodAntiAffinity: [
        'has a Pod that podAntiAffinity forbids in its %',
        'have a Pod that podAntiAffinity forbids in their %',
      ],
      AvoidedByPods: [
        'has a Pod whose podAntiAffinity excludes this task from its %',
        'have a Pod whose podAntiAffinity excludes this task from their %',
      ],
    },
  },
  {
    name: 'RecentRefusal',
    reads: 'agent',
    veto: ({ agent }, { refusals }) => {
      const refusal = refusals?.get(agent.id);
      return refusal?.isFresh === true ? `TaskRefused:${refusal.reason}` : undefined;
    },
    sentences: { TaskRefused: ['refused a task of the job just now (%)'] },
  },
  {
    name: 'Resources',
    reads: 'resources',
    veto: (host, { group }) => resourceVeto('Insufficient', group.resources, host.resources),
    lacks: (host, group) => shortfall(group.resources, host.resources),
    sentences: { Insufficient: ['has too little % free', 'have too little % free'] },
  },
  {
    name: 'RevocableResources',
    reads: 'resources',
    veto: (host, { group }) =>
      resourceVeto('InsufficientRevocable', group.revocable, host.revocable),
    lacks: (host, group) => shortfall(group.revocable, host.revocable),
    sentences: {
      InsufficientRevocable: ['lends too little revocable %', 'lend too little revocable %'],
    },
  },
];

/** The check of a node's taints and labels. It ignores whether the node is open at present. */
export const NODE_RULES = FIT_CHECKS.filter(({ name }) => name === 'NodeRules');

export const POD_LIMIT = 'PodLimitReached';

/**
 * Returns why an agent is closed to a task group. A taint closes an agent only for tasks that do
 * not tolerate the taint. The Pod limit has its own check.
 */
function whyClosed(agent: Host['agent'], { placement }: TaskGroup): string | undefined {
  const { unschedulableReason: reason = 'AgentUnschedulable', taints } = agent;
  if (taints === undefined) return reason === POD_LIMIT ? undefined : reason;
  const taint = untolerated(placement?.tolerations ?? [], taints);
  return taint && (reason === 'NodeTainted' ? `${reason}:${taintText(taint)}` : reason);
}

function constraintVeto(rule: PlacementConstraint): string {
  const { claim, devices, perAgent, operator, attribute } = rule;
  if (rule.ofGang === true) return `GangDomain:${attribute}=${rule.values?.join()}`;
  if (perAgent === true) return 'HasInstance';
  if (claim !== undefined) return `${operator === 'NotIn' ? 'VolumeLimit' : 'Claim'}:${claim}`;
  return devices === undefined ? `Constraint:${attribute}` : `Devices:${devices}`;
}

function resourceVeto(code: string, needed: Resources, free: Resources): string | undefined {
  for (const name in needed)
    if (amountOf(needed, name) > amountOf(free, name)) return `${code}:${name}`;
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

/** Returns the sentence of a veto. The `%` in it is not replaced yet. */
export function sentenceOf(veto: string): Sentence {
  const [code = ''] = veto.split(':');
  const sentence = FIT_CHECKS.find(({ sentences }) => code in sentences)?.sentences[code];
  return sentence ?? [`is excluded by ${veto}`, `are excluded by ${veto}`];
}

/** Returns a veto's sentence about one agent or several, with the veto's detail in place of `%`. */
export function sentenceAbout(
  veto: string,
  [singular, plural = singular]: Sentence,
  agents = 1,
): string {
  return (agents === 1 ? singular : plural).replace('%', () => veto.slice(veto.indexOf(':') + 1));
}

/** Like `sentenceAbout`, with the number of agents as its subject. */
export const countedSentence = (veto: string, sentence: Sentence, agents: number): string =>
  `${agents} ${agents === 1 ? 'agent' : 'agents'} ${sentenceAbout(veto, sentence, agents)}`;
