import { isRunnerProbe, RUNNER_ANNOTATION } from '../../../common/model/processes/runnerLayout.ts';
import type { Container, Pod, Probe } from '../../../common/schema/kubeObjects.ts';
import { allStatusesOf, isSidecar, specOf, statusOf, TASK_CONTAINER } from './containerFacts.ts';
import { isOfPodTemplate } from './jobOfPod.ts';
import { timeOf, wasReady } from './podTimes.ts';
import { partNameOf } from './program.ts';

/** A probe that keeps a running container from being ready. */
export interface FailingProbe {
  readonly container: Container;
  readonly field: 'startupProbe' | 'readinessProbe';
  /** When the kubelet began to run the probe, by the node's clock. */
  readonly sinceMs: number;
}

/** Returns the first probe that has not passed, sidecars among the init containers included. */
export function failingProbeOf(pod: Pod): FailingProbe | undefined {
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  for (const { name, state, ready, started } of allStatusesOf(pod)) {
    const container = containers.find((candidate) => candidate.name === name);
    if (container === undefined || state?.running === undefined || ready === true) continue;
    const isStarting = started !== true && container.startupProbe !== undefined;
    const field = isStarting ? 'startupProbe' : 'readinessProbe';
    const probe = container[field];
    if (probe === undefined || isRunnerProbe(probe)) continue;
    const delayMs = (probe.initialDelaySeconds ?? 0) * 1000;
    return { container, field, sinceMs: (timeOf(state.running.startedAt) ?? 0) + delayMs };
  }
  return undefined;
}

/** Reasons why a started Pod is not ready. The first that applies is reported. */
const CAUSES: readonly ((pod: Pod) => string | undefined)[] = [
  runningInit,
  failingProbe,
  inactiveRunner,
  endedContainer,
  closedGate,
];

/** Says what keeps a started Pod from being ready; undefined if the Pod does not show it. */
export function whyUnready(pod: Pod): string | undefined {
  for (const cause of CAUSES) {
    const found = cause(pod);
    if (found !== undefined) return found;
  }
  return undefined;
}

function runningInit(pod: Pod): string | undefined {
  const running = pod.status?.initContainerStatuses?.find(
    ({ name, state }) => state?.running !== undefined && !isSidecar(pod, name),
  );
  return (
    running && `init container ${running.name} runs since ${running.state?.running?.startedAt}`
  );
}

function failingProbe(pod: Pod): string | undefined {
  const failing = failingProbeOf(pod);
  if (failing === undefined) return undefined;
  const { container, field } = failing;
  const action = describeAction(container[field] ?? {});
  const verdict = wasReady(pod) ? 'fails' : 'has not passed yet';
  const part = partNameOf(pod, container.name);
  return part === undefined && !isOfPodTemplate(pod)
    ? `its health check (${action}) ${verdict}`
    : `the ${field} of ${part ?? `container ${container.name}`} (${action}) ${verdict}`;
}

const MAX_NAMED = 4;

function inactiveRunner(pod: Pod): string | undefined {
  const { state, ready } = statusOf(pod, TASK_CONTAINER) ?? {};
  const probe = specOf(pod, TASK_CONTAINER)?.readinessProbe;
  if (ready || !state?.running || !isRunnerProbe(probe)) return undefined;
  const names = pod.metadata.annotations?.[RUNNER_ANNOTATION.judged]?.split(',') ?? [];
  if (names.length > 0) {
    const subject = names.length > MAX_NAMED ? 'a process' : `process ${names.join(' or ')}`;
    // A healthy process takes some seconds too. If it keeps failing, its job has a condition.
    const verdict = wasReady(pod)
      ? 'keeps failing or has ended'
      : 'has not run for long enough yet';
    return `${subject} ${verdict}; mezzo task status shows its runs`;
  }
  return wasReady(pod)
    ? 'it is ending, with its final processes; mezzo task status shows them'
    : 'its processes are starting, or already ending; mezzo task status shows them';
}

const MAX_ACTION_LENGTH = 120;

function describeAction({ httpGet, tcpSocket, grpc, exec }: Probe): string {
  if (httpGet !== undefined)
    return `GET ${(httpGet.path || '/').slice(0, MAX_ACTION_LENGTH)} on port ${httpGet.port}`;
  if (tcpSocket !== undefined) return `TCP port ${tcpSocket.port}`;
  if (grpc !== undefined) return `gRPC on port ${grpc.port}`;
  return `\`${exec?.command.join(' ').replaceAll(/\s+/g, ' ').slice(0, MAX_ACTION_LENGTH) ?? ''}\``;
}

function endedContainer({ status }: Pod): string | undefined {
  const ended = status?.containerStatuses?.find(({ state }) => state?.terminated !== undefined);
  return ended && `container ${ended.name} exited with ${ended.state?.terminated?.exitCode}`;
}

const MAX_GATE_MESSAGE_LENGTH = 200;

/** A gate is the cause only once all containers are ready. */
function closedGate({ spec, status }: Pod): string | undefined {
  if (status?.containerStatuses?.every(({ ready }) => ready === true) !== true) return undefined;
  for (const { conditionType } of spec.readinessGates ?? []) {
    const condition = status.conditions?.find(({ type }) => type === conditionType);
    if (condition === undefined) return `no controller has set its readiness gate ${conditionType}`;
    if (condition.status === 'True') continue;
    const why = (condition.message || condition.reason)?.slice(0, MAX_GATE_MESSAGE_LENGTH);
    return `its readiness gate ${conditionType} is ${condition.status}${why ? ` (${why})` : ''}`;
  }
  return undefined;
}
