import { LABEL } from '../../../../common/model/labels.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../common/system/errors.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';

const isRunning = ({ state }: TaskView): boolean => state.state === 'RUNNING';

/**
 * Call this before the time-out of a gang is stored, because the stop then cannot be taken back. A
 * time-out follows from the absence of events, which a silent watch causes too.
 * Errors: `conflict` if a member runs although `tasks` does not show it.
 */
export async function confirmTimeOut(
  kube: Pick<KubeApi, 'list'>,
  { metadata: { namespace = '', name, uid } }: JobObject,
  tasks: readonly TaskView[],
): Promise<void> {
  const known = new Set(tasks.filter(isRunning).map(({ key }) => key));
  const labelSelector = `${LABEL.jobUid}=${uid}`;
  const { items } = await kube.list<Pod>(PODS, { namespace, labelSelector });
  const missed = items.map(taskViewOf).find((task) => isRunning(task) && !known.has(task.key));
  if (missed)
    throw new OperatorError('conflict', `${missed.key} of the gang ${name} has started meanwhile`);
}
