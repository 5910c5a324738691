import { SCHEDULED_AT } from '../../../../common/model/dependencies/round.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { scheduledRunOf } from '../../../../common/schema/cronRun.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  type CronJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { RunView } from './gatherCronRuns.ts';
import { decideHistory } from './rules/history.ts';

/** The AdhocJob of a scheduled run. */
export function runObject(cron: CronJobObject, targetMs: number): AdhocJobObject {
  const run = scheduledRunOf(cron, targetMs);
  const annotations = { [SCHEDULED_AT]: isoTime(targetMs) };
  return { ...run, metadata: { ...run.metadata, annotations } };
}

/** Returns false when the run already existed. */
export async function createRun(kube: KubeApi, run: AdhocJobObject): Promise<boolean> {
  try {
    await kube.create<AdhocJobObject>(ADHOC_JOBS, run);
    return true;
  } catch (error) {
    if (!isKubeError(error, 'alreadyExists')) throw error;
    return false;
  }
}

/**
 * Ends a run early by recording a failure. Its tasks are then stopped, as for any ended job. The
 * run stays in the history and shows the reason.
 */
export async function stopRun(
  kube: KubeApi,
  { object }: RunView,
  end: { readonly reason: Reason; readonly message: string; readonly nowMs: number },
): Promise<void> {
  const { pending: _pending, ...status } = object.status ?? {};
  const nowIso = isoTime(end.nowMs);
  const { reason, message } = end;
  await writeStatus<AdhocJobObject>(kube, ADHOC_JOBS, object, {
    ...status,
    result: 'Failed',
    finishedAt: nowIso,
    conditions: withMainCondition(
      status.conditions,
      { type: 'Succeeded', status: 'False', reason, message },
      { kind: 'AdhocJob', generation: object.metadata.generation ?? 0, nowIso },
    ),
  });
}

/** Deletes the ended runs that exceed the history limits. Returns when the next one expires. */
export async function trimHistory(
  kube: KubeApi,
  { cron, nowMs }: { readonly cron: CronJobObject; readonly nowMs: number },
  runs: readonly RunView[],
  isNeeded: (run: AdhocJobObject) => boolean,
): Promise<number> {
  const { expired, nextExpiryMs } = decideHistory(runs, cron.spec.historyLimits, nowMs);
  for (const run of expired) if (!isNeeded(run.object)) await deleteRun(kube, run);
  return nextExpiryMs;
}

async function deleteRun(kube: KubeApi, { object }: RunView): Promise<void> {
  const { name, namespace, uid } = object.metadata;
  try {
    await kube.delete(
      ADHOC_JOBS,
      { name, ...(namespace === undefined ? {} : { namespace }) },
      { ...(uid === undefined ? {} : { uid }), propagationPolicy: 'Background' },
    );
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}
