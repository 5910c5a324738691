import type { Container, ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { isWindingDown } from './program.ts';
import { CONTAINER_UNKNOWN } from './rules/podFailure.ts';

/** A container exit after which the container is restarted in the same Pod. */
export interface Crash {
  readonly container: string;
  /** How many times containers of the Pod have exited. */
  readonly count: number;
  readonly ranMs: number;
  readonly atMs: number;
  readonly reason: string;
  /** True if the kubelet killed the container, probably after a failed health check. */
  readonly isUnhealthy: boolean;
  /** The container, its exit code and its last output. */
  readonly message: string;
  readonly output: string;
}

/**
 * Termination reasons that are not the program's fault: the agent restarted or lost track of the
 * container.
 */
const AGENT_FAULTS: ReadonlySet<string> = new Set(['Unknown', CONTAINER_UNKNOWN]);
/**
 * Exit codes for SIGKILL and SIGTERM (128 + signal). The kubelet also sends these signals after
 * failed health checks.
 */
export const KILL_CODES: ReadonlySet<number> = new Set([137, 143]);

/**
 * Returns the last crash in a Pod whose containers are restarted in place; undefined if no
 * container has crashed.
 */
export function lastCrashOf(pod: Pod): Crash | undefined {
  const { metadata, spec, status } = pod;
  const hasExits =
    status?.containerStatuses?.some(hasExited) || status?.initContainerStatuses?.some(hasExited);
  if (!hasExits || isWindingDown(pod)) return undefined;
  const ends = (
    statuses: readonly ContainerStatus[] = [],
    containers: readonly Container[] = [],
    isInit: boolean,
  ) =>
    statuses.flatMap((entry) => {
      const container = containers.find(({ name }) => name === entry.name);
      const policy = (isInit ? container?.restartPolicy : undefined) ?? spec.restartPolicy;
      return crashOf(entry, {
        container,
        policy,
        isStopping: metadata.deletionTimestamp !== undefined,
        runsOnce: isInit && container?.restartPolicy !== 'Always',
      });
    });
  const all = [
    ...ends(status?.initContainerStatuses, spec.initContainers, true),
    ...ends(status?.containerStatuses, spec.containers, false),
  ];
  const last = all.toSorted((left, right) => left.atMs - right.atMs).at(-1);
  return last && { ...last, count: all.reduce((sum, crash) => sum + crash.count, 0) };
}

const hasExited = ({ state, lastState }: ContainerStatus): boolean =>
  (state?.terminated ?? lastState?.terminated) !== undefined;

interface Kind {
  readonly container: Container | undefined;
  readonly policy: string | undefined;
  /** True for an init container that is not a sidecar. */
  readonly runsOnce: boolean;
  /** True if the Pod is being deleted, so that its containers are expected to exit. */
  readonly isStopping: boolean;
}

function crashOf(
  { name, restartCount = 0, state, lastState }: ContainerStatus,
  { container, policy, runsOnce, isStopping }: Kind,
): readonly Crash[] {
  if (policy === 'Never') return [];
  const now = state?.terminated;
  const isDone =
    now !== undefined &&
    (isStopping || (now.exitCode === 0 && (runsOnce || policy === 'OnFailure')));
  const end = now === undefined || isDone ? lastState?.terminated : now;
  if (end === undefined || AGENT_FAULTS.has(end.reason ?? '')) return [];
  const atMs = Date.parse(end.finishedAt ?? '') || 0;
  const output = (end.message ?? '').trim();
  const lastLine = output.split('\n').at(-1)?.trim().slice(0, MAX_LINE_LENGTH);
  return [
    {
      container: name,
      count: restartCount + (state?.running !== undefined || isDone ? 0 : 1),
      ranMs: Math.max(atMs - (Date.parse(end.startedAt ?? '') || atMs), 0),
      atMs,
      reason: end.reason ?? 'Error',
      isUnhealthy: container?.livenessProbe !== undefined && KILL_CODES.has(end.exitCode),
      message:
        `${runsOnce ? 'init container' : 'container'} ${name} exited with ${end.exitCode}` +
        (lastLine ? `, last output: \`${lastLine}\`` : ''),
      output,
    },
  ];
}

/**
 * Maximum number of characters of container output in a message. `status.recentFailures` shows more
 * of the output.
 */
const MAX_LINE_LENGTH = 200;
