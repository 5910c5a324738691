/**
 * A kept Pod is the Pod of an ended task that stays only for its log. Where Mezzo would delete the
 * Pod, one patch removes the finalizer and adds a label instead. The Pod then moves from
 * `World.pods` to `World.keptPods`, so that every ledger, status and journal sees a deletion.
 */
import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isMarkedAsTask, ownerOf } from './jobOfPod.ts';
import { isLingering, isWindingDown } from './program.ts';
import { taskViewOf } from './taskView.ts';
import { otherFinalizersOf } from './terminating.ts';

const hasFinalPhase = ({ status }: Pod): boolean =>
  status?.phase === 'Failed' || status?.phase === 'Succeeded';

/** The label alone hides no task, because a template may have it too. */
export const isKeptPod = (pod: KubeObject): boolean =>
  pod.metadata.labels?.[LABEL.kept] !== undefined &&
  (pod.metadata.finalizers?.length ?? 0) === 0 &&
  hasFinalPhase(pod as Pod) &&
  isMarkedAsTask(pod);

export const isOfRun = (pod: Pod): boolean => ownerOf(pod)?.kind === 'AdhocJob';

/** The Pod of a finished task has the phase `Failed` too if its sidecars had to be stopped. */
export const hasFailed = (pod: Pod): boolean =>
  pod.status?.phase === 'Failed' && taskViewOf(pod).state.state !== 'FINISHED';

const hasLog = ({ status }: Pod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ state }) => state?.terminated !== undefined,
  );

/** An ephemeral claim lasts as long as its Pod, and so may what another finalizer guards. */
const holdsSomething = (pod: Pod): boolean =>
  otherFinalizersOf(pod).length > 0 ||
  (pod.spec.volumes ?? []).some(({ ephemeral }) => ephemeral !== undefined);

/** True if a Pod that is no longer needed should stay for its log. */
export const isWorthKeeping = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp === undefined &&
  hasFinalPhase(pod) &&
  isMarkedAsTask(pod) &&
  (isOfRun(pod) || hasFailed(pod)) &&
  hasLog(pod) &&
  !holdsSomething(pod);

/**
 * True if a failed Pod lacks only its final phase to be worth keeping. A kubelet reports the end of the
 * last container first, and the phase a second or two later.
 */
export const willBeWorthKeeping = (pod: Pod): boolean =>
  !hasFinalPhase(pod) &&
  isWindingDown(pod) &&
  !isLingering(pod) &&
  pod.status?.containerStatuses?.some(({ state }) => state?.terminated?.exitCode) === true &&
  isWorthKeeping({ ...pod, status: { ...pod.status, phase: 'Failed' } });

/** `namespace/uid` of the Pod's job or Framework. The orphans of a namespace share one key. */
export const ownerKeyOf = ({ metadata }: KubeObject): string =>
  `${metadata.namespace}/${metadata.ownerReferences?.[0]?.uid ?? 'none'}`;

export const KEPT_POD_INDEXERS = {
  owner: (pod: Pod) => [ownerKeyOf(pod)],
  namespace: ({ metadata }: Pod) => [metadata.namespace ?? ''],
};
