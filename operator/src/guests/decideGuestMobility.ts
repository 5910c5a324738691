import { isEssential } from '../../../common/model/grade.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import type { Mobility, Workload } from '../scheduler/workload.ts';
import { stakeOf } from '../tasks/essential.ts';
import { hasClaims } from '../tasks/hasClaims.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { isGuestPod } from './rules/members.ts';
import { isService, needsOf } from './rules/needs.ts';
import { ordinalOf } from './rules/owners.ts';
import { readSettings } from './rules/settings.ts';

/** Returns how a guest would move; undefined if it may not, or if Mezzo would not place its replacement. */
export function decideGuestMobility(task: TaskView, gang: Workload['gang']): Mobility | undefined {
  const { pod } = task;
  if (!isGuestPod(pod) || controllerOf(pod) === undefined || hasOtherScheduler(pod))
    return undefined;
  const { guest } = pod;
  if (!guest.isEvictable || guest.hasOwnNode || guest.gang?.childResources) return undefined;
  const isPlainService = ownerKindOf(guest.owner).isService && !guest.gang && !hasClaims(pod);
  const { movable } = readSettings(pod);
  // Without the setting `mezzo.dev/movable`, only a spare replica of a plain service moves.
  const mayMove = movable ?? (isPlainService && !isEssential(stakeOf(task).grade));
  if (!mayMove) return undefined;
  return {
    group: { ...needsOf(pod).group, ...(gang && { gang }) },
    // Both stop the Pod first. `OneByOne` does so only while the owner's other Pods are ready.
    order: isService(pod) || guest.gang ? 'OneByOne' : 'StopFirst',
    // Whether the Pod may move even as the only replica.
    mayBeLast: movable === true && (gang?.minCount ?? 1) === 1,
    keepsNumber: ordinalOf(pod) === guest.instance,
  };
}
