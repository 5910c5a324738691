/**
 * What each release does for running tasks that the releases before it do not. A rollback loses
 * these behaviours although the older CRDs accept every object. test/compat/README.md says when to
 * add a row, and `test/compat/simulation/rollback.test.ts` compares the rows with the older operators.
 */

import { parseGoDuration } from '../../../common/model/goDuration.ts';
import { DEADLINE_CREDIT, GUEST_SETTING, OWN_DEADLINE } from '../../../common/model/guest.ts';
import { KUEUE_LABEL, positiveNumber } from '../../../common/model/queues.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../common/schema/guestTier.ts';
import type { PodOwner, Workload } from './facts.ts';
import type { RunningTask } from './runningTasks.ts';
import type { WaitingWork } from './waitingWork.ts';

/** A running task, with what the cluster says about it. */
export interface TaskInCluster extends RunningTask {
  /** Its job, Framework or PodSet. */
  readonly workload: Workload | undefined;
  /** The Jobs and training jobs above it that limit their run time. */
  readonly limitedOwners: readonly PodOwner[];
  readonly isUnderFairShare: boolean;
  /** Waiting work that the older release might evict it for. */
  readonly threat: WaitingWork | undefined;
  /** True if it is a member of a gang whose other members wait. */
  readonly awaitsGang: boolean;
  readonly nowMs: number;
}

export interface Behaviour {
  readonly reason: string;
  /** The oldest release to which a rollback does this harm. Default: the first. */
  readonly oldest?: string;
  /** False if the objects cannot show what the older release will decide. */
  readonly isKnown: boolean;
  readonly effect: string;
  readonly remedy: string;
  /** Returns why a task is affected. */
  readonly ofTask?: (task: TaskInCluster) => string | undefined;
  /** Returns why a workload is affected, whether it has tasks or not. */
  readonly ofWorkload?: (workload: Workload) => string | undefined;
}

const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
const DO_NOT_DISRUPT = 'karpenter.sh/do-not-disrupt';

/** A Pod that names its tier has waived the protection of these annotations. */
const mayBeProtected = ({ pod, isGuest, tier, isUnderFairShare }: TaskInCluster): boolean =>
  isGuest && isUnderFairShare && tier === 'preemptible' && !settingOf(pod, GUEST_SETTING.tier);

function lastingHint(task: TaskInCluster): string | undefined {
  const { [SAFE_TO_EVICT]: safe, [DO_NOT_DISRUPT]: disrupt } = task.pod.metadata.annotations ?? {};
  if (!mayBeProtected(task)) return undefined;
  if (safe === 'false') return 'safe-to-evict: false';
  return disrupt === 'true' ? 'do-not-disrupt: true' : undefined;
}

function endingHint(task: TaskInCluster): string | undefined {
  const { pod, nowMs } = task;
  const { [SAFE_TO_EVICT]: safe, [DO_NOT_DISRUPT]: disrupt = '' } = pod.metadata.annotations ?? {};
  if (!mayBeProtected(task) || lastingHint(task)) return undefined;
  if (safe === 'on-completion') return 'safe-to-evict: on-completion';
  const startMs = Date.parse(pod.status?.startTime ?? '') || nowMs;
  const lasts = nowMs < startMs + (parseGoDuration(disrupt) ?? -Infinity);
  return lasts ? `do-not-disrupt: ${disrupt}` : undefined;
}

const HINT_IGNORED = {
  reason: 'AnnotationIgnored',
  oldest: '0.3.0',
  isKnown: true,
  effect: "the release ignores this annotation, and evicts the Pod for another role's fair share",
  remedy: `wait until the Pods have ended, or create them again with the label ${GUEST_SETTING.tier}=production`,
} as const;

function lowerRunLimit({ terms, limitedOwners }: TaskInCluster): string | undefined {
  if (terms?.maxRunSeconds === undefined) return undefined;
  const admittedWith = terms.maxRunSeconds || Infinity;
  const limit = limitedOwners
    .map(({ metadata }) => positiveNumber(metadata.labels?.[KUEUE_LABEL.maxRunSeconds] ?? ''))
    .find((seconds) => seconds !== undefined && seconds < admittedWith);
  return limit === undefined ? undefined : `limited to ${limit} seconds after it started`;
}

