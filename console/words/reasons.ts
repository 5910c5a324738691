import type { Subject } from '../../common/explain/phrases.ts';
import { capital } from './capital.ts';

// The words for the operator's codes. `test/unit/consoleReasons.test.ts` checks that the tables are
// complete. Any other code, such as one of a later release, is split into words.

type Texts = { readonly [code: string]: string };

/**
 * Makes a reason readable: `UpdateRolledBack` as `Update rolled back`, `CREATE_VOLUMES` as
 * `Create volumes`.
 */
export function reasonText(reason: string): string {
  const words = reason.replace(/([a-z0-9])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
  return capital(words.toLowerCase());
}

/** Texts for the `rule` in `status.preemptions` and `status.preempted`. */
export const RULE_TEXTS = {
  ReclaimFairShare: 'a role takes back its fair share',
  ReclaimGuarantee: 'a role takes back its guarantee',
  PriorityWithinRole: 'a higher priority, or protected before evictable',
  TierAboveVictims: 'production goes before lower tiers',
  KubeSchedulerPriority: 'kube-scheduler prefers a higher priority class',
  OwnerNeedsCpu: 'the revocable CPU is needed again',
  NodeLacksMemory: 'the node lacks memory',
} as const;

export const ruleText = (rule: string): string =>
  (RULE_TEXTS as Texts)[rule] ?? reasonText(rule).toLowerCase();

const RULE_NAMES = new RegExp(`\\b(?:${Object.keys(RULE_TEXTS).join('|')})\\b`, 'g');

/** Replaces the names of rules in a message of the operator. */
export const withRuleTexts = (message: string): string => message.replace(RULE_NAMES, ruleText);

/** Texts for the checks and causes in `status.pending.heldBack`; `%` is the part after the colon. */
export const CHECK_TEXTS = {
  Insufficient: 'Too little % free',
  InsufficientRevocable: 'Too little revocable %',
  ForeignPods: 'Filled by Pods that Mezzo does not manage',
  ReservedForRole: 'Reserved for role %',
  HeldForThisJob: 'Reserved for an instance of this job',
  HeldForOtherJob: 'Reserved for another pending job',
  StuckTerminating: 'Occupied by Pods stuck in Terminating',
  RoleLimit: 'Outside the reservations, and the role is at its limit',
  KeptForRollback: 'Outside the reservations, and the limit is kept for a rollback',
  PoolLimit: 'At the limit for pool %',
  PoolTooSmall: 'In a pool too small for the gang',
  NotOffered: 'Hidden from the framework by %',
  PoolNotListed: 'Outside the listed pools (%)',
  HeldForGuarantee: 'Kept for the guarantee of %',
  Constraint: 'Constraint on %',
  PoolNotOpenYet: 'In a later pool, which is not open yet',
  GangDomain: "Outside the gang's domain %",
  Claim: 'Volume of % is elsewhere',
  TaskRefused: 'The node refused it: %',
  TaskFailed: 'A task of the job failed there',
  DevicesPaused: 'Devices are quarantined',
  NodeNotReady: 'Node is not ready',
  AgentSuspect: 'Node may be down',
  AwaitingDaemonSets: 'Node is starting',
  NodeCordoned: 'Node is cordoned',
  NodeTainted: 'Taint %',
  NodeSelector: 'Not selected by the template',
  OperatingSystem: 'Does not run %',
  HostPort: 'Port % is taken',
  InMaintenance: 'In maintenance',
  AgentFrozen: 'Frozen',
  PodAffinity: 'podAffinity: no matching Pod',
  PodAntiAffinity: 'podAntiAffinity in its %',
  AvoidedByPods: 'Avoided by Pods in its %',
  TooManyTerms: 'Too many terms in %',
  NodeDeleting: 'Node is being deleted',
  PodLimitReached: 'Pod limit reached',
  OtherAgent: 'Not meant for this instance',
  HasInstance: 'Already has an instance of this job',
  VolumeLimit: 'At its volume limit, so % cannot be attached',
  Devices: 'No free devices for %',
  TopologySpread: 'Would break the spread over %',
  TierLimit: 'Outside the reservations, and the tier is at its limit',
  BreaksNeededGang: 'Occupied by a gang that another waiting task needs',
} as const;

/** The texts that differ for the tasks of a framework, by `Code` or by `Code:detail`. */
const FRAMEWORK_CHECK_TEXTS: Texts = {
  HeldForThisJob: 'Reserved for a task of this framework',
  TaskFailed: 'A task of the framework failed there',
  OtherAgent: 'Not meant for this task',
  HasInstance: 'Already has a task of this framework',
  'Constraint:hostname': 'Not the requested node',
};

export function checkText(check: string, subject: Subject = 'job'): string {
  const at = check.indexOf(':');
  const [code, detail] = at < 0 ? [check, ''] : [check.slice(0, at), check.slice(at + 1)];
  const own = subject === 'framework' ? FRAMEWORK_CHECK_TEXTS : {};
  const text =
    own[check] ??
    own[code] ??
    (CHECK_TEXTS as Texts)[code] ??
    `${reasonText(code)}${at < 0 ? '' : ': %'}`;
  return text.replace('%', () => detail);
}
