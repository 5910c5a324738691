import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isPodSetKey } from '../../../common/model/guest.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { findJob } from '../jobs/shared/jobWorkloads.ts';
import type { ActingFramework, FrameworkAction } from '../mesos/frameworks/types.ts';
import type { WrittenCall } from '../mesosAdmin/calls/types.ts';
import type { CacheEvent, CacheReader } from '../runtime/cache.ts';
import type { ChangeCauses } from '../runtime/changeCauses.ts';
import { type EventInput, seriesKey } from '../runtime/eventSeries.ts';
import { inSlices } from '../runtime/inSlices.ts';
import type { OwnDeletions } from '../runtime/ownDeletions.ts';
import { mezzoCaches, type World } from '../runtime/world.ts';
import { isAdmittedGuest } from '../tasks/shownJob.ts';
import { chargedTaskOf, isCreatedByMezzo, type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { decideActionEntry } from './entries/decideActionEntry.ts';
import { decideEventEntry } from './entries/decideEventEntry.ts';
import { decideObjectEntry, type SpecObject } from './entries/decideObjectEntry.ts';
import { decideSharedPodEntries, isGroupPod } from './entries/decideSharedPodEntries.ts';
import { decideRemovalEntry, decideTaskEntry } from './entries/decideTaskEntry.ts';
import { decideWriteEntries } from './entries/decideWriteEntries.ts';
import { FrameworkEntries } from './frameworkEntries.ts';
import { ownerOfEvent, roleOfEvent } from './ownerOfEvent.ts';

export interface JournalSourceOptions {
  /** Records an entry. Must not throw or block. */
  readonly record: (entry: JournalEntry) => void;
  readonly clock: Clock;
  readonly log: Logger;
  /** Name of this process. */
  readonly scheduler: string;
  readonly causes: ChangeCauses;
  /** Tracks the operator's own deletions. If omitted, the operator is assumed to delete nothing. */
  readonly ownDeletions?: Pick<OwnDeletions, 'take'>;
}

/** The time of a journal entry and the process that records it. */
interface EntryContext {
  readonly nowMs: number;
  readonly scheduler: string;
}

/** An entry that repeats within this time is not recorded again. */
const REPEAT_WINDOW_MS = 6 * 60_000;
const MAX_RECENT = 4_096;

/**
 * Objects that exist at startup are recorded in batches of this size. Recording them all together
 * would delay a new leader and overflow the journal's buffer.
 */
const BATCH_SIZE = 250;
const REST_MS = 50;

/** Writes cluster changes and this process's actions to the journal. */
export class JournalSource {
  readonly #options: JournalSourceOptions;
  /** When each entry that may repeat was last recorded, by its key. */
  readonly #recent = new BoundedMap<string, number>(MAX_RECENT);
  readonly #frameworks = new FrameworkEntries();
  #world: World | undefined;

  constructor(options: JournalSourceOptions) {
    this.#options = options;
  }

  event(event: EventInput): void {
    const owner = ownerOfEvent(this.#world, event.regarding);
    // Thousands of Pods of one owner may get the same event.
    const key = owner === undefined ? seriesKey(event) : `${owner} ${event.reason} ${event.note}`;
    if (this.#isRepeat(key)) return;
    const role = roleOfEvent(this.#world, event.regarding);
    this.#record(decideEventEntry({ event, owner, role, ...this.#here() }));
  }

  action(framework: ActingFramework, action: FrameworkAction): void {
    const entry = decideActionEntry({ framework, action, ...this.#here() });
    const isDone = action.kind === 'operation' && action.fault === undefined;
    // Frameworks repeat a kill until the task is dead, and repeat refused requests.
    const key = `${framework.place.id}/${entry.status}/${entry.subject}/${entry.message}`;
    if (isDone || !this.#isRepeat(key)) this.#record(entry);
  }

  /** Records a call to the operator API. */
  written(call: WrittenCall): void {
    this.#recordAll(decideWriteEntries({ call, ...this.#here() }));
  }

  /**
   * Records the current state of tasks and specs, which may have changed while there was no leader.
   * Then records each further change. Returns a function that stops the recording. Assumes that the
   * caches are complete.
   */
  follow(world: World): () => void {
    this.#world = world;
    const stops = [
      this.#follow(world.pods, (event, here) => this.#recordPod(world, event, here)),
      ...mezzoCaches(world).map((cache) => this.#followSpecs(world, cache)),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  }

  #follow<T>(
    cache: CacheReader<T>,
    record: (event: CacheEvent<T>, here: EntryContext) => void,
  ): () => void {
    const { clock, log } = this.#options;
    const atStart = this.#here();
    const stop = cache.subscribeToChanges((event) => record(event, this.#here()));
    const held = inBatches(cache.list(), (object) => record({ kind: 'added', object }, atStart));
    inSlices(held, { clock, sliceMs: 0, restMs: REST_MS }).catch((error: unknown) =>
      log.error('some objects that existed at start-up could not be recorded in the journal', {
        error,
      }),
    );
    return () => {
      stop();
      held.return();
    };
  }

  #followSpecs(world: World, cache: CacheReader<SpecObject>): () => void {
    const { causes, ownDeletions } = this.#options;
    return this.#follow(cache, (event, here) => {
      const { object } = event;
      const cause = causes.of(object.metadata);
      const isOwn = event.kind === 'deleted' && ownDeletions?.take(object) === true;
      const deletedOwner = event.kind === 'deleted' ? deletedCronJobOf(world, object) : undefined;
      const change = { ...changeIn(event), object, cause, isOwn, deletedOwner };
      const entry = decideObjectEntry({ ...change, ...here });
      if (entry !== undefined) this.#record(entry);
    });
  }

  #recordPod(world: World, event: CacheEvent<Pod>, here: EntryContext): void {
    const pod = event.object;
    if (isAdmittedGuest(pod) && chargedTaskOf(pod)) this.#recordTask(world, event, here);
    if (!isCreatedByMezzo(pod)) return;
    if (!isGroupPod(pod)) this.#recordTask(world, event, here);
    this.#recordAll(decideSharedPodEntries({ ...changeIn(event), pod, ...here }));
  }

  #recordTask(world: World, event: CacheEvent<Pod>, here: EntryContext): void {
    const task = taskViewOf(event.object);
    const previous = event.kind === 'modified' ? chargedTaskOf(event.previous) : undefined;
    const change = {
      ...(previous && { previous }),
      task,
      isJobGone: isJobGone(world, task),
      ...here,
    };
    const entry = event.kind === 'deleted' ? decideRemovalEntry(change) : decideTaskEntry(change);
    if (entry !== undefined) this.#record(entry);
  }

  #recordAll(entries: readonly JournalEntry[]): void {
    for (const entry of entries) this.#record(entry);
  }

  #record(entry: JournalEntry): void {
    this.#options.record(this.#world ? this.#frameworks.named(this.#world, entry) : entry);
  }

  #here(): EntryContext {
    const { clock, scheduler } = this.#options;
    return { nowMs: clock.nowMs(), scheduler };
  }

  #isRepeat(key: string): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const lastMs = this.#recent.get(key);
    this.#recent.set(key, nowMs);
    return lastMs !== undefined && nowMs - lastMs <= REPEAT_WINDOW_MS;
  }
}

function changeIn<T>(event: CacheEvent<T>): { readonly previous?: T; readonly isGone: boolean } {
  return {
    ...(event.kind === 'modified' ? { previous: event.previous } : {}),
    isGone: event.kind === 'deleted',
  };
}

/** Processes objects in batches, yielding between batches. */
function* inBatches<T>(objects: readonly T[], take: (object: T) => void): Generator<void, void> {
  for (let begin = 0; begin < objects.length; begin += BATCH_SIZE) {
    if (begin > 0) yield;
    for (const object of objects.slice(begin, begin + BATCH_SIZE)) take(object);
  }
}

/** Returns the CronJob of a run if it was deleted, in which case Kubernetes deletes the run. */
function deletedCronJobOf({ cronJobs }: World, { metadata }: SpecObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob');
  if (owner === undefined) return undefined;
  const stored = cronJobs.get({ namespace: metadata.namespace ?? '', name: owner.name })?.metadata;
  const exists = stored?.uid === owner.uid && stored.deletionTimestamp === undefined;
  return exists ? undefined : `CronJob/${owner.name}`;
}

/** Whether the task's job was deleted or is being deleted. */
function isJobGone(world: World, { jobKey, jobUid }: TaskView): boolean {
  if (jobKey === undefined || isPodSetKey(jobKey)) return false;
  const { metadata } = findJob(world, jobKey) ?? {};
  return metadata?.uid !== jobUid || metadata?.deletionTimestamp !== undefined;
}
