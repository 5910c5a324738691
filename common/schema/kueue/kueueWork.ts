import { GUEST_SETTING } from '../../model/guest.ts';
import {
  KUEUE_MIN_PARALLELISM,
  KUEUE_SETTING,
  type Marked,
  positiveNumber,
} from '../../model/queues.ts';
import { hasOtherScheduler, settingOf } from '../guestTier.ts';
import type { Pod } from '../kubeObjects.ts';

/** A Pod, or a template for Pods. */
export interface Template {
  readonly metadata?: Marked | undefined;
  readonly spec?: object | undefined;
}

/** One object of a user, as Kueue's rules see it. */
export interface KueueWork {
  /** `Pod` if Mezzo reads no owner. */
  readonly kind: string;
  /** The labels and annotations of the object itself. */
  readonly metadata: Marked;
  readonly templates: readonly Template[];
  /** The number of Pods that Kueue would admit together. */
  readonly together: number;
  /** True if the Pods start as a gang. */
  readonly isGang: boolean;
  /** Set if Kueue would read the labels of an object of this kind, and Mezzo does not. */
  readonly unreadKind?: string | undefined;
  readonly namespace: {
    readonly queues: string;
    readonly priorityClasses?: string | undefined;
    readonly namespaceRole?: string | undefined;
  };
}

export const podOf = ({ metadata, spec }: Template) =>
  ({ metadata: { ...metadata, name: '' }, spec: spec ?? {} }) as Pod;

/** True if the Pod describes its gang by Mezzo's settings, which win over its owner's and Kueue's. */
export const hasGangSetting = (pod: Pod): boolean =>
  [GUEST_SETTING.gang, GUEST_SETTING.gangSize, GUEST_SETTING.children].some((key) =>
    settingOf(pod, key),
  );

/** False for a Pod that names its own gang, or that cannot wait for held room. */
export const mayJoinGang = (pod: Pod): boolean =>
  !hasGangSetting(pod) &&
  !hasOtherScheduler(pod) &&
  settingOf(pod, GUEST_SETTING.tier) !== 'revocable';

/** Returns the number of Pods that a new Job runs at a time. */
export function podsAtOnce(job: { readonly spec?: object | undefined }): number {
  const spec: { parallelism?: number; completions?: number } = job.spec ?? {};
  const { parallelism = 1, completions = parallelism } = spec;
  return Math.min(parallelism, completions);
}

/**
 * Returns with how many of its `pods` a Job must start; undefined if they start one by one.
 *
 * Kueue admits every Job as a whole. Here a Job is a gang only if it asks for something that needs
 * one. Otherwise a Job of 100 Pods, which works its way through a quota of 10, would wait for ever.
 */
export function askedGangSize(job: Marked, pod: Pod, pods: number): number | undefined {
  if (!mayJoinGang(pod) || settingOf(pod, KUEUE_SETTING.group) !== undefined) return undefined;
  const minimum = positiveNumber(job.annotations?.[KUEUE_MIN_PARALLELISM]);
  if (settingOf(pod, KUEUE_SETTING.requiredTopology) === undefined)
    return minimum && Math.min(minimum, pods);
  // The first Pods choose the domain, which takes a gang of at least two.
  return Math.min(Math.max(2, minimum ?? pods), pods);
}
