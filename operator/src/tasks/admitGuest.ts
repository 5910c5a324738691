import { ADMITTED_RECORD } from '../../../common/model/admittedRecord.ts';
import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { ADMISSION_GATE, NO_AGENT } from '../../../common/model/guest.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { equal } from '../../../common/model/resources.ts';
import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { toOperatorError } from '../../../common/system/errors.ts';
import type { FairSemaphore } from '../../../common/system/fairSemaphore.ts';
import { hasAdmissionGate } from './admittedAs.ts';
import { agentOfPod } from './agentOfPod.ts';
import { nominate, versionOf } from './handOver.ts';
import { type LaunchFailure, refusalOfCreate } from './launchFailure.ts';
import { pinPatch } from './pin.ts';

interface AdmitOptions {
  readonly kube: Pick<KubeApi, 'bind' | 'get' | 'patch'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly observe: (pod: Pod) => void;
  readonly cached: (pod: Pod) => Pod | undefined;
  readonly hasLostRoom?: ((placed: Pod) => boolean) | undefined;
  readonly whyClosed?: ((placed: Pod) => LaunchFailure | undefined) | undefined;
  readonly blockingPods?: HandOver | undefined;
}

/** How a guest takes its room over from a blocking Pod. */
export interface HandOver {
  /** True if the Pod has lost its room while it waited for the hand-over, and would take that of another. */
  mustYield(placed: Pod): boolean;
  /** True if only a binding by Mezzo is sure to bring the room to the Pod. */
  mustBind(placed: Pod): boolean;
  /** Called once kube-scheduler counts the Pod on its node, so that the blocking Pod can go. */
  handOver(placed: Pod): Promise<void>;
}

type Outcome = 'admitted' | 'stopped' | LaunchFailure;

/** After so many tries, about 6 s, the room is offered again unless the gate may be gone. */
const MAX_TRIES = 8;
const RETRY: BackOff = { firstMs: 50, longestMs: 5_000 };
const CHANGED: LaunchFailure = {
  reason: 'Unavailable',
  message: 'the Pod changed while it was being admitted, and is placed again',
};
const ROOM_LOST: LaunchFailure = {
  reason: 'Unavailable',
  message: 'another Pod took its capacity while the Pod was being admitted, so it is placed again',
};

/**
 * Nominates the agent of a placed guest, then removes its gate, pins it and records its terms in one patch.
 * A guest without a gate is recorded first, and then nominated or bound.
 * Guarantees: every patch names the Pod's version, so a repeated or late request admits nothing
 * twice. The call ends only when the outcome is known, so the ledger counts the Pod until then.
 */
export async function admitGuest(
  options: AdmitOptions,
  placed: Pod,
  places: FairSemaphore,
): Promise<Outcome> {
  const { kube, clock, signal, observe, cached, blockingPods } = options;
  const agent = agentOfPod(placed);
  let isInDoubt = false;
  async function tryOnce(isRetry: boolean): Promise<Outcome> {
    if (isRetry) observe(await kube.get<Pod>(PODS, keyOf(placed)));
    const pod = cached(placed);
    if (pod === undefined || pod.metadata.uid !== placed.metadata.uid) return CHANGED;
    if (pod.guest?.isWaiting !== true) return 'admitted';
    if (hasAdmissionGate(placed) && !hasAdmissionGate(pod)) return CHANGED;
    if (!isAsPlaced(pod, placed)) return CHANGED;
    if (!isRetry && blockingPods?.mustYield(placed)) return ROOM_LOST;
    const closure = options.whyClosed?.(placed);
    if (!isRetry && closure) return closure;
    if (isRetry && hasAdmissionGate(pod) && (closure || options.hasLostRoom?.(placed))) {
      // This write also outdates an admission that is still on its way.
      await nominate(kube, pod, undefined);
      return closure ?? ROOM_LOST;
    }
    // A Pod without a gate would count twice if it got its node before it is recorded.
    if (hasAdmissionGate(pod)) await record(await nominateAgent(pod));
    else if (agent && blockingPods?.mustBind(placed)) await bindAgent(await record(pod), agent);
    else await nominateAgent(await record(pod));
    return 'admitted';
  }
  async function bindAgent(pod: Pod, node: string): Promise<void> {
    try {
      await kube.bind(keyOf(pod), node, { uid: pod.metadata.uid ?? '' });
    } catch (error) {
      if (!isKubeError(error, 'forbidden')) throw error;
      await nominateAgent(pod);
      return;
    }
    await blockingPods?.handOver(placed);
  }
  async function nominateAgent(pod: Pod): Promise<Pod> {
    const nominated = await nominate(kube, pod, agent === NO_AGENT ? undefined : agent);
    await blockingPods?.handOver(placed);
    return nominated;
  }
  const record = (pod: Pod): Promise<Pod> =>
    kube.patch<Pod>(PODS, keyOf(pod), 'merge', admitPatch(pod, placed)).catch((error: unknown) => {
      isInDoubt ||= isKubeError(error, 'unknownOutcome');
      throw error;
    });
  for (let tries = 1; !signal.aborted; tries += 1) {
    const leave = await places.acquire(placed.metadata.namespace);
    try {
      return await tryOnce(tries > 1).finally(leave);
    } catch (error) {
      if (toOperatorError(error).code === 'notLeader') break;
      if (!isKubeError(error)) throw error;
      const failure = error.code === 'notFound' ? CHANGED : refusalOfCreate(error);
      if (failure !== undefined) return failure;
      if (tries >= MAX_TRIES && !isInDoubt)
        return { reason: 'Unavailable', message: error.message };
      const pauseMs = Math.max(backOffMs(RETRY, tries), error.retryAfterMs ?? 0);
      await sleep(clock, pauseMs, signal).catch(() => undefined);
    }
  }
  return 'stopped';
}

/** Tries an admission in a dry run. Returns the answer of the API server if it is a refusal. */
export async function refusalToAdmit(
  kube: Pick<KubeApi, 'patch'>,
  admitted: Pod,
): Promise<LaunchFailure | undefined> {
  try {
    await kube.patch(PODS, keyOf(admitted), 'merge', admitPatch(admitted, admitted), {
      dryRun: true,
    });
    return undefined;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const failure = isKubeError(error, 'conflict', 'notFound') ? CHANGED : refusalOfCreate(error);
    return failure ?? { reason: 'Unavailable', message: error.message, isUnanswered: true };
  }
}

/** False if the guest has changed so much since it was placed that it must be placed again. */
export const isAsPlaced = (pod: Pod | undefined, placed: Pod): boolean =>
  pod !== undefined &&
  pod.metadata.uid === placed.metadata.uid &&
  pod.metadata.deletionTimestamp === undefined &&
  pod.guest?.fault === undefined &&
  pod.guest?.set === placed.guest?.set &&
  equalJson(pod.guest?.pools, placed.guest?.pools) &&
  equal(podRequests(pod), podRequests(placed));

/** Keys of the record that `placed` lacks are removed, because the Pod's author may have set them. */
export function admitPatch(current: Pod, placed: Pod): object {
  const { metadata } = placed;
  const recorded = (part: keyof typeof ADMITTED_RECORD) =>
    Object.fromEntries(ADMITTED_RECORD[part].map((key) => [key, metadata[part]?.[key] ?? null]));
  const { schedulingGates = [] } = current.spec;
  return {
    metadata: {
      ...versionOf(current),
      labels: recorded('labels'),
      annotations: recorded('annotations'),
    },
    spec: {
      schedulingGates: schedulingGates.filter(({ name }) => name !== ADMISSION_GATE),
      ...pinPatch(current, placed),
    },
  };
}
