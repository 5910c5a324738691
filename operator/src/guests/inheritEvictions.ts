import { whyInStopEvent } from '../../../common/explain/storedPhrases.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { within } from '../../../common/ports/clock.ts';
import { ignoring, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Cache } from '../runtime/cache.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { disruptionOf, disruptionTargetOf } from '../tasks/endCause.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { ReadTools } from './guestTools.ts';

interface Tools extends ReadTools {
  readonly revisePod: Cache<Pod>['revise'];
}

interface PodEvent extends KubeObject {
  readonly reason?: string;
  readonly note?: string;
  readonly regarding?: { readonly uid?: string };
  readonly eventTime?: string;
  readonly series?: { readonly lastObservedTime?: string };
}

/** The new leader does not wait longer for the events, which only explain. */
const MAX_WAIT_MS = 2_000;
/** An older record belongs to an eviction that did not happen. This allows for a slow request and a wrong clock. */
const EVICTION_MS = 120_000;
const MAX_EVENTS = 5_000;
const READS_AT_ONCE = 8;

/**
 * Finds out why a former leader has evicted the guests that are still stopping. Nothing is written
 * for this purpose: the reason is in the Pod's event, and a preemption is also in its PodSet.
 * Does not: find any other eviction whose event was lost. That one looks like another client's.
 */
export async function inheritEvictions(tools: Tools): Promise<void> {
  const { world, clock } = tools;
  // Any eviction through the Eviction API has the cause `drained` until its reason is known.
  const evicted = world.pods
    .list()
    .filter((pod) => pod.guest !== undefined && disruptionOf(pod)?.cause === 'drained');
  if (evicted.length === 0) return;
  for (const pod of evicted) noteReason(tools, pod, preemptionOf(tools, pod));
  // The API server scans a whole namespace for any selector, so its Pods share one read.
  const byNamespace = Map.groupBy(evicted, ({ metadata }) => metadata.namespace ?? '');
  const reads = tryEach(byNamespace, (group) => readEvents(tools, ...group), READS_AT_ONCE);
  await within(clock, MAX_WAIT_MS, reads);
}

/** True if a record of this time can be about the Pod's present eviction. */
function isOfEviction(pod: Pod, time: string | undefined): boolean {
  const evictedMs = timeOf(disruptionTargetOf(pod)?.lastTransitionTime) ?? 0;
  return Math.abs((timeOf(time) ?? 0) - evictedMs) <= EVICTION_MS;
}

function preemptionOf({ world }: Tools, pod: Pod): string | undefined {
  const { key, createdAtMs } = taskViewOf(pod);
  const set = world.podSets.get({ ...keyOf(pod), name: pod.guest?.set ?? '' });
  // A StatefulSet reuses the names of its Pods.
  const record = set?.status?.preempted?.findLast(
    ({ pod: victim, at }) =>
      victim === key && (timeOf(at) ?? 0) > createdAtMs && isOfEviction(pod, at),
  );
  return record && `preempted by ${record.by}`;
}

async function readEvents(tools: Tools, namespace: string, pods: readonly Pod[]): Promise<void> {
  const options = {
    namespace,
    fieldSelector: 'regarding.kind=Pod,reportingController=mezzo.dev/operator',
    limit: MAX_EVENTS,
  };
  const list = await tools.kube.list<PodEvent>(EVENTS, options).catch(ignoring());
  const byUid = new Map(pods.map((pod) => [pod.metadata.uid, pod]));
  for (const event of list?.items ?? []) {
    const { regarding, eventTime, series } = event;
    const pod = byUid.get(regarding?.uid);
    if (pod && isOfEviction(pod, series?.lastObservedTime ?? eventTime))
      noteReason(tools, pod, whyInStopEvent(event, pod.metadata.name, taskViewOf(pod).agent));
  }
}

function noteReason({ revisePod }: Tools, pod: Pod, evictedFor: string | undefined): void {
  if (evictedFor === undefined) return;
  revisePod(keyOf(pod), (cached) =>
    cached.guest && cached.metadata.uid === pod.metadata.uid
      ? { ...cached, guest: { ...cached.guest, evictedFor } }
      : cached,
  );
}
