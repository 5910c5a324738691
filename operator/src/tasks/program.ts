import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { processNamesOf } from '../../../common/model/processes/runnerLayout.ts';
import { type Outcome, outcomeIn } from '../../../common/model/processes/runnerLog.ts';
import type { Container, ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { podReasonOf } from './collectedPod.ts';
import {
  allStatusesOf,
  hasPodEnded,
  isOfTemplate,
  isSidecar,
  isStoppedByDeadline,
  statusOf,
  TASK_CONTAINER,
} from './containerFacts.ts';
import { hasEndedFirst } from './endedFirst.ts';
import { ownerOf } from './jobOfPod.ts';
import { timeOf } from './podTimes.ts';

/**
 * A task's program is the ordinary containers that its author wrote. Sidecars, whether injected or
 * among the init containers, neither keep a task alive nor decide its result.
 */

/** Returns the containers of the program; none for a framework's group of tasks. */
function programOf({ spec: { containers } }: Pod): readonly Container[] {
  const written = containers.filter(isOfTemplate);
  return written.length > 0 ? written : containers.filter(({ name }) => name === TASK_CONTAINER);
}

const hasFailed = ({ state }: ContainerStatus): boolean => (state?.terminated?.exitCode ?? 0) !== 0;

/** Returns the containers that have ended, earliest first. In a tie a failure comes first. */
function inOrderOfEnd(statuses: readonly ContainerStatus[]): readonly ContainerStatus[] {
  const endMs = ({ state }: ContainerStatus): number => timeOf(state?.terminated?.finishedAt) ?? 0;
  return statuses
    .filter(({ state }) => state?.terminated !== undefined)
    .toSorted(
      (left, right) =>
        endMs(left) - endMs(right) || Number(hasFailed(right)) - Number(hasFailed(left)),
    );
}

/**
 * True if an ordinary container has ended and the kubelet will not restart it.
 * Source: Kubernetes `pkg/api/v1/pod/util.go`, ContainerShouldRestart.
 */
function hasEndedForGood(pod: Pod, container: Container): boolean {
  const exitCode = statusOf(pod, container.name)?.state?.terminated?.exitCode;
  if (exitCode === undefined) return false;
  const isRestartedByRule = container.restartPolicyRules?.some(
    ({ exitCodes }) =>
      (exitCodes?.values?.includes(exitCode) === true) === (exitCodes?.operator === 'In'),
  );
  const policy = container.restartPolicy ?? pod.spec.restartPolicy;
  return !isRestartedByRule && (policy === 'Never' || (policy === 'OnFailure' && exitCode === 0));
}

const mayRestartAll = ({ spec: { containers, initContainers = [] } }: Pod): boolean =>
  [...initContainers, ...containers].some(({ restartPolicyRules }) =>
    restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );

/**
 * Returns the container with which the program ended by itself, in a Pod that has several ordinary
 * containers. Kubernetes keeps such a Pod running until all of them have ended.
 * - A service ends with the first of its containers, because its Pod can never be ready again.
 * - Any other task ends with the first container that fails, or else with the last.
 */
export function programEndOf(pod: Pod): ContainerStatus | undefined {
  // Mezzo stops no sidecar of a guest, so a guest ends only with its Pod.
  if (pod.spec.containers.length < 2 || pod.guest !== undefined) return undefined;
  const { annotations, labels, deletionTimestamp } = pod.metadata;
  const recorded = statusOf(pod, annotations?.[ANNOTATION.programEnded] ?? '');
  if (recorded?.state?.terminated !== undefined) return recorded;
  if (podReasonOf(pod).reason !== undefined || isStoppedByDeadline(pod) || mayRestartAll(pod))
    return undefined;
  const program = programOf(pod);
  const ended = inOrderOfEnd(
    program
      .filter((container) => hasEndedForGood(pod, container))
      .filter(({ name }) => deletionTimestamp === undefined || hasEndedFirst(pod, name))
      .flatMap(({ name }) => statusOf(pod, name) ?? []),
  );
  if ((ownerOf(pod)?.kind ?? labels?.[LABEL.jobKind]) === 'ServiceJob') return ended[0];
  return ended.find(hasFailed) ?? (ended.length === program.length ? ended.at(-1) : undefined);
}

/** Returns the Pod as it would be if it had ended with this container, and was then left alone. */
export function endedWith(pod: Pod, container: ContainerStatus): Pod {
  const { deletionTimestamp: _deleted, ...metadata } = pod.metadata;
  const { reason: _reason, message: _message, ...status } = pod.status ?? {};
  const phase = hasFailed(container) ? 'Failed' : 'Succeeded';
  const conditions = status.conditions?.filter(({ type }) => type !== 'DisruptionTarget') ?? [];
  const annotations = { ...metadata.annotations, [ANNOTATION.programEnded]: container.name };
  return {
    ...pod,
    metadata: { ...metadata, annotations },
    status: { ...status, phase, conditions, containerStatuses: [container] },
  };
}

/** True if the program has ended, and other containers keep its Pod running. */
export const isLingering = (pod: Pod): boolean =>
  !hasPodEnded(pod) &&
  programEndOf(pod) !== undefined &&
  !pod.spec.containers.every((container) => hasEndedForGood(pod, container));

/** True if the task's result is certain, so that the remaining containers are being stopped. */
export function isWindingDown(pod: Pod): boolean {
  if (hasPodEnded(pod) || programEndOf(pod) !== undefined) return true;
  const hasInitFailed =
    pod.spec.restartPolicy === 'Never' &&
    pod.status?.initContainerStatuses?.some(
      (status) => hasFailed(status) && !isSidecar(pod, status.name),
    ) === true;
  return hasInitFailed || pod.spec.containers.every((container) => hasEndedForGood(pod, container));
}

/**
 * Returns the container that tells how the task ended: the first of the program that failed, or
 * else its last. Other containers count only if no container of the program has ended.
 */
export function decisiveStatusOf(pod: Pod): ContainerStatus | undefined {
  const own = programEndOf(pod);
  if (own !== undefined) return own;
  const ended = inOrderOfEnd(allStatusesOf(pod));
  if (ended.length < 2) return ended[0];
  const program = programOf(pod);
  const candidates = [
    ended.filter(({ name }) => program.some((container) => container.name === name)),
    ended.filter(({ name }) => !isSidecar(pod, name)),
    ended,
  ].find((statuses) => statuses.length > 0);
  return candidates?.find(hasFailed) ?? candidates?.at(-1);
}

/** Returns the exit code, reason, time and last output that stand for the task. */
export const exitOf = (pod: Pod): NonNullable<ContainerStatus['state']>['terminated'] =>
  decisiveStatusOf(pod)?.state?.terminated;

/** Returns what the runner of a task with processes reported last. */
export const runnerOutcomeOf = (pod: Pod): Outcome | undefined =>
  processNamesOf(pod).length === 0 ? undefined : outcomeIn(exitOf(pod)?.message);

/** Names a container for a message; undefined if it is the whole program. */
export function partNameOf(pod: Pod, container: string): string | undefined {
  if (isSidecar(pod, container)) return `sidecar ${container}`;
  if (pod.spec.initContainers?.some(({ name }) => name === container))
    return `init container ${container}`;
  const program = pod.spec.containers.length === 1 ? pod.spec.containers : programOf(pod);
  return program.length === 1 && program[0]?.name === container
    ? undefined
    : `container ${container}`;
}
