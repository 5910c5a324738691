import type { PendingSlot } from '../../../../common/model/job.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { isUnbound } from '../../tasks/agentOfPod.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isBoundLater, isStatic } from '../../workloads/claims/claimUse.ts';
import { type ClaimsVerdict, decideClaims } from '../../workloads/claims/decideClaims.ts';
import type { Prepared } from '../shared/gatherJob.ts';
import { firstNumbers } from '../shared/rules/slots.ts';
import { type InstanceClaim, whyOutdated, whyStillMounted, whyUnusable } from './whyUnusable.ts';

/** Whether and where one instance may start. */
export interface InstanceState extends ClaimsVerdict {
  /** The only agent that can mount one of the instance's volumes. */
  readonly home?: { readonly agent: string; readonly claim: string } | undefined;
  /** True if there is a `fault` other than the Pod that ran the instance before. */
  readonly isUnusable: boolean;
  /** True if a claim is being deleted. Kubernetes keeps it while even an ended Pod names it. */
  readonly awaitsDeletion: boolean;
}

/** The state of a job with volumeClaimTemplates or OrderedReady. */
export interface JobState {
  /** The key is the instance number. */
  readonly instances: readonly InstanceState[];
  /** Problems to report to the job's owner, most urgent first. */
  readonly problems: readonly { readonly reason: Reason; readonly message: string }[];
  readonly waiting: Prepared['waiting'];
}

export interface StateInput {
  readonly job: ServiceJobObject;
  /** The claims of all instances, including the claims that are kept after scaling down. */
  readonly claims: readonly InstanceClaim[];
  readonly live: readonly TaskView[];
  /** Tasks that may still run on a node that is not ready. */
  readonly unreachable: readonly TaskView[];
}

const MAX_NAMED_HOMES = 3;

/** Decides which instances may start, on which agents, and what to tell the job's owner. */
export function decideState({ job, claims, live, unreachable }: StateInput): JobState {
  const numbers = firstNumbers(job.spec.instances ?? 1);
  const claimsOf = Map.groupBy(claims, ({ instance }) => instance);
  const tasks = new Map(live.map((task) => [task.instance, task]));
  const unready = numbers.find((instance) => !isServing(tasks.get(instance)));
  const isOrdered = job.spec.podManagementPolicy === 'OrderedReady';
  // Instances that start together could choose a node with only one free volume.
  let choosing = live.find(
    ({ pod, instance }) => isUnbound(pod) && claimsOf.get(instance)?.some(choosesVolume),
  )?.instance;
  const instances = numbers.map((instance): InstanceState => {
    const uses = claimsOf.get(instance) ?? [];
    const state = stateOf(uses, job);
    if (tasks.has(instance) || state.fault !== undefined) return state;
    if (isOrdered && unready !== undefined && unready < instance) {
      const busy = `spec.podManagementPolicy OrderedReady starts instance ${instance} when instance ${unready} is ready`;
      return { ...state, busy };
    }
    if (state.busy !== undefined || !uses.some(choosesVolume)) return state;
    choosing ??= instance;
    return choosing === instance
      ? state
      : { ...state, busy: `instance ${choosing} chooses among the free volumes first` };
  });
  const reported = (reason: Reason, messages: readonly (string | undefined)[]) =>
    messages.flatMap((message) => (message === undefined ? [] : { reason, message }));
  return {
    instances,
    problems: [
      ...reported('NodeUnreachable', unreachable.map(describeUnreachable)),
      ...reported(
        'ClaimUnusable',
        instances.toSorted(byUrgency).map(({ fault }) => fault),
      ),
      ...reported('ClaimNotUpdated', claims.map(whyOutdated)),
    ],
    waiting: waitingOf([...instances.entries()].filter(([instance]) => !tasks.has(instance))),
  };
}

/** A claim that is being deleted comes first, because its data can still be saved. */
const byUrgency = (left: InstanceState, right: InstanceState): number =>
  Number(right.awaitsDeletion) - Number(left.awaitsDeletion);

const isServing = (task: TaskView | undefined): boolean =>
  task?.state.state === 'RUNNING' && !task.deleting;

/** True for a claim that will be bound to one of the existing volumes of some nodes. */
const choosesVolume = (use: InstanceClaim): boolean =>
  isBoundLater(use) && isStatic(use.storageClass);

function stateOf(uses: readonly InstanceClaim[], job: ServiceJobObject): InstanceState {
  const { fault: _fault, busy: otherBusy, ...verdict } = decideClaims(uses);
  const unusable = uses.map((use) => whyUnusable(use, job)).find((why) => why !== undefined);
  const fault = unusable ?? uses.map(whyStillMounted).find((why) => why !== undefined);
  const busy = uses.map(whyNotYet).find((why) => why !== undefined) ?? otherBusy;
  const local = uses.find(({ onlyAgent }) => onlyAgent !== undefined);
  return {
    ...verdict,
    ...(fault === undefined ? {} : { fault }),
    ...(busy === undefined ? {} : { busy }),
    home: local && { agent: local.onlyAgent ?? '', claim: local.name },
    isUnusable: unusable !== undefined,
    awaitsDeletion: uses.some(({ claim }) => claim?.metadata.deletionTimestamp !== undefined),
  };
}

function whyNotYet(use: InstanceClaim): string | undefined {
  const { name, claim } = use;
  if (claim === undefined) return `PersistentVolumeClaim ${name} is not prepared yet`;
  return claim.status?.phase === 'Bound' || isBoundLater(use)
    ? undefined
    : `PersistentVolumeClaim ${name} is not bound to a volume yet; see kubectl describe pvc ${name} for the reason`;
}

/** Returns what keeps the lowest of the instances that are not backing off from starting. */
export function whyBlocked(
  state: JobState | undefined,
  slots: readonly PendingSlot[],
): string | undefined {
  const due = new Set(
    slots.flatMap((slot) => (slot.notBeforeMs === undefined ? slot.instance : [])),
  );
  const first = state?.instances.find((_, instance) => due.has(instance));
  return first?.fault ?? first?.busy;
}

/** The pending report is about the lowest instance without a task. */
function waitingOf(vacant: readonly (readonly [number, InstanceState])[]): Prepared['waiting'] {
  const [first] = vacant;
  if (first === undefined) return undefined;
  const notes = vacant.flatMap(([instance, { home, fault }]) =>
    home === undefined || fault !== undefined
      ? []
      : `instance ${instance} can run only on node ${home.agent}, which has the volume of PersistentVolumeClaim ${home.claim}`,
  );
  return { claims: first[1], notes: notes.slice(0, MAX_NAMED_HOMES) };
}

const describeUnreachable = ({ instance, agent, pod }: TaskView): string =>
  `instance ${instance} is not replaced, because its Pod ${pod.metadata.name} may still write to its volume on node ${agent}, which is not ready; ` +
  `bring the node back, or make sure that it is switched off and then run kubectl delete node ${agent}`;
