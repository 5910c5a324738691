import type { Veto, VetoCode } from '../model/causes/veto.ts';
import type { LimitInTheWay, Refusal, RefusingNodes } from '../model/causes/waitCause.ts';
import { MAX_POD_TERMS } from '../model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../model/pools.ts';
import { countNodes, inPool, type Subject, TASK_WORD } from './phrases.ts';

/**
 * The verb phrase that describes a veto: the singular form, and the plural form if it differs. `%`
 * is replaced by the veto's detail.
 */
type Sentence = readonly [singular: string, plural?: string];

/**
 * The sentence for a role that is at its limit. A limit normally blocks the task on all agents.
 * This sentence is about single agents. It is used only if the task could avoid the limit by using
 * a reservation on another agent.
 */
const OUTSIDE_RESERVATION: Sentence = [
  "has capacity only outside the role's reservations, where the role is at its limit",
  "have capacity only outside the role's reservations, where the role is at its limit",
];

export const VETO_SENTENCES: Record<VetoCode, Sentence> = {
  NodeDeleting: ['is being deleted', 'are being deleted'],
  NodeNotReady: ['is not ready', 'are not ready'],
  NodeCordoned: ['is cordoned', 'are cordoned'],
  AgentFrozen: ['is frozen (spec.freeze)', 'are frozen (spec.freeze)'],
  InMaintenance: ['is in a maintenance window', 'are in a maintenance window'],
  AgentSuspect: [
    'may be down, since its node agent has stopped reporting',
    'may be down, since their node agents have stopped reporting',
  ],
  AwaitingDaemonSets: [
    'has just become usable, and the Pods of DaemonSets go first',
    'have just become usable, and the Pods of DaemonSets go first',
  ],
  NodeTainted: [
    'has the taint %, which the job does not tolerate',
    'have the taint %, which the job does not tolerate',
  ],
  PodLimitReached: ['is at its Pod limit', 'are at their Pod limit'],
  AgentUnschedulable: ['is excluded by %', 'are excluded by %'],
  Constraint: ['breaks the constraint on %', 'break the constraint on %'],
  NotOffered: ['is hidden from the framework by %', 'are hidden from the framework by %'],
  GangDomain: ["is outside the gang's domain %", "are outside the gang's domain %"],
  PoolNotOpenYet: [
    'is in a later pool, which the task may not use yet',
    'are in a later pool, which the task may not use yet',
  ],
  OtherAgent: ['is not meant for this instance', 'are not meant for this instance'],
  HasInstance: ['already has an instance of the job', 'already have an instance of the job'],
  PoolNotListed: [
    'is outside the pools that the job lists (%)',
    'are outside the pools that the job lists (%)',
  ],
  Claim: ['cannot mount PersistentVolumeClaim %, whose volume is elsewhere'],
  VolumeLimit: [
    'is at its volume limit and cannot attach PersistentVolumeClaim %',
    'are at their volume limit and cannot attach PersistentVolumeClaim %',
  ],
  Devices: ['has no free devices for %', 'have no free devices for %'],
  NodeSelector: [
    'is not selected by nodeSelector or nodeAffinity of the template',
    'are not selected by nodeSelector or nodeAffinity of the template',
  ],
  OperatingSystem: ['does not run %', 'do not run %'],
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
  TooManyTerms: [
    `cannot be checked, because % has more than ${MAX_POD_TERMS} terms; remove or merge some`,
  ],
  DevicesPaused: [
    'has rejected several Pods with such devices, and gets none for now',
    'have rejected several Pods with such devices, and get none for now',
  ],
  TaskRefused: ['refused a task of the job just now (%)'],
  TaskFailed: [
    'is avoided, because a task of the job failed there',
    'are avoided, because tasks of the job failed there',
  ],
  Insufficient: ['has too little % free', 'have too little % free'],
  InsufficientRevocable: ['offers too little revocable %', 'offer too little revocable %'],
  ForeignPods: [
    'is filled by Pods that Mezzo does not manage',
    'are filled by Pods that Mezzo does not manage',
  ],
  ReservedForRole: [
    'has capacity that is reserved for role %',
    'have capacity that is reserved for role %',
  ],
  HeldForThisJob: [
    'has capacity that is reserved for an instance of this job',
    'have capacity that is reserved for an instance of this job',
  ],
  HeldForOtherJob: [
    'has capacity that is reserved for another job',
    'have capacity that is reserved for another job',
  ],
  StuckTerminating: [
    'has capacity that is occupied by Pods stuck in Terminating',
    'have capacity that is occupied by Pods stuck in Terminating',
  ],
  KeptForRollback: OUTSIDE_RESERVATION,
  RoleLimit: OUTSIDE_RESERVATION,
  TierLimit: OUTSIDE_RESERVATION,
  HeldForGuarantee: [
    'has free capacity that is guaranteed to role %',
    'have free capacity that is guaranteed to role %',
  ],
  PoolTooSmall: [
    'is in a pool that is too small for the gang',
    'are in a pool that is too small for the gang',
  ],
  PoolLimit: [
    'is in pool %, where the role has reached a limit',
    'are in pool %, where the role has reached a limit',
  ],
  BreaksNeededGang: [
    'has capacity only if a gang is stopped that another waiting task must run beside',
    'have capacity only if a gang is stopped that another waiting task must run beside',
  ],
};

