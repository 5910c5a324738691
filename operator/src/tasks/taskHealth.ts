import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Container, Pod, Probe } from '../../../common/schema/kubeObjects.ts';
import type { WireCheckStatus } from '../../../common/schema/mesos/event.ts';
import {
  annotationOf,
  isSingle,
  specOf,
  startedAtOf,
  stateOf,
  statusOf,
} from './containerFacts.ts';
import { KILL_CODES } from './crashes.ts';
import { timeOf } from './podTimes.ts';

/** The current result of the health check or check of a running task. */
export interface HealthVerdict {
  readonly kind: 'healthCheck' | 'check';
  readonly passing: boolean;
  /** Distinguishes this result from the Pod's other results, even after the operator restarts. */
  readonly key: string;
  readonly atMs: number | undefined;
  readonly checkStatus?: WireCheckStatus;
}

/**
 * Returns the check result for a running container; undefined while there is no result yet. A
 * container that was never ready does not count as unhealthy, because its check has not run yet or
 * is still in its grace period.
 */
export function verdictOf(pod: Pod, container: string): HealthVerdict | undefined {
  const probe = specOf(pod, container)?.readinessProbe;
  const state = stateOf(pod, container);
  if (probe === undefined || state?.running === undefined) return undefined;
  const ready = statusOf(pod, container)?.ready === true;
  if (!ready && !wasReady(pod, container)) return undefined;
  const sinceText = readyCondition(pod)?.lastTransitionTime ?? '';
  const key = `${ready ? 'passing' : 'failing'}@${sinceText}`;
  const verdict = { passing: ready, key, atMs: timeOf(sinceText) };
  return specOf(pod, container)?.livenessProbe === undefined
    ? { ...verdict, kind: 'check', checkStatus: checkStatusOf(probe, ready) }
    : { ...verdict, kind: 'healthCheck' };
}

const readyCondition = (pod: Pod) =>
  pod.status?.conditions?.find((condition) => condition.type === 'ContainersReady');

function wasReady(pod: Pod, container: string): boolean {
  const sent = pod.metadata.annotations?.[annotationOf(ANNOTATION.acknowledgedHealth, container)];
  if (sent !== undefined) return true;
  if (!isSingle(container)) return false;
  const startedMs = timeOf(startedAtOf(stateOf(pod, container)));
  const changedMs = timeOf(readyCondition(pod)?.lastTransitionTime);
  return startedMs !== undefined && changedMs !== undefined && changedMs > startedMs;
}

/**
 * Kubernetes reports only whether a check passed. The exit code or HTTP status of a failed check is
 * unknown.
 */
function checkStatusOf(probe: Probe, passing: boolean): WireCheckStatus {
  if (probe.tcpSocket !== undefined) return { type: 'TCP', tcp: { succeeded: passing } };
  if (probe.httpGet !== undefined) return { type: 'HTTP', http: {} };
  return { type: 'COMMAND', command: passing ? { exit_code: 0 } : {} };
}

/** Time between the last failed probe and SIGTERM, plus rounding to whole seconds. */
const SLACK_MS = 2_000;

/**
 * True if the kubelet killed the container for a failed health check. The Pod does not record this,
 * so it is inferred from how long the container had been unready when it ended. All compared times
 * come from the same kubelet.
 */
export function diedUnhealthy(pod: Pod, container: string): boolean {
  const spec = specOf(pod, container);
  const ended = stateOf(pod, container)?.terminated;
  const startedMs = timeOf(ended?.startedAt);
  const finishedMs = timeOf(ended?.finishedAt);
  if (spec?.livenessProbe === undefined || startedMs === undefined || finishedMs === undefined)
    return false;
  const isKill = KILL_CODES.has(ended?.exitCode ?? 0);
  const changedMs = timeOf(readyCondition(pod)?.lastTransitionTime);
  if (!isSingle(container) || changedMs === undefined)
    return isKill && wasReportedUnhealthy(pod, container);
  const wasOnceReady = changedMs > startedMs;
  const sinceMs = Math.max(changedMs, startedMs);
  const patienceMs = wasOnceReady ? failingMs(spec) : startupMs(spec);
  // A container that was ready until it ended becomes unready only after its end time.
  return sinceMs < finishedMs && finishedMs - sinceMs >= patienceMs - SLACK_MS;
}

/**
 * True if the container's exit resembles a kill after a failed health check, although the Pod does
 * not show the cause.
 */
export function endedLikeUnhealthy(pod: Pod, container: string): boolean {
  const ended = stateOf(pod, container)?.terminated;
  return (
    specOf(pod, container)?.livenessProbe !== undefined &&
    ended?.reason === 'Error' &&
    KILL_CODES.has(ended.exitCode ?? 0)
  );
}

function wasReportedUnhealthy(pod: Pod, container: string): boolean {
  const sent = pod.metadata.annotations?.[annotationOf(ANNOTATION.acknowledgedHealth, container)];
  return sent?.startsWith('failing') ?? false;
}

function failingMs({ livenessProbe: probe }: Container): number {
  return ((probe?.failureThreshold ?? 3) - 1) * (probe?.periodSeconds ?? 10) * 1000;
}

/**
 * Time that a container has to pass its first probe. Without a startup probe, the liveness probe
 * decides.
 */
function startupMs({ startupProbe, livenessProbe }: Container): number {
  const probe = startupProbe ?? livenessProbe;
  const rounds = ((probe?.failureThreshold ?? 3) - 1) * (probe?.periodSeconds ?? 10);
  return ((probe?.initialDelaySeconds ?? 0) + rounds) * 1000;
}
