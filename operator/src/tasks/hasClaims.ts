import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** True if a Pod or a Pod template claims volumes or devices. */
export const hasClaims = ({ spec }: Pick<Pod, 'spec'>): boolean =>
  (spec.resourceClaims ?? []).length > 0 ||
  (spec.volumes ?? []).some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral);
