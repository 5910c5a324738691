import type { Pod } from '../../../../common/schema/kubeObjects.ts';

// These checks read only the Pods that the API server holds, and use no code of the operator.

const millisOf = (text = '0'): number =>
  text.endsWith('m') ? Number(text.slice(0, -1)) : Number(text) * 1000;

/** The tenant's Pods have no init containers other than sidecars. */
const cpuMillisOf = ({ spec }: Pod): number =>
  [...spec.containers, ...(spec.initContainers ?? [])]
    .map(({ resources }) => millisOf(resources?.requests?.['cpu']?.toString()))
    .reduce((sum, millis) => sum + millis, millisOf(spec.overhead?.['cpu']));

/** True if the Pod has a node, has not ended, and is not being stopped. */
export const holdsRoom = ({ spec, status, metadata }: Pod): boolean =>
  Boolean(spec.nodeName) &&
  status?.phase !== 'Succeeded' &&
  status?.phase !== 'Failed' &&
  metadata.deletionTimestamp === undefined;

export const heldMillis = (pods: readonly Pod[]): number =>
  pods.filter(holdsRoom).reduce((sum, pod) => sum + cpuMillisOf(pod), 0);

export const isGated = ({ spec, metadata }: Pod): boolean =>
  metadata.deletionTimestamp === undefined &&
  spec.schedulingGates?.some(({ name }) => name === 'mezzo.dev/admission') === true;

/** Returns the role and tier on which Mezzo has placed a Pod, as `role/tier`. */
export function termsOf({ metadata }: Pod): string | undefined {
  const { labels = {}, annotations = {}, uid } = metadata;
  const role = annotations['mezzo.dev/role-path'];
  if (role !== undefined) return `${role}/${labels['mezzo.dev/tier']}`;
  const text = labels['mezzo.dev/admitted'] === 'true' && annotations['mezzo.dev/admitted-as'];
  const record = JSON.parse(text || '{}') as { uid?: string; role?: string; tier?: string };
  return record.uid === uid ? `${record.role}/${record.tier}` : undefined;
}

export const describePods = (pods: readonly Pod[]): string =>
  pods
    .filter(holdsRoom)
    .map((pod) => `${pod.metadata.name} ${cpuMillisOf(pod)}m ${termsOf(pod) ?? 'not placed'}`)
    .join('\n');
