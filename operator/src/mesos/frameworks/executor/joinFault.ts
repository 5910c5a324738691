import type { FrameworkTier } from '../../../../../common/model/job.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import { amountOf } from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { amountsFromMesos } from '../../../../../common/schema/mesos/resource.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { resourcesFromKube } from '../../../../../common/schema/quantity.ts';
import { specOf, TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { recordedRoleOf } from '../../../tasks/taskView.ts';
import type { PersistentVolumes } from '../pod/persistentVolumes.ts';
import { type PodContext } from '../pod/podContext.ts';
import { COUNTED, RESIZED } from './executorAmounts.ts';
import { joiningPortsFault } from './executorPorts.ts';

/** Why a task cannot join a running executor, and what to do; undefined when it can. */
export function joinFault(
  info: TaskInfo,
  { mounts }: Pick<PersistentVolumes, 'mounts'>,
  pod: Pod,
): string | undefined {
  return growthFault(info, pod) ?? mountFault(mounts, pod) ?? joiningPortsFault(info, pod);
}

/** A Pod keeps its tier, so it must not grow by room that was offered for another. */
export function tierFault(ofFramework: FrameworkTier | undefined, pod: Pod): string | undefined {
  const [tier = 'production', ofPod = tier] = [ofFramework, pod.metadata.labels?.[LABEL.tier]];
  return ofPod === tier || ofPod === 'revocable'
    ? undefined
    : `executor: it runs in tier ${ofPod}, but spec.tier of the Framework is now ${tier}; use another executor_id`;
}

/** A Pod keeps its role too. If it grew on an offer of another role, it would avoid a limit. */
export function roleFault(
  { role, isInherited }: Pick<PodContext, 'role' | 'isInherited'>,
  pod: Pod,
): string | undefined {
  return isInherited && recordedRoleOf(pod) !== role
    ? `executor: it runs in role '${recordedRoleOf(pod)}', but new tasks run in role '${role}'; use another executor_id`
    : undefined;
}

/** Only CPU and memory of a running Pod can be resized. */
function growthFault(info: TaskInfo, pod: Pod): string | undefined {
  const amounts = amountsFromMesos(
    info.resources.filter(
      (resource) => resource.name !== 'ports' && resource.disk?.persistence === undefined,
    ),
  );
  if (!amounts.ok) return amounts.refusal;
  const has = resourcesFromKube(specOf(pod, TASK_CONTAINER)?.resources?.requests);
  for (const [name, amount] of Object.entries(amounts.value.resources)) {
    if (amount === 0 || name === COUNTED) continue;
    if (!Object.hasOwn(RESIZED, name))
      return `resources: '${name}' cannot be added to a running executor; add it to executor.resources`;
    if (amountOf(has, name) === 0)
      return `resources: '${name}' cannot be added to an executor that started without it; add it to executor.resources`;
  }
  return undefined;
}

/** The mounts of a Pod cannot change after its creation. */
function mountFault(mounts: PersistentVolumes['mounts'], pod: Pod): string | undefined {
  const there = specOf(pod, TASK_CONTAINER)?.volumeMounts ?? [];
  const missing = mounts.find(
    (wanted) =>
      !there.some(
        ({ name, mountPath, readOnly = false }) =>
          name === wanted.name &&
          mountPath === wanted.mountPath &&
          readOnly === (wanted.readOnly ?? false),
      ),
  );
  return missing === undefined
    ? undefined
    : `resources: no volume can be mounted at '${missing.mountPath}' in a running executor; use another executor_id, or add the volume to the first task of the executor`;
}
