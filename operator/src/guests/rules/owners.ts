import { type GuestOwner, UNOWNED } from '../../../../common/model/guest.ts';
import type { OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { POD_TEMPLATE_HASH } from '../../tasks/jobOfPod.ts';

export const controllerOf = ({ metadata }: Pod): OwnerReference | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true);

/** Returns the name of the Pod that owns this Pod, as a Spark driver owns its executors. */
export const parentNameOf = ({ metadata }: Pod): string | undefined =>
  metadata.ownerReferences?.find(({ kind }) => kind === 'Pod')?.name;

/** The label that distinguishes runs of a Spark application. */
export const SPARK_RUN = 'spark-app-selector';

function sparkApplication({ metadata: { labels = {} } }: Pod): GuestOwner | undefined {
  const run = labels[SPARK_RUN];
  return run ? { kind: 'SparkApplication', name: labels['spark-app-name'] || run } : undefined;
}

/** A Deployment names its ReplicaSets after itself and the hash of the template. */
function deployment(pod: Pod): GuestOwner | undefined {
  const { kind, name = '' } = controllerOf(pod) ?? {};
  const suffix = `-${pod.metadata.labels?.[POD_TEMPLATE_HASH]}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix)
    ? { kind: 'Deployment', name: name.slice(0, -suffix.length) }
    : undefined;
}

/** Returns the workload of a guest from the Pod alone, so no other kind has to be watched. */
export function guestOwnerOf(pod: Pod): GuestOwner {
  const { kind, name } = sparkApplication(pod) ?? deployment(pod) ?? controllerOf(pod) ?? UNOWNED;
  return { kind, name };
}

/** Returns the number of a StatefulSet's Pod. Its successor has the same number. */
export function ordinalOf(pod: Pod): number | undefined {
  if (controllerOf(pod)?.kind !== 'StatefulSet') return undefined;
  const digits = /-(\d{1,9})$/.exec(pod.metadata.name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
