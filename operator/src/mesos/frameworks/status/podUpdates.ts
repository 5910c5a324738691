import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { amountOf } from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type {
  MesosReason,
  MesosStatusSource,
  MesosTaskState,
  WireCheckStatus,
  WireTaskStatus,
} from '../../../../../common/schema/mesos/event.ts';
import { scalarFromAmount } from '../../../../../common/schema/mesos/resource.ts';
import { resourcesFromKube } from '../../../../../common/schema/quantity.ts';
import { specOf, startedAtOf, stateOf, TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { endOf } from '../../../tasks/endCause.ts';
import { hasEndedFirst } from '../../../tasks/endedFirst.ts';
import { killRequestedMs, timeOf } from '../../../tasks/podTimes.ts';
import { type HealthVerdict, verdictOf } from '../../../tasks/taskHealth.ts';
import { ENDINGS, type EndingRule } from './endings.ts';

/**
 * Derives a task's status updates from its Pod. `updatesOf` lists all updates so far, in order. So
 * the last acknowledged step and health result are enough to determine which updates still have to
 * be sent.
 */

/**
 * Steps of a task, in the order of their updates. `health` is repeated whenever the result changes.
 */
export const UPDATE_STEPS = ['starting', 'running', 'health', 'killing', 'ended'] as const;
export type UpdateStep = (typeof UPDATE_STEPS)[number];

export interface TaskUpdate {
  readonly step: UpdateStep;
  /** Identifies the update within its task: the step, or the result for `health`. */
  readonly key: string;
  /**
   * The state for partition-aware frameworks. Other frameworks get TASK_LOST in place of the more
   * specific states.
   */
  readonly state: MesosTaskState;
  readonly source: MesosStatusSource;
  readonly reason?: MesosReason;
  readonly message: string;
  readonly atMs: number | undefined;
  readonly healthy?: boolean;
  readonly checkStatus?: WireCheckStatus;
  readonly limitation?: WireTaskStatus['limitation'];
}

export const stepRank = (step: UpdateStep | undefined): number =>
  step === undefined ? -1 : UPDATE_STEPS.indexOf(step);

/**
 * Returns all updates of a task so far, in order. `gone` means that the Pod has been removed from
 * the cluster.
 */
export function updatesOf(pod: Pod, gone: boolean, container = TASK_CONTAINER): TaskUpdate[] {
  const state = stateOf(pod, container);
  const end = endOf(pod, container, gone);
  const updates: TaskUpdate[] = [
    plain('starting', 'TASK_STARTING', timeOf(pod.metadata.creationTimestamp)),
  ];
  const startedAt = startedAtOf(state);
  if (startedAt !== undefined) {
    updates.push(plain('running', 'TASK_RUNNING', timeOf(startedAt)));
    const verdict = verdictOf(pod, container);
    const deleting = pod.metadata.deletionTimestamp !== undefined;
    if (verdict !== undefined && !deleting) updates.push(healthUpdate(verdict));
    if (deleting && !hasEndedFirst(pod, container) && !STOPPED_BEFORE.has(end?.cause ?? ''))
      updates.push({
        ...plain('killing', 'TASK_KILLING', killRequestedMs(pod)),
        message: pod.metadata.annotations?.[ANNOTATION.killReason] ?? 'kill requested',
      });
  }
  if (end !== undefined) {
    const { limitation, ...rule }: EndingRule = ENDINGS[end.cause];
    const limited = limitation === undefined ? undefined : limitationOf(pod, container, limitation);
    updates.push({
      step: 'ended',
      key: 'ended',
      ...rule,
      message: end.message,
      atMs: timeOf(state?.terminated?.finishedAt),
      ...(limited === undefined ? {} : { limitation: limited }),
    });
  }
  return updates;
}

/** Causes that mean the task ended on its own, even if its Pod was deleted afterwards. */
const STOPPED_BEFORE: ReadonlySet<string> = new Set(['finished', 'failed', 'outOfMemory']);

const plain = (step: UpdateStep, state: MesosTaskState, atMs: number | undefined): TaskUpdate => ({
  step,
  key: step,
  state,
  source: 'SOURCE_EXECUTOR',
  message: '',
  atMs,
});

function healthUpdate({ kind, passing, key, atMs, checkStatus }: HealthVerdict): TaskUpdate {
  const words = passing ? 'passed' : 'failed';
  return {
    step: 'health',
    key,
    state: 'TASK_RUNNING',
    source: 'SOURCE_EXECUTOR',
    reason:
      kind === 'check'
        ? 'REASON_TASK_CHECK_STATUS_UPDATED'
        : 'REASON_TASK_HEALTH_CHECK_STATUS_UPDATED',
    message: kind === 'check' ? `Check ${words}` : `Health check ${words}`,
    atMs,
    ...(kind === 'check' ? {} : { healthy: passing }),
    ...(checkStatus === undefined ? {} : { checkStatus }),
  };
}

/** The limit that was exceeded, in Mesos's units. */
function limitationOf(
  pod: Pod,
  container: string,
  name: 'mem' | 'disk',
): WireTaskStatus['limitation'] {
  const amount = amountOf(resourcesFromKube(specOf(pod, container)?.resources?.limits), name);
  if (amount === 0) return undefined;
  const value = scalarFromAmount(name, amount);
  const role = pod.metadata.annotations?.[ANNOTATION.rolePath];
  return {
    resources: [
      { name, type: 'SCALAR', scalar: { value }, ...(role === undefined ? {} : { role }) },
    ],
  };
}
