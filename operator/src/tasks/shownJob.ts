import type { Guest } from '../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { TaskView } from './taskView.ts';

interface OwnedPod extends Pick<Pod, 'metadata'> {
  readonly guest?: Pick<Guest, 'owner'> | undefined;
}

/** Returns the key of a guest's owner; undefined for any other Pod. */
export const ownerKeyOfPod = ({ guest, metadata }: OwnedPod): string | undefined =>
  guest && ownerKeyOf(metadata.namespace ?? '', guest.owner);

/** Returns the key of the job under which users see a task. For a guest this is its owner. */
export const shownJobOf = ({ pod, jobKey }: TaskView): string | undefined =>
  ownerKeyOfPod(pod) ?? jobKey;

/** True for a guest that Mezzo starts, ranks by tier or may evict; false if Mezzo only counts it. */
export const isAdmittedGuest = ({ guest }: Pod): boolean =>
  guest !== undefined &&
  (guest.isWaiting ||
    guest.isEvictable ||
    guest.isProtected === true ||
    guest.tier !== 'production' ||
    guest.admittedAtMs !== undefined);
