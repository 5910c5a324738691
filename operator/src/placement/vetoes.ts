import { MAX_POD_TERMS } from '../../../common/model/podPlacement.ts';

/**
 * The verb phrase that describes a veto: the singular form, and the plural form if it differs. `%`
 * is replaced by the veto's detail.
 */
export type Sentence = readonly [singular: string, plural?: string];

/**
 * The sentence for a role that is at its limit. A limit normally blocks the task on all agents.
 * This sentence is about single agents. It is used only if the task could avoid the limit by using
 * a reservation on another agent.
 */
const OUTSIDE_RESERVATION: Sentence = [
  "has capacity only outside the role's reservations, where the role is at its limit",
  "have capacity only outside the role's reservations, where the role is at its limit",
];

/** The reasons for which an agent is closed to new tasks, as in `unschedulableReason`. */
const CLOSED = {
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
} as const satisfies Record<string, Sentence>;

/** The sentence of each veto code. Users see the codes in the status field `heldBack`. */
export const SENTENCES = {
  ...CLOSED,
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
  // The next five codes say why resources are `Insufficient`; see `shortageOn`.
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
  // The quota checks return these codes.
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
  // The pending report uses this code if a pool's limit refuses the task on all agents of the pool.
  PoolLimit: [
    'is in pool %, where the role has reached a limit',
    'are in pool %, where the role has reached a limit',
  ],
  // Only the search for victims returns this code.
  BreaksNeededGang: [
    'has capacity only if a gang is stopped that another waiting task must run beside',
    'have capacity only if a gang is stopped that another waiting task must run beside',
  ],
} as const satisfies Record<string, Sentence>;

export type VetoCode = keyof typeof SENTENCES;

/** Why an agent does not take a task. */
export interface Veto {
  readonly code: VetoCode;
  /** The subject of the veto, such as a resource, a taint, a topology key or a role. */
  readonly detail?: string;
}

/** Returns the veto for an agent's `unschedulableReason`. An unknown reason becomes the detail. */
export const closedVeto = (reason: string): Veto =>
  Object.hasOwn(CLOSED, reason)
    ? { code: reason as keyof typeof CLOSED }
    : { code: 'AgentUnschedulable', detail: reason };

/** Returns `Code` or `Code:detail`, the form in which `heldBack` shows a veto. */
export function vetoText({ code, detail }: Veto): string {
  if (detail === undefined) return code;
  return code === 'AgentUnschedulable' ? detail : `${code}:${detail}`;
}

/** Returns the sentence of a veto. The `%` in it is not replaced yet. */
export const sentenceOf = ({ code }: Veto): Sentence => SENTENCES[code];

/** Returns a veto's sentence about one agent or several, with the veto's detail in place of `%`. */
export function sentenceAbout(
  { code, detail = code }: Veto,
  [singular, plural = singular]: Sentence,
  agents = 1,
): string {
  return (agents === 1 ? singular : plural).replace('%', () => detail);
}

/** Like `sentenceAbout`, but starts with the number of agents: "3 agents are cordoned". */
export const countedSentence = (veto: Veto, sentence: Sentence, agents: number): string =>
  `${agents} ${agents === 1 ? 'node' : 'nodes'} ${sentenceAbout(veto, sentence, agents)}`;