/** The sentences that differ for a framework, by `Code` or by `Code:detail`. */
const FOR_FRAMEWORKS: Partial<Record<VetoCode | `${VetoCode}:${string}`, Sentence>> = {
  NodeTainted: [
    'has the taint %, which the task does not tolerate',
    'have the taint %, which the task does not tolerate',
  ],
  OtherAgent: ['is not meant for this task', 'are not meant for this task'],
  HasInstance: ['already has a task of this framework', 'already have a task of this framework'],
  PoolNotListed: [
    'is outside the pools that the framework lists (%)',
    'are outside the pools that the framework lists (%)',
  ],
  TaskRefused: ['refused a task of the framework just now (%)'],
  TaskFailed: [
    'is avoided, because a task of the framework failed there',
    'are avoided, because tasks of the framework failed there',
  ],
  HeldForThisJob: [
    'has capacity that is reserved for a task of this framework',
    'have capacity that is reserved for a task of this framework',
  ],
  HeldForOtherJob: [
    'has capacity that is reserved for other work',
    'have capacity that is reserved for other work',
  ],
  // Mezzo derives these constraints from a REQUEST's `agent_id`, and from the pool of an assumed task.
  'Constraint:hostname': ['is not the requested one', 'are not the requested one'],
  [`Constraint:${POOL_ATTRIBUTE}`]: ['is in another pool', 'are in other pools'],
};

function sentenceOf({ code, detail }: Veto, subject: Subject): Sentence {
  if (subject === 'job') return VETO_SENTENCES[code];
  return FOR_FRAMEWORKS[`${code}:${detail}`] ?? FOR_FRAMEWORKS[code] ?? VETO_SENTENCES[code];
}

/** Returns the verb phrase about one node or several, such as "is cordoned". */
export function describeRefusal(
  { veto, limit, maxVictims }: Refusal,
  subject: Subject = 'job',
  nodes = 1,
): string {
  const [singular, plural = singular] = sentenceOf(veto, subject);
  const sentence = (nodes === 1 ? singular : plural).replace('%', () => veto.detail ?? veto.code);
  const phrase = limit ? beyondLimit(limit, nodes) : sentence;
  if (maxVictims === undefined) return phrase;
  return `${phrase} (one ${TASK_WORD[subject]} may preempt at most ${maxVictims} tasks)`;
}

/** Returns a sentence such as "3 nodes are cordoned". */
export const describeRefusingNodes = (nodes: RefusingNodes, subject: Subject): string =>
  `${countNodes(nodes.count)} ${describeRefusal(nodes, subject, nodes.count)}`;

function beyondLimit({ role, resource, tier, pool }: LimitInTheWay, nodes: number): string {
  const where = tier === undefined ? inPool(pool) : ` for tier ${tier}`;
  return `${nodes === 1 ? 'has' : 'have'} capacity only beyond the ${resource} limit of role ${role}${where}`;
}
