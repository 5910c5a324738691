import { type GuestOwner, UNOWNED } from '../model/guest.ts';
import type { OwnerReference } from '../ports/kubeApi.ts';
import type { Pod } from './kubeObjects.ts';

export const controllerOf = ({ metadata }: Pick<Pod, 'metadata'>): OwnerReference | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true);

/** The label that distinguishes runs of a Spark application. */
export const SPARK_RUN = 'spark-app-selector';

function sparkApplication({ metadata: { labels = {} } }: Pod): GuestOwner | undefined {
  const run = labels[SPARK_RUN];
  return run ? { kind: 'SparkApplication', name: labels['spark-app-name'] || run } : undefined;
}

/** A Deployment names its ReplicaSets after itself and the hash of the template. */
function deployment(pod: Pod): GuestOwner | undefined {
  const { kind, name = '' } = controllerOf(pod) ?? {};
  const suffix = `-${pod.metadata.labels?.['pod-template-hash']}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix)
    ? { kind: 'Deployment', name: name.slice(0, -suffix.length) }
    : undefined;
}

/** Returns the workload of a guest from the Pod alone, so no other kind has to be watched. */
export function guestOwnerOf(pod: Pod): GuestOwner {
  const { kind, name } = sparkApplication(pod) ?? deployment(pod) ?? controllerOf(pod) ?? UNOWNED;
  return { kind, name };
}
