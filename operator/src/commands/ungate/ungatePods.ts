import { ADMITTED_RECORD } from '../../../../common/model/admittedRecord.ts';
import { isBlockingPod } from '../../../../common/model/blockingPod.ts';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { EVENTS, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { eventName, eventObject } from '../../runtime/eventSeries.ts';
import { inParallel, type Namespaces, pagesOf } from '../objects.ts';
import type { CommandTools } from '../tools.ts';

export interface UngateOptions {
  readonly namespaces?: Namespaces;
  /** Begins the event on each Pod, such as "Mezzo was uninstalled". */
  readonly cause: string;
  /** Asked before each page of Pods. If it returns false, the remaining Pods stay gated. */
  readonly isStillWanted?: () => Promise<boolean>;
}

export interface UngateReport {
  readonly ungated: number;
  /** One line per Pod that is still gated, with the API server's reason. */
  readonly failures: readonly string[];
}

/** Small pages bound the watchdog's memory, and the Pods that it ungates after a leader is back. */
const PAGE_SIZE = 100;
/** A Pod that changes between list and patch is retried in the next pass. */
const MAX_PASSES = 5;

/** Lists the Pods that have no node, page by page. */
export async function* unboundPods(api: KubeApi, namespaces?: Namespaces) {
  for (const scope of namespaces?.map((namespace) => ({ namespace })) ?? [{}])
    yield* pagesOf<Pod>(api, PODS, { ...scope, limit: PAGE_SIZE, fieldSelector: 'spec.nodeName=' });
}

/** The same as `hasAdmissionGate`, whose module would load the schemas into the watchdog. */
export const isGated = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === ADMISSION_GATE) === true;

export const podName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/**
 * Hands all gated Pods to kube-scheduler without admitting them. Other gates stay. A Pod whose
 * change is refused does not hold up the others.
 */
export async function ungatePods(
  tools: CommandTools,
  options: UngateOptions,
  passesLeft = MAX_PASSES,
): Promise<UngateReport> {
  let ungated = 0;
  let conflicts = 0;
  const failures: string[] = [];
  const attempt = async (pod: Pod): Promise<void> => {
    try {
      await removeGate(tools.api, await clearNomination(tools.api, pod));
      ungated += 1;
      await recordEvent(tools, pod, options.cause);
    } catch (error) {
      if (!isKubeError(error)) throw error;
      if (error.code === 'conflict') conflicts += 1;
      if (error.code !== 'notFound') failures.push(`${podName(pod)}: ${error.message}`);
    }
  };
  for await (const pods of unboundPods(tools.api, options.namespaces)) {
    if ((await options.isStillWanted?.()) === false) return { ungated, failures };
    await inParallel(pods.filter(isGated), attempt);
    await inParallel(pods.filter(isBlockingPod), (pod) => freeRoomOf(tools, pod));
  }
  if (conflicts === 0 || passesLeft === 1) return { ungated, failures };
  const rest = await ungatePods(tools, options, passesLeft - 1);
  return { ...rest, ungated: ungated + rest.ungated };
}

/** A blocking Pod without a nomination keeps no room. The next leader deletes it. */
async function freeRoomOf({ api, log }: CommandTools, blockingPod: Pod): Promise<void> {
  await clearNomination(api, blockingPod).catch((error: unknown) =>
    log.warn('a blocking Pod still keeps capacity', { pod: podName(blockingPod), error }),
  );
}

/** Removes a Pod's nomination, because node autoscalers ignore a nominated Pod. */
export async function clearNomination(api: KubeApi, pod: Pod): Promise<Pod> {
  if (!pod.status?.nominatedNodeName) return pod;
  const { resourceVersion } = pod.metadata;
  const body = { metadata: { resourceVersion }, status: { nominatedNodeName: null } };
  return await api.patch<Pod>(PODS, keyOf(pod), 'merge', body, { subresource: 'status' });
}

/**
 * Also removes any record of an admission: on a gated Pod, only its author can have written one.
 */
function removeGate(api: KubeApi, pod: Pod): Promise<Pod> {
  const nulls = (keys: readonly string[]) => Object.fromEntries(keys.map((key) => [key, null]));
  const others = pod.spec.schedulingGates?.filter(({ name }) => name !== ADMISSION_GATE);
  return api.patch<Pod>(PODS, keyOf(pod), 'merge', {
    metadata: {
      resourceVersion: pod.metadata.resourceVersion,
      labels: nulls(ADMITTED_RECORD.labels),
      annotations: nulls(ADMITTED_RECORD.annotations),
    },
    spec: { schedulingGates: others },
  });
}

async function recordEvent({ api, clock, log }: CommandTools, pod: Pod, cause: string) {
  const { name, namespace, uid } = pod.metadata;
  const event = eventObject(
    {
      regarding: { ref: PODS, name, namespace, uid },
      type: 'Warning',
      reason: 'GateRemoved',
      action: 'RemoveGate',
      note: `${cause}, so the gate ${ADMISSION_GATE} was removed. The Pod no longer waits for its role's share or limit.`,
    },
    { controller: 'mezzo.dev/ungate', instance: 'ungate' },
    eventName(name, `ungated-${uid}`),
    clock.nowMs(),
  );
  await api
    .create(EVENTS, event)
    .catch((error: unknown) => log.warn('event not recorded', { pod: podName(pod), error }));
}
