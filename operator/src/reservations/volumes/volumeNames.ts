import { shortHash } from '../../../../common/model/hash.ts';

/**
 * Names derived from the name of a volume, so that repeated attempts create each object only once.
 */

/** Label with the name of the volume, on all objects created for it. */
export const VOLUME_LABEL = 'mezzo.dev/volume';

/** The claim that Pods mount; it has the same name in each namespace that uses the volume. */
export const claimName = (volume: string): string => `mezzo-${volume}`;

export const persistentVolumeName = (volume: string, namespace: string): string =>
  `mezzo-${volume}-${shortHash(namespace, 10)}`;

/** The work of a folder Pod. */
export type FolderWork = 'make' | 'remove';

export const folderPodName = (volume: string, work: FolderWork): string =>
  `mezzo-${volume}-${work}`;