/** Mezzo adds the time that a Job has waited to its deadline only when the deadline is near. */
function unpaidCredit({ pod, limitedOwners }: TaskInCluster): string | undefined {
  const job = limitedOwners.find(({ metadata }) => metadata.uid === controllerOf(pod)?.uid);
  const { [DEADLINE_CREDIT]: credit, [OWN_DEADLINE]: own } = job?.metadata.annotations ?? {};
  const deadline = job?.spec?.activeDeadlineSeconds ?? Infinity;
  const due = Number(own ?? deadline) + Number(/"seconds":(\d+)/.exec(credit ?? '')?.[1] ?? 0);
  return due > deadline ? `activeDeadlineSeconds is ${deadline}, and ${due} are due` : undefined;
}

function runningBurst({ workload, tier }: TaskInCluster): string | undefined {
  const burst = workload?.status?.burst ?? workload?.status?.reclaim?.burst;
  const isRunning = burst?.phase === 'Running' && tier === 'preemptible';
  return isRunning ? `has a burst until ${burst.until}` : undefined;
}

function revocablePodTemplate({ kind, spec, status }: Workload): string | undefined {
  const job = kind === 'CronJob' ? spec?.jobTemplate?.spec : spec;
  const isAffected = job?.tier === 'revocable' && job.podTemplate && status?.result === undefined;
  return isAffected ? 'has the tier revocable and a podTemplate' : undefined;
}

const describeThreat = ({ threat }: TaskInCluster): string | undefined =>
  threat &&
  `${threat.owner.kind} ${threat.owner.namespace}/${threat.owner.name} ${threat.kind === 'offers' ? 'asks for offers' : 'waits'}`;

/**
 * The behaviours by the release that introduced them. The fields and kinds of a release need no row,
 * because `decideHarms` finds them in its CRDs.
 */
export const BEHAVIOURS: { readonly [since: string]: readonly Behaviour[] } = {
  '0.2.0': [],
  '0.3.0': [],
  '0.4.0': [],
  '0.5.0': [
    {
      reason: 'BurstEnds',
      oldest: '0.3.0',
      isKnown: true,
      effect:
        'the release knows no bursts, and evicts this work as soon as another role wants its fair share',
      remedy: 'wait until the work or its burst has ended',
      ofTask: runningBurst,
    },
    { ...HINT_IGNORED, ofTask: lastingHint },
    {
      reason: 'DeadlineNotExtended',
      isKnown: true,
      effect:
        'the release does not add the time that this Job has waited to its deadline, so Kubernetes stops the Job early',
      remedy: `raise activeDeadlineSeconds to what is due; then kubectl annotate job NAME ${DEADLINE_CREDIT}- ${OWN_DEADLINE}-`,
      ofTask: unpaidCredit,
    },
  ],
  '0.6.0': [
    { ...HINT_IGNORED, ofTask: endingHint },
    {
      reason: 'RunLimitApplies',
      oldest: '0.5.0',
      isKnown: true,
      effect: `the release applies a new or lower ${KUEUE_LABEL.maxRunSeconds} to Pods that already run, and stops them`,
      remedy: 'remove that label from the owner of the Pods, or give it its former value',
      ofTask: lowerRunLimit,
    },
    {
      reason: 'CannotBorrow',
      isKnown: true,
      effect:
        'the release lends CPU only to jobs with a template, so no new task of this job can borrow, and its CRD refuses changes of the job',
      remedy: 'give the job another tier or a template, or delete it',
      ofWorkload: revocablePodTemplate,
    },
    {
      reason: 'BorrowerUnlimited',
      isKnown: true,
      effect:
        'the release limits only BestEffort borrowers, so these Pods compete with the other Pods of their nodes; and while the node agents are replaced, the present operator may evict them',
      remedy: 'wait until the Pods have ended, stop them, or give their workload another tier',
      ofTask: ({ tier, pod }) =>
        tier === 'revocable' && pod.status?.qosClass !== 'BestEffort'
          ? 'borrows CPU, and is not BestEffort'
          : undefined,
    },
  ],
};

/** Every release has corrected how it chooses victims and when it gives up a gang. */
export const IN_EVERY_RELEASE: readonly Behaviour[] = [
  {
    reason: 'MayBeEvicted',
    isKnown: false,
    effect:
      'the release chooses victims by its own rules, so it may evict these tasks for work that waits now',
    remedy:
      'wait until that work has started, or set spec.preemption.enabled: false in the Role of that work',
    ofTask: describeThreat,
  },
  {
    reason: 'GangIncomplete',
    oldest: '0.3.0',
    isKnown: false,
    effect: 'the release decides by its own rules when an incomplete gang gives up its room',
    remedy: 'wait until the gang is complete',
    ofTask: ({ awaitsGang }) => (awaitsGang ? 'other members of its gang wait' : undefined),
  },
];
