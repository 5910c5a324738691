// Judges a record of Pods by the fields of Kubernetes alone.

import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  heldCpuMillis,
  integrate,
  isEvicted,
  isHolding,
  type PodFilter,
  type Snapshot,
} from '../guests/podHistory.ts';
import type { Period } from './judgeLeaders.ts';

export const isBound: PodFilter = ({ spec }) => spec.nodeName !== undefined;

/** Returns the states that lasted during `period`, from its first moment to its last. */
export function during(
  history: readonly Snapshot[],
  { fromMs, toMs }: Period,
): readonly Snapshot[] {
  const at = (atMs: number): Snapshot => ({
    atMs,
    pods: history.findLast((snapshot) => snapshot.atMs <= atMs)?.pods ?? [],
  });
  return [at(fromMs), ...history.filter(({ atMs }) => atMs > fromMs && atMs < toMs), at(toMs)];
}

/** The kubelet found no room for a Pod that was created with its node, so the Pod never ran. */
export const REFUSED = 'was refused by its kubelet';

const DISTURBANCES: readonly (readonly [what: string, test: PodFilter])[] = [
  [REFUSED, ({ status }) => status?.reason?.startsWith('OutOf') === true],
  ['was evicted', isEvicted],
  ['was deleted', ({ metadata }) => metadata.deletionTimestamp !== undefined],
  ['ended', ({ status }) => status?.phase === 'Failed' || status?.phase === 'Succeeded'],
  [
    'restarted',
    ({ status }) => (status?.containerStatuses ?? []).some(({ restartCount = 0 }) => restartCount),
  ],
];

const disturbanceOf = (pod: Pod | undefined): string | undefined =>
  pod === undefined ? 'disappeared' : DISTURBANCES.find(([, test]) => test(pod))?.[0];

/** Says what first happened to each Pod that had a node, should have lasted, and did not. */
export function disturbed(history: readonly Snapshot[], shouldLast: PodFilter): readonly string[] {
  const watched = new Map<string | undefined, string>();
  const hasRun = new Set<string | undefined>();
  const found: string[] = [];
  for (const { pods } of history) {
    const now = new Map(pods.filter(shouldLast).map((pod) => [pod.metadata.uid, pod]));
    for (const [uid, name] of watched) {
      const what = disturbanceOf(now.get(uid));
      if (what === undefined) continue;
      found.push(`${name} ${what === REFUSED && hasRun.has(uid) ? 'ended' : what}`);
      watched.delete(uid);
    }
    for (const [uid, pod] of now) {
      if (isBound(pod) && disturbanceOf(pod) === undefined) watched.set(uid, pod.metadata.name);
      if (pod.status?.phase === 'Running') hasRun.add(uid);
    }
  }
  return found;
}

/** The most Pods that were past the gate at one time, with or without a node. */
export const mostAdmitted = (history: readonly Snapshot[], isOfRole: PodFilter): number =>
  history.reduce(
    (most, { pods }) => Math.max(most, pods.filter(isOfRole).filter(isHolding).length),
    0,
  );

/** The CPU hours that Pods requested while they had a node. */
export const cpuHours = (history: readonly Snapshot[], isOfRole: PodFilter): number =>
  integrate(history, (pods) => heldCpuMillis(pods.filter(isOfRole).filter(isBound))) / 3_600_000;

export const hasImage =
  (image: string): PodFilter =>
  ({ spec }) =>
    spec.containers.some((container) => container.image === image);

/** An Event of Kubernetes, as far as a person reads it. */
export interface Note {
  readonly regarding?: { readonly uid?: string };
  readonly note?: string;
}

/**
 * Returns a message of `kubectl describe pod` that names the image as the problem of one of these
 * Pods. Output: undefined if there is none, for example if the Pod only says that it has no room.
 */
export function whyItWaits(
  pods: readonly Pod[],
  events: readonly Note[],
  image: string,
): string | undefined {
  return pods
    .filter(hasImage(image))
    .flatMap(({ metadata, status }) => [
      ...(status?.containerStatuses ?? []).map(({ state }) => state?.waiting?.message),
      ...events.filter(({ regarding }) => regarding?.uid === metadata.uid).map(({ note }) => note),
    ])
    .find((message) => message?.includes(image));
}
