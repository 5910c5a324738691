import { describePreempted, STOP_WORDS } from '../../../common/explain/stops.ts';
import {
  isNoteAbout,
  lossCauseInMessage,
  preemptionIdInNote,
} from '../../../common/explain/storedPhrases.ts';
import { EVICTION_RULE_NAMES } from '../../../common/model/causes/evictionRule.ts';
import { parseKey } from '../../../common/model/keys.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { ignoring, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import type { EventRecorder } from '../runtime/eventRecorder.ts';
import type { Recorder } from '../runtime/recorder.ts';
import type { World } from '../runtime/world.ts';
import type { Preempted } from '../scheduler/workload.ts';
import { announce } from '../tasks/killTask.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { objectEvent } from './objectEvent.ts';

interface Options {
  readonly world: World;
  readonly kube: Pick<KubeApi, 'list'>;
  readonly events: Pick<EventRecorder, 'record'>;
}

interface Tools {
  readonly world: World;
  readonly recorder: Recorder;
}

interface StoredEvent extends KubeObject {
  readonly note?: string;
  readonly eventTime?: string;
  readonly series?: { readonly lastObservedTime?: string };
}

/** A preemption's victim that was evicted. */
interface Evicted {
  /** The id of the preemption. */
  readonly id: string;
  readonly atMs: number;
  readonly pod: string;
  /** The event of a job's task names the instance instead of the Pod. */
  readonly instance?: number;
  readonly record: () => void;
}

/** The API server keeps events for about an hour, so that of an older eviction may have expired. */
const MAX_AGE_MS = 30 * 60_000;
const MAX_EVENTS = 5_000;

/**
 * Records the event `TaskPreempted` for each eviction of a former leader that lacks it. Events wait
 * in memory for their write, so a leader that dies takes the latest ones with it.
 * Assumes: this leader has evicted nothing yet when it calls the function.
 * Does not: find a task whose Pod is gone, or a guest that has left `status.preempted`.
 */
export async function announceInherited(
  { world, kube, events }: Options,
  nowMs: number,
): Promise<void> {
  const tools: Tools = {
    world,
    recorder: { event: (...about) => events.record(objectEvent(...about)) },
  };
  const evicted = [...evictedTasks(tools), ...evictedGuests(tools)].filter(
    ({ atMs }) => nowMs - atMs < MAX_AGE_MS,
  );
  if (evicted.length === 0) return;
  const options = { fieldSelector: 'reason=TaskPreempted', limit: MAX_EVENTS };
  const items = (await kube.list<StoredEvent>(EVENTS, options).catch(ignoring()))?.items;
  if (items === undefined || items.length >= MAX_EVENTS) return;
  const byId = Map.groupBy(items, ({ note }) => preemptionIdInNote(note));
  for (const { id, atMs, pod, instance, record } of evicted) {
    // Ids and names are reused, so an earlier event is that of another eviction.
    const isOwn = ({ note = '', eventTime, series }: StoredEvent): boolean =>
      (timeOf(series?.lastObservedTime ?? eventTime) ?? 0) >= atMs - 1_000 &&
      isNoteAbout(note, pod, instance);
    if (!byId.get(id)?.some(isOwn)) record();
  }
}

/** The Pod of a job or a framework has the whole reason. */
const evictedTasks = (tools: Tools): Evicted[] =>
  tools.world.pods.list().flatMap((pod) => {
    const { name, deletionTimestamp, annotations = {} } = pod.metadata;
    const id = annotations[ANNOTATION.preemptedBy];
    const why = annotations[ANNOTATION.killReason];
    if (pod.guest || !deletionTimestamp || id === undefined || why === undefined) return [];
    const task = taskViewOf(pod);
    return {
      id,
      atMs: timeOf(annotations[ANNOTATION.killedAt]) ?? 0,
      pod: name,
      instance: task.instance,
      record: () => announce(tools, task, { cause: 'preemption', why }, { timing: 'after' }),
    };
  });

/** A guest has no reason on it, and may be gone. Its PodSet has the record. */
const evictedGuests = (tools: Tools): Evicted[] =>
  tools.world.podSets
    .list()
    .flatMap(({ status }) => status?.preempted ?? [])
    .flatMap((loss) => evictedGuest(tools, loss) ?? []);

/** Returns undefined unless Mezzo itself has preempted the Pod, and the eviction has happened. */
function evictedGuest({ world, recorder }: Tools, loss: Preempted): Evicted | undefined {
  const cause = loss.cause ?? lossCauseInMessage(loss.message);
  if (cause?.code !== 'Preemption') return undefined;
  const atMs = timeOf(loss.at) ?? 0;
  const metadata = parseKey(loss.pod);
  const named = world.pods.get(metadata);
  // A StatefulSet reuses the names of its Pods.
  const pod = named && taskViewOf(named).createdAtMs <= atMs ? named : undefined;
  if (pod && !pod.metadata.deletionTimestamp) return undefined;
  const rules = EVICTION_RULE_NAMES.filter((name) => cause.rules?.includes(name));
  const note = STOP_WORDS.preemption({
    pod: metadata.name,
    agent: pod && taskViewOf(pod).agent,
    fate: 'evicted',
    why: describePreempted(loss, cause.preemptor ?? loss.by, rules),
  });
  const about = pod ?? { apiVersion: 'v1', kind: 'Pod', metadata };
  const record = () => recorder.event(about, 'Warning', 'TaskPreempted', note);
  return { id: loss.id, atMs, pod: metadata.name, record };
}
