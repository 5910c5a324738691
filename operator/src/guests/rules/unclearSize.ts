import { KUEUE_SETTING } from '../../../../common/model/queues.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { GuestPod } from './members.ts';

/** Returns a warning if the Pods of a PodSet name several sizes of their gang, or lack Kueue's. */
export function whySizeIsUnclear(pods: readonly GuestPod[]): string | undefined {
  const gangs = pods.flatMap(({ guest }) => guest.gang ?? []);
  // The Pods of a PodGroup name no size, and may have been read at different times.
  if (pods.some(({ guest }) => guest.reading?.group?.kind === 'read')) return undefined;
  const lacksSize = (pod: GuestPod) =>
    settingOf(pod, KUEUE_SETTING.group) !== undefined &&
    settingOf(pod, KUEUE_SETTING.groupSize) === undefined;
  if (gangs.length === 0 && pods.some(lacksSize))
    return `the Pods start one by one, because they have ${KUEUE_SETTING.group} but no size; set ${KUEUE_SETTING.groupSize}`;
  const sizes = new Set(
    gangs.flatMap(({ size, parts, childResources }) => (parts || childResources ? [] : size)),
  );
  if (sizes.size < 2) return undefined;
  const list = [...sizes].sort((left, right) => left - right).join(', ');
  return `the members of the gang name different sizes (${list}), so too few may start; give all the same size`;
}
